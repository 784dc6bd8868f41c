package http1

import (
	"bytes"
	"io"
	"strconv"
)

// A BodyRelay is a BodyReader for a caller that cannot wait. It takes the body of a response in
// pieces of any size, and frames it for a client of HTTP/1.1: a body of unknown length becomes
// whole chunks, without extensions or a trailer.
type BodyRelay struct {
	length int64 // as in Response.Length
	left   int64 // bytes left of the body, or of the current chunk
	lines  chunkLines
	Ended  bool
}

// NewBodyRelay returns a relay for the body after a head. length is Response.Length.
func NewBodyRelay(length int64) BodyRelay {
	return BodyRelay{length: length, left: max(length, 0), Ended: length == 0}
}

// Append appends what the client gets of data. rest is what follows the body, if that has ended.
// Otherwise it is an incomplete line, with which the next call's data has to begin.
func (b *BodyRelay) Append(dst, data []byte) (out, rest []byte, err error) {
	switch {
	case b.length == lengthToEnd:
		return appendChunk(dst, data), nil, nil
	case b.length >= 0:
		n := int(min(b.left, int64(len(data))))
		b.Skip(n)
		return append(dst, data[:n]...), data[n:], nil
	}
	for {
		n := min(b.left, int64(len(data)))
		dst, data, b.left = appendChunk(dst, data[:n]), data[n:], b.left-n
		end := bytes.IndexByte(data[:min(len(data), MaxResponseHead)], '\n') + 1
		switch {
		case end == 0 && len(data) >= MaxResponseHead:
			return dst, nil, errChunk
		case end == 0:
			return dst, data, nil
		}
		if b.left, b.Ended, err = b.lines.take(data[:end]); err != nil {
			return dst, nil, err
		}
		if data = data[end:]; b.Ended {
			return append(dst, LastChunk...), data, nil
		}
	}
}

// AppendEnd is called when the origin has closed its connection. That ends a body without length or
// chunks, and is an error in any other.
func (b *BodyRelay) AppendEnd(dst []byte) ([]byte, error) {
	if b.length != lengthToEnd {
		return dst, io.ErrUnexpectedEOF
	}
	b.Ended = true
	return append(dst, LastChunk...), nil
}

// Verbatim returns how many of the next bytes the caller may pass on without Append.
func (b *BodyRelay) Verbatim() int64 {
	if b.length < 0 {
		return 0
	}
	return b.left
}

// Skip notes that the caller has passed on n verbatim bytes.
func (b *BodyRelay) Skip(n int) {
	b.left -= int64(n)
	b.Ended = b.left == 0
}

func appendChunk(dst, data []byte) []byte {
	if len(data) == 0 {
		return dst
	}
	dst = append(strconv.AppendInt(dst, int64(len(data)), 16), "\r\n"...)
	return append(append(dst, data...), "\r\n"...)
}
