package admin

import (
	"errors"
	"io"
	"net/http"
	"strconv"
	"time"
)

// A Backup is a backup that is being sent.
type Backup struct {
	Name string // for a file
	Size int64  // bytes
	Body io.ReadCloser
}

// backupChunk is the number of bytes that must be sent within writeTimeout.
const backupChunk = 64 << 10

// backup is GET /v1/backup. A backup contains the proof keys, so this call needs the same rights as
// a changing call.
func (s *Server) backup(w http.ResponseWriter, _ *http.Request, who *caller) {
	b, err := s.cfg.Backup()
	if err != nil {
		s.log.Warn("backup failed", who.attrs("err", err)...)
		writeProblem(w, &Problem{Code: CodeBusy, Detail: err.Error(), RetryAfter: retryAfter})
		return
	}
	defer b.Body.Close()
	w.Header().Set("Content-Type", "application/octet-stream")
	w.Header().Set("Content-Length", strconv.FormatInt(b.Size, 10))
	w.Header().Set("Content-Disposition", `attachment; filename="`+b.Name+`"`)
	if err := send(w, b.Body); err != nil {
		s.log.Warn("backup download interrupted", who.attrs("err", err)...)
		return // fewer bytes than promised: the server closes the connection
	}
	s.log.Info("backup sent", who.attrs("name", b.Name, "bytes", b.Size)...)
}

// send copies body. The total time has no limit, but each chunk must be sent in time.
func send(w http.ResponseWriter, body io.Reader) error {
	control := http.NewResponseController(w)
	for {
		if err := control.SetWriteDeadline(time.Now().Add(writeTimeout)); err != nil && !errors.Is(err, http.ErrNotSupported) {
			return err
		}
		switch _, err := io.CopyN(w, body, backupChunk); {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return err
		}
	}
}
