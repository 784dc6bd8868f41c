package http1

import (
	"bufio"
	"bytes"
	"io"
	"slices"
	"strings"
	"testing"
)

// FuzzBodyRelay holds a BodyRelay, fed in pieces, against a BodyReader.
func FuzzBodyRelay(f *testing.F) {
	for _, body := range []string{
		"2\r\nok\r\n0\r\n\r\n", "2;a=b\r\nok\r\n1 \r\n!\r\n0\r\nX: y\r\n\r\nmore", "2\r\nokX\r\n0\r\n\r\n", "2\nok\n0\n\n", "5\r\nok", "Z\r\n",
		"0\r\n" + strings.Repeat("X: y\r\n", maxTrailer/4) + "\r\n", "1;" + strings.Repeat("x", MaxResponseHead) + "\r\n!\r\n0\r\n\r\n",
	} {
		for _, length := range []int8{LengthChunked, lengthToEnd, 0, 7} {
			f.Add([]byte(body), length, uint8(0))
			f.Add([]byte(body), length, uint8(200))
		}
	}
	read := func(data []byte, length int64) ([]byte, error) {
		r := NewBodyReader(bufio.NewReaderSize(bytes.NewReader(data), MaxResponseHead), length)
		return io.ReadAll(&r)
	}
	f.Fuzz(func(t *testing.T, data []byte, told int8, piece uint8) {
		length := max(int64(told), lengthToEnd)
		relay := NewBodyRelay(length)
		var out, rest []byte
		var err error
		for next := range slices.Chunk(data, int(piece)+1) {
			if err == nil && !relay.Ended {
				out, rest, err = relay.Append(out, append(rest, next...))
			}
		}
		if err == nil && !relay.Ended {
			out, err = relay.AppendEnd(out)
		}
		want, wantErr := read(data, length)
		got, gotErr := read(out, max(length, LengthChunked))
		if !bytes.Equal(got, want) || (err == nil) != (wantErr == nil) || (gotErr == nil) != (wantErr == nil) {
			t.Errorf("%.80q: relayed %.80q (%v, then %v), want %.80q (%v)", data, got, err, gotErr, want, wantErr)
		}
	})
}
