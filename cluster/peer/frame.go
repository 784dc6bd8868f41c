package peer

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"time"
)

// A frame is four bytes of length, one byte of kind, and the payload. The length includes the kind.
// Each question is answered by one frame before the next question is read. Kinds below 64 are
// questions, and their meaning belongs to the caller. These are the answers:
const (
	frameOK        byte = 64 // the payload is the answer
	frameNotLeader byte = 65 // nothing was done: ask another node, or later
	frameFailed    byte = 66 // the fate is unknown; the payload gives the reason

	maxFrame = 4 << 20
)

var (
	// ErrBadFrame says that the bytes from another node make no sense here.
	ErrBadFrame = errors.New("bad frame")
	// ErrNotLeader says that nothing was done: the other node does not lead, or was not reached.
	ErrNotLeader = errors.New("that node does not lead")
	// ErrImpostor says that a node claims to be another one. With TLS the certificate says which
	// node it is, and a member cannot speak for another one.
	ErrImpostor = errors.New("the sender is not who its certificate says")
)

func writeFrame(conn net.Conn, kind byte, payload []byte) error {
	if len(payload) >= maxFrame {
		return fmt.Errorf("%w: %d bytes to send", ErrBadFrame, len(payload))
	}
	buf := make([]byte, 0, 5+len(payload))
	buf = binary.BigEndian.AppendUint32(buf, uint32(1+len(payload)))
	buf = append(buf, kind)
	_, err := conn.Write(append(buf, payload...))
	return err
}

func readFrame(r io.Reader) (kind byte, payload []byte, err error) {
	var head [5]byte
	if _, err := io.ReadFull(r, head[:]); err != nil {
		return 0, nil, err
	}
	size := binary.BigEndian.Uint32(head[:])
	if size < 1 || size > maxFrame {
		return 0, nil, fmt.Errorf("%w: %d bytes", ErrBadFrame, size)
	}
	payload = make([]byte, size-1)
	_, err = io.ReadFull(r, payload)
	return head[4], payload, err
}

// Serve starts to answer frames. Frames that came earlier have waited for it. Call it once.
//
// answer carries out a question and returns the payload of its answer. allow returns nil when the
// sender may ask the question. The sender is the node that the certificate names. Without TLS it is
// not known, and allow is not called.
func (p *Port) Serve(allow func(sender string, kind byte, payload []byte) error, answer func(kind byte, payload []byte) ([]byte, error)) {
	p.allow, p.answer = allow, answer
	close(p.serving)
}

// serveFrames answers the frames of one connection until it ends.
func (p *Port) serveFrames(conn net.Conn) {
	select {
	case <-p.serving:
	case <-p.done:
		return
	}
	r, sender := bufio.NewReader(conn), peerOf(conn)
	for {
		kind, payload, err := readFrame(r)
		if err != nil {
			return
		}
		kind, payload = p.reply(sender, kind, payload)
		if err := conn.SetWriteDeadline(time.Now().Add(p.cfg.Timeout)); err != nil {
			return
		}
		if err := writeFrame(conn, kind, payload); err != nil {
			return
		}
	}
}

// reply returns the answer to one frame.
func (p *Port) reply(sender string, kind byte, payload []byte) (byte, []byte) {
	if sender != "" {
		if err := p.allow(sender, kind, payload); err != nil {
			if !p.told.Lately(err.Error()) {
				p.cfg.Logger.Warn("invalid message from a peer", "peer", sender, "err", err)
			}
			return frameFailed, []byte(err.Error())
		}
	}
	answer, err := p.answer(kind, payload)
	switch {
	case err == nil:
		return frameOK, answer
	case errors.Is(err, ErrNotLeader):
		return frameNotLeader, nil
	}
	return frameFailed, []byte(err.Error())
}
