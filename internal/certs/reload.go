package certs

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"log/slog"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// Config says which files a Reloader follows.
type Config struct {
	Use  string // their purpose, for log and metrics: "public", "admin", "cluster", ...
	Cert string // the certificate and the chain behind it; empty: only CA is followed
	Key  string // its private key
	CA   string // roots for the certificates of peers; empty: none

	Every   time.Duration // time between two checks of the files; 0: 2 s
	Logger  *slog.Logger  // nil: nothing is logged
	Metrics *Metrics      // nil: none; may be shared by several
}

const defaultEvery = 2 * time.Second

// A Reloader holds a key pair and roots, and loads new ones when their files change. The old ones
// stay in use until all new ones can be used. So a certificate that does not fit its key, or a
// missing file, changes nothing and is logged once. Any number of callers.
type Reloader struct {
	cfg     Config
	current atomic.Pointer[loaded]

	mu    sync.Mutex
	done  stamps // of the files that were last loaded, or that failed to load
	seen  stamps // at the last check
	wrong bool   // the last try failed, and that was logged
}

type loaded struct {
	pair *tls.Certificate
	pool *x509.CertPool
}

// NewReloader loads the files for the first time. It returns an error when they cannot be used.
func NewReloader(cfg Config) (*Reloader, error) {
	if (cfg.Cert == "") != (cfg.Key == "") || cfg.Cert == "" && cfg.CA == "" {
		return nil, errors.New("certs: a certificate and its key are needed, or neither and roots")
	}
	if cfg.Every <= 0 {
		cfg.Every = defaultEvery
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	r := &Reloader{cfg: cfg}
	stamps := r.look()
	got, err := r.load()
	if err != nil {
		return nil, err
	}
	r.done, r.seen = stamps, stamps
	r.take(got)
	cfg.Metrics.follow(r)
	return r, nil
}

// Certificate returns the certificate in use, or nil when none is followed. Callers must not change
// it.
func (r *Reloader) Certificate() *tls.Certificate { return r.current.Load().pair }

// Pool returns the roots in use, or nil when none are followed. Callers must not change it.
func (r *Reloader) Pool() *x509.CertPool { return r.current.Load().pool }

// GetCertificate is for the tls.Config of a server. It returns the same certificate for every
// server name.
func (r *Reloader) GetCertificate(*tls.ClientHelloInfo) (*tls.Certificate, error) {
	return r.Certificate(), nil
}

// GetClientCertificate is for the tls.Config of a client. It returns the certificate even if the
// server says that it would not accept it. The server then logs why it refuses the certificate. If
// the client sent none, that log would give no reason.
func (r *Reloader) GetClientCertificate(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
	return r.Certificate(), nil
}

// Run follows the files until ctx ends. A change counts only after two checks in a row have found
// the same files. The files of a pair are replaced one after the other, and the state in between is
// not an error.
func (r *Reloader) Run(ctx context.Context) {
	ticker := time.NewTicker(r.cfg.Every)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
			r.poll()
		}
	}
}

func (r *Reloader) poll() {
	r.mu.Lock()
	defer r.mu.Unlock()
	now := r.look()
	settled := now.equal(r.seen)
	r.seen = now
	if settled && !now.equal(r.done) {
		_, _ = r.reloadLocked(now)
	}
}

// Reload loads the files now, changed or not. It returns the reason if they cannot be used, and
// also logs and counts that.
func (r *Reloader) Reload() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.wrong = false // log the result of an explicit call again
	r.seen = r.look()
	news, err := r.reloadLocked(r.seen)
	if err == nil && !news {
		r.cfg.Logger.Info("nothing new in the certificate files", "use", r.cfg.Use)
	}
	return err
}

// reloadLocked loads the files. news reports whether the result was worth a log line.
func (r *Reloader) reloadLocked(now stamps) (news bool, err error) {
	r.done = now
	got, err := r.load()
	if err != nil {
		r.cfg.Metrics.failed(r.cfg.Use)
		if !r.wrong {
			r.cfg.Logger.Error("new certificate files cannot be used, the old ones stay in use", "use", r.cfg.Use, "err", err)
		}
		r.wrong = true
		return false, err
	}
	r.wrong = false
	return r.take(got), nil
}

func (r *Reloader) load() (*loaded, error) {
	got := &loaded{}
	var err error
	if r.cfg.Cert != "" {
		if got.pair, err = Load(r.cfg.Cert, r.cfg.Key); err != nil {
			return nil, err
		}
	}
	if r.cfg.CA != "" {
		if got.pool, err = LoadPool(r.cfg.CA); err != nil {
			return nil, err
		}
	}
	return got, nil
}

// take puts the loaded files into use and logs what is new about them.
func (r *Reloader) take(got *loaded) (news bool) {
	before := r.current.Swap(got)
	log := r.cfg.Logger.With("use", r.cfg.Use)
	if before != nil && got.pool != nil && !got.pool.Equal(before.pool) {
		log.Info("new CA certificates are in use")
		news = true
	}
	if got.pair == nil {
		return news
	}
	leaf := got.pair.Leaf
	log = log.With("names", leaf.DNSNames, "not_after", leaf.NotAfter.UTC().Format(time.RFC3339))
	switch now := time.Now(); {
	case now.After(leaf.NotAfter):
		log.Warn("the certificate has expired")
	case now.Before(leaf.NotBefore):
		log.Warn("the certificate is not valid yet", "not_before", leaf.NotBefore.UTC().Format(time.RFC3339))
	case before == nil || slices.EqualFunc(got.pair.Certificate, before.pair.Certificate, bytes.Equal):
		return news
	default:
		log.Info("a new certificate is in use")
	}
	return true
}

// stamps identify the state of the files, in the order of Config. A file that was replaced or
// written to has a new stamp.
type stamps [3]os.FileInfo

func (r *Reloader) look() (s stamps) {
	for i, file := range []string{r.cfg.Cert, r.cfg.Key, r.cfg.CA} {
		if file != "" {
			s[i], _ = os.Stat(file) // nil: the file is missing, and loading it will report that
		}
	}
	return s
}

func (s stamps) equal(other stamps) bool {
	for i, a := range s {
		b := other[i]
		switch {
		case a == nil && b == nil:
		case a == nil || b == nil || !os.SameFile(a, b) || a.Size() != b.Size() || !a.ModTime().Equal(b.ModTime()):
			return false
		}
	}
	return true
}
