package http1

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"strconv"
)

// LastChunk ends a chunked body that has no trailer.
var LastChunk = []byte("0\r\n\r\n")

// A BodyReader reads the body of a response. It returns io.EOF only when the origin has ended the
// body properly.
type BodyReader struct {
	br     *bufio.Reader
	length int64 // as in Response.Length
	left   int64 // bytes left of the body, or of the current chunk
	lines  chunkLines
	Ended  bool
}

// NewBodyReader returns a reader for the body after a head. length is Response.Length.
func NewBodyReader(br *bufio.Reader, length int64) BodyReader {
	return BodyReader{br: br, length: length, left: max(length, 0), Ended: length == 0}
}

func (b *BodyReader) Read(p []byte) (int, error) {
	if b.Ended {
		return 0, io.EOF
	}
	if len(p) == 0 {
		return 0, nil
	}
	switch b.length {
	case lengthToEnd:
		n, err := b.br.Read(p)
		b.Ended = err == io.EOF
		return n, err
	case LengthChunked:
		if b.left == 0 {
			if err := b.nextChunk(); err != nil {
				return 0, err
			}
			if b.Ended {
				return 0, io.EOF
			}
		}
	}
	if int64(len(p)) > b.left {
		p = p[:b.left]
	}
	n, err := b.br.Read(p)
	b.left -= int64(n)
	if err == io.EOF {
		err = io.ErrUnexpectedEOF
	}
	if err == nil && b.left == 0 && b.length >= 0 {
		b.Ended = true
		err = io.EOF
	}
	return n, err
}

var errChunk = errors.New("a chunk is malformed")

// maxTrailer is how many bytes may follow the last chunk. They are read and dropped.
const maxTrailer = 16 << 10

// nextChunk reads the line end of the previous chunk, and the size of the next one. After the last
// chunk it reads the trailer.
func (b *BodyReader) nextChunk() error {
	for b.left == 0 && !b.Ended {
		line, err := b.line()
		if err != nil {
			return err
		}
		if b.left, b.Ended, err = b.lines.take(line); err != nil {
			return err
		}
	}
	return nil
}

// chunkLines follows the lines between the data of a chunked response.
type chunkLines struct {
	inside  bool // a chunk has begun, so its line end comes before the next size line
	last    bool // the last chunk has come, so lines belong to the trailer
	trailer int  // bytes of the trailer so far
}

// take reads the next line, with its line end. It returns how many bytes of data follow.
func (c *chunkLines) take(line []byte) (data int64, ended bool, err error) {
	line, ok := bytes.CutSuffix(line, []byte("\r\n"))
	switch {
	case !ok:
	case c.last:
		c.trailer += len(line)
		ended, ok = len(line) == 0, c.trailer < maxTrailer
	case c.inside:
		c.inside, ok = false, len(line) == 0
	default:
		data, ok = parseChunkSize(line)
		c.inside, c.last = true, data == 0
	}
	if !ok {
		return 0, false, errChunk
	}
	return data, ended, nil
}

// line reads a line with its line end.
func (b *BodyReader) line() ([]byte, error) {
	line, err := b.br.ReadSlice('\n')
	switch {
	case errors.Is(err, io.EOF):
		return nil, io.ErrUnexpectedEOF
	case errors.Is(err, bufio.ErrBufferFull):
		return nil, errChunk
	}
	return line, err
}

// parseChunkSize reads up to 15 hexadecimal digits and skips extensions.
func parseChunkSize(line []byte) (int64, bool) {
	digits, _, _ := bytes.Cut(line, []byte{';'})
	digits = TrimSpace(digits)
	if len(digits) == 0 || len(digits) > 15 || LowerByte(line[0]) != LowerByte(digits[0]) {
		return 0, false
	}
	n := int64(0)
	for _, c := range digits {
		d := Unhex(c)
		if d > 15 {
			return 0, false
		}
		n = n<<4 | int64(d)
	}
	return n, true
}

// AppendWholeChunks appends a chunked body without its extensions and its trailer. It returns false
// if the body is incomplete, has a trailer, or has bytes after its end.
func AppendWholeChunks(dst, body []byte) ([]byte, bool) {
	for {
		i := bytes.IndexByte(body, '\n')
		if i < 1 || body[i-1] != '\r' {
			return dst, false
		}
		size, ok := parseChunkSize(body[:i-1])
		body = body[i+1:]
		if ok && size == 0 {
			return append(dst, LastChunk...), string(body) == "\r\n"
		}
		if !ok || int64(len(body)) < size+2 || string(body[size:size+2]) != "\r\n" {
			return dst, false
		}
		dst = strconv.AppendInt(dst, size, 16)
		dst = append(append(dst, "\r\n"...), body[:size+2]...)
		body = body[size+2:]
	}
}
