package conns

import (
	"bufio"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/proxy/origin"
)

// The answer to a client that has ended its side.
func TestEnding(t *testing.T) {
	var e Ending
	now := time.Now()
	e.See(now)
	said, times := "", 0
	for range 200 {
		bytes, gone := e.Probe(now, BeforeAnswer)
		if gone {
			t.Fatal("it is gone before the answer")
		}
		if said += bytes; bytes != "" {
			times++
		}
		now = now.Add(origin.LookEvery)
	}
	if said != statusAhead || times != len(statusAhead) {
		t.Errorf("said %q in %d", said, times)
	}
	said = ""
	for range 200 {
		bytes, _ := e.Probe(now, InChunks)
		said += bytes
		now = now.Add(origin.LookEvery)
	}
	if said != strings.Repeat("0", zerosAhead) {
		t.Errorf("between chunks: %q", said)
	}
	if _, gone := e.Probe(now, InBody); !gone {
		t.Error("it is not gone in a quiet body")
	}
	e.Moved = true
	if _, gone := e.Probe(now, InBody); gone {
		t.Error("it is gone though it has taken bytes since")
	}
}

// Zeros before a chunk's size are no other size.
func TestZerosAheadOfAChunk(t *testing.T) {
	text := "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n" + strings.Repeat("0", zerosAhead) + "8000\r\n" + strings.Repeat("x", 0x8000) + "\r\n0000000\r\n\r\n"
	r, err := http.ReadResponse(bufio.NewReader(strings.NewReader(text)), nil)
	if err != nil {
		t.Fatal(err)
	}
	if body, err := io.ReadAll(r.Body); err != nil || len(body) != 0x8000 {
		t.Error(fmt.Sprint(len(body)), err)
	}
}
