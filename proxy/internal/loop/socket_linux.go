package loop

import (
	"crypto/tls"
	"io"
	"syscall"

	"github.com/openwaitingroom/owr/internal/flow"
)

// A socket is a connection whose reads and writes never wait, with or without TLS.
type socket struct {
	l       *loop
	fd      int // -1: closed, or handed over
	tls     *tls.Conn
	pending []byte // what the kernel has not taken yet, as it goes over the wire

	urgent   bool // loop.ep watches it, not loop.low
	writes   bool // epoll reports free space too
	readable bool // the kernel may have bytes, or the end
	buffered bool // tls may have bytes, or the end
	ends     bool // the other side has sent its last byte
}

// errWait says that there is nothing to read until the next event. It is a temporary net.Error,
// after which a tls.Conn reads on where it has stopped.
var errWait error = syscall.EAGAIN

// waits reports whether err is errWait, which nobody wraps.
func waits(err error) bool { return err == errWait } //nolint:errorlint // every read asks

// secure runs a finished TLS connection over the socket.
func (s *socket) secure(conn *tls.Conn) {
	if conn != nil {
		s.tls, s.buffered = conn, true
		conn.NetConn().(*flow.Conn).Divert((*wire)(s))
	}
}

// note takes the events that epoll has reported.
func (s *socket) note(events uint32) {
	s.ends = s.ends || events&(syscall.EPOLLRDHUP|syscall.EPOLLHUP|syscall.EPOLLERR) != 0
	s.readable = s.readable || s.ends || events&syscall.EPOLLIN != 0
}

// more reports whether a read may find something.
func (s *socket) more() bool { return s.readable || s.buffered }

// read returns all that has arrived and fits into p. It returns bytes or an error, never both.
func (s *socket) read(p []byte) (n int, err error) {
	if s.tls == nil {
		return (*wire)(s).Read(p)
	}
	s.l.sealed = s.l.sealed[:0]
	for m := 0; n < len(p) && err == nil; n += m {
		m, err = s.tls.Read(p[n:])
	}
	s.buffered = !waits(err) // any other error comes again
	if len(s.l.sealed) > 0 { // TLS itself answers: an alert, or an update of its keys
		if s.send(s.l.sealed) != nil || len(s.pending) > 2*maxRequest {
			return 0, syscall.ENOBUFS
		}
	}
	if n > 0 {
		return n, nil
	}
	return 0, err
}

// silent reports whether there is nothing to read, not even the end. It drops what it finds.
func (s *socket) silent() bool {
	if !s.more() {
		return true
	}
	_, err := s.read(s.l.scrap[:])
	return waits(err)
}

// write takes all of p, with one system call at most. The part that the kernel refuses is pending.
func (s *socket) write(p []byte) error {
	if s.tls == nil {
		return s.send(p)
	}
	s.l.sealed = s.l.sealed[:0]
	if _, err := s.tls.Write(p); err != nil {
		return err
	}
	return s.send(s.l.sealed)
}

func (s *socket) send(p []byte) error {
	if len(s.pending) == 0 && len(p) > 0 {
		n, errno := sendTo(s.fd, p)
		if errno != 0 && errno != syscall.EAGAIN {
			return errno
		}
		p = p[n:]
	}
	return s.keep(p)
}

// keep adds p to what is pending, and has epoll say when there is space for it.
func (s *socket) keep(p []byte) error {
	if len(p) == 0 {
		return nil
	}
	if s.pending = append(s.pending, p...); s.writes {
		return nil
	}
	s.writes = true
	return s.watch(syscall.EPOLL_CTL_MOD, s.urgent)
}

// flush sends what is pending, and returns how much of it the kernel took.
func (s *socket) flush() (int, error) {
	n, errno := sendTo(s.fd, s.pending)
	if errno != 0 && errno != syscall.EAGAIN {
		return 0, errno
	}
	if s.pending = s.pending[n:]; len(s.pending) == 0 {
		s.pending = nil
	}
	return n, nil
}

// watch adds the socket to one of the loop's epoll instances, changes it there, or removes it.
func (s *socket) watch(op int, urgent bool) error {
	ep, events := s.l.low, uint32(reads)
	if urgent {
		ep = s.l.ep
	}
	if s.writes {
		events |= syscall.EPOLLOUT
	}
	return s.l.control(ep, op, s.fd, events)
}

// move changes which epoll instance watches the socket. If the kernel refuses another watch, the
// socket stays where it is, and its next request tries again.
func (s *socket) move(urgent bool) {
	if s.urgent != urgent && s.watch(syscall.EPOLL_CTL_ADD, urgent) == nil {
		_ = s.watch(syscall.EPOLL_CTL_DEL, s.urgent)
		s.urgent = urgent
	}
}

// close closes the socket, after TLS's closing alert if that can be sent at once.
func (s *socket) close() {
	if s.tls != nil && len(s.pending) == 0 {
		if s.l.sealed = s.l.sealed[:0]; s.tls.CloseWrite() == nil {
			_, _ = sendTo(s.fd, s.l.sealed)
		}
	}
	s.l.files[s.fd] = file{}
	_ = syscall.Close(s.fd)
	s.fd, s.pending = -1, nil
}

// A wire is a socket below TLS.
type wire socket

// Read asks the kernel only after an event. A read that does not fill p has taken all that was
// there, and later data brings another event. The end of the connection may not.
func (w *wire) Read(p []byte) (int, error) {
	if !w.readable {
		return 0, errWait
	}
	n, errno := readFrom(w.fd, p)
	switch {
	case errno != 0:
		w.readable = errno != syscall.EAGAIN
		return 0, errno
	case n == 0:
		return 0, io.EOF
	}
	w.readable = n == len(p) || w.ends
	return n, nil
}

// Write gathers records in loop.sealed: TLS cannot continue a record that was taken in part.
func (w *wire) Write(p []byte) (int, error) {
	w.l.sealed = append(w.l.sealed, p...)
	return len(p), nil
}
