package linelog

import (
	"bytes"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"slices"
	"time"
)

const (
	blockSize     = 64 << 10 // bytes in one write, at most; no line is longer
	gatherTime    = 100 * time.Millisecond
	retryTime     = 250 * time.Millisecond
	complainEvery = time.Minute
)

// A writer writes the lines of a log. Its fields belong to its goroutine.
type writer struct {
	*Log
	out        io.Writer
	path       string // empty: out is no file of the log's own
	log        *slog.Logger
	complained time.Time
}

// run writes until the log is closed and everything is written, or cannot be.
func (w *writer) run() {
	defer close(w.done)
	defer w.closeFile()
	block := make([]byte, 0, blockSize)
	for {
		for block = w.gather(block[:0]); len(block) > 0; block = w.gather(block[:0]) {
			if !w.write(block) {
				return
			}
		}
		if !w.wait() {
			return
		}
	}
}

// gather moves lines from the rings to the block.
func (w *writer) gather(block []byte) []byte {
	w.mu.Lock()
	rings := w.rings // only ever longer
	w.mu.Unlock()
	for _, r := range rings {
		block = r.take(block)
	}
	return block
}

// wait waits for a line, and then for a moment more, so that one write takes many. It returns false
// if the log is closed and has no more lines.
func (w *writer) wait() bool {
	w.idle.Store(true)
	if w.isEmpty() { // else a producer may have seen a writer that was not idle
		select {
		case <-w.wake:
		case <-w.reopen:
			w.openAgain()
		case <-w.closing:
			return !w.isEmpty()
		}
	}
	w.idle.Store(false)
	select {
	case <-time.After(gatherTime):
	case <-w.wake: // a ring is half full
	case <-w.closing:
	}
	return true
}

func (w *writer) isEmpty() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return !slices.ContainsFunc(w.rings, func(r *Ring) bool { return !r.empty() })
}

// write writes a block. If that fails, it tries again until it succeeds, because half a line may be
// written already. It returns false if the log is closed meanwhile.
func (w *writer) write(block []byte) bool {
	select {
	case <-w.reopen:
		w.openAgain()
	default:
	}
	for whole := block; ; {
		n, err := w.out.Write(block)
		if block = block[n:]; err == nil {
			return true
		}
		w.complain(err)
		select {
		case <-time.After(retryTime):
		case <-w.reopen:
			if w.openAgain(); len(block) < len(whole) {
				block = w.nextLine(whole, block)
			}
		case <-w.closing:
			return false
		}
	}
}

// nextLine returns rest, the end of a block, from where a line begins in it. A line that the old
// file has in part is lost.
func (w *writer) nextLine(block, rest []byte) []byte {
	if block[len(block)-len(rest)-1] == '\n' {
		return rest
	}
	w.dropped.Add(1)
	return rest[bytes.IndexByte(rest, '\n')+1:]
}

// openAgain continues in a new file. If it cannot be opened, the old one stays.
func (w *writer) openAgain() {
	if w.path == "" {
		return
	}
	out, err := openFile(w.path)
	if err != nil {
		w.log.Error("cannot reopen a log file: still writing to the old one", "path", w.path, "err", err)
		return
	}
	w.closeFile()
	w.out = out
}

func (w *writer) closeFile() {
	if f, own := w.out.(*os.File); own && w.path != "" {
		if err := f.Close(); err != nil {
			w.complain(err)
		}
	}
}

// complain tells that lines cannot be written, once a minute.
func (w *writer) complain(err error) {
	if now := time.Now(); now.Sub(w.complained) >= complainEvery {
		w.complained = now
		w.log.Error("lines of a log cannot be written", "path", w.path, "err", err, "dropped", w.dropped.Load())
	}
}

// openFile opens a file to append to. A named pipe is opened for reading too: otherwise the call
// would wait for a reader.
func openFile(path string) (*os.File, error) {
	flags := os.O_WRONLY
	if info, err := os.Stat(path); err == nil && info.Mode()&fs.ModeNamedPipe != 0 {
		flags = os.O_RDWR
	}
	return os.OpenFile(path, flags|os.O_APPEND|os.O_CREATE, 0o640)
}
