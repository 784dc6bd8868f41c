//go:build linux

package main

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"
)

const siteName = "shop.test"

// A resource is one thing that a browser asks of the site.
type resource struct {
	path string
	form int // bytes that are posted; 0: a GET
	size int // bytes of the response's body
}

var (
	smallGet    = resource{path: "/stock", size: 127}
	formPost    = resource{path: "/cart", form: 600, size: 127}
	chunkedPage = resource{path: "/product", size: 30_000}
	mediumFile  = resource{path: "/shop.css", size: 30_000}
	largeFile   = resource{path: "/photo.jpg", size: 500_000}
	download    = resource{path: "/catalog.pdf", size: 32_000_000}
)

// A site is the origin of the traffic rows: nginx with one worker, which serves every resource.
type site struct {
	plain, secure string // addresses
	pem           string // file with the certificate and its key; the proxies show it too
	ca            string // file with the certificate alone
	roots         *x509.CertPool
}

// The page leaves in four chunks, each with its own write, as from a template engine's buffer.
const siteServer = `
  init_by_lua_block { small, quarter = string.rep("x", %d), string.rep("x", %d) }
  server {
    listen %s backlog=4096;
    listen %s backlog=4096 ssl;
    root %s; sendfile on; tcp_nopush on; open_file_cache max=16;
    default_type text/html;
    add_header Cache-Control no-cache; add_header Vary Accept-Encoding;
    location = %s { content_by_lua_block { ngx.header.content_length = #small ngx.print(small) } }
    location = %s { content_by_lua_block { for _ = 1, 4 do ngx.print(quarter) end } }
    location = %s { content_by_lua_block {
      ngx.req.read_body()
      if #(ngx.req.get_body_data() or "") ~= %d then return ngx.exit(400) end
      ngx.header.content_length = #small ngx.print(small)
    } }
  }
`

func (l *lab) site() (*site, error) {
	s := &site{plain: l.address(), secure: l.address()}
	if err := s.certify(l.folder("certificate")); err != nil {
		return nil, err
	}
	// If root starts nginx, another user reads the files.
	if err := os.Chmod(l.dir, 0o711); err != nil {
		return nil, err
	}
	root := l.folder("files")
	for _, r := range []resource{mediumFile, largeFile, download} {
		file := filepath.Join(root, r.path)
		if err := errors.Join(os.WriteFile(file, nil, 0o644), os.Truncate(file, int64(r.size))); err != nil {
			return nil, err
		}
	}
	p, err := l.nginx("site", 1, luaModules, fmt.Sprintf(nginxTLS, s.pem)+fmt.Sprintf(siteServer,
		smallGet.size, chunkedPage.size/4, s.plain, s.secure, root,
		smallGet.path, chunkedPage.path, formPost.path, formPost.form))
	if err != nil {
		return nil, err
	}
	return s, l.awaitHTTP(p, s.plain, mediumFile.path, 200)
}

// certify makes a self-signed certificate with a P-256 key.
func (s *site) certify(dir string) error {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return err
	}
	c := &x509.Certificate{
		DNSNames: []string{siteName}, IsCA: true, BasicConstraintsValid: true,
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().AddDate(1, 0, 0),
	}
	c.Subject.CommonName = siteName
	public, err := x509.CreateCertificate(rand.Reader, c, c, key.Public(), key)
	if err != nil {
		return err
	}
	private, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return err
	}
	public = pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: public})
	private = pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private})
	s.pem, s.ca, s.roots = filepath.Join(dir, "site.pem"), filepath.Join(dir, "ca.pem"), x509.NewCertPool()
	s.roots.AppendCertsFromPEM(public)
	return errors.Join(os.WriteFile(s.ca, public, 0o600), os.WriteFile(s.pem, append(public, private...), 0o600))
}
