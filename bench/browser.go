//go:build linux

package main

import (
	"bufio"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http/httputil"
	"strings"
	"time"

	"github.com/valyala/fasthttp"
)

// browserHeaders are those of a desktop Chrome with a shop's usual cookies. owr's comes last.
const browserHeaders = " HTTP/1.1\r\nHost: " + siteName + "\r\nConnection: keep-alive\r\n" +
	`sec-ch-ua: "Chromium";v="140", "Not=A?Brand";v="24", "Google Chrome";v="140"` + "\r\n" +
	"sec-ch-ua-mobile: ?0\r\nsec-ch-ua-platform: \"Windows\"\r\nUpgrade-Insecure-Requests: 1\r\n" +
	"User-Agent: Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 " +
	"(KHTML, like Gecko) Chrome/140.0.0.0 Safari/537.36\r\n" +
	"Accept: text/html,application/xhtml+xml,application/xml;q=0.9,image/avif,image/webp," +
	"image/apng,*/*;q=0.8\r\n" +
	"Sec-Fetch-Site: same-origin\r\nSec-Fetch-Mode: navigate\r\nSec-Fetch-User: ?1\r\n" +
	"Sec-Fetch-Dest: document\r\nReferer: https://" + siteName + "/tickets/summer\r\n" +
	"Accept-Encoding: gzip, deflate, br, zstd\r\nAccept-Language: en-US,en;q=0.9\r\n" +
	"Cookie: _ga=GA1.1.1234567890.1700000000; consent=necessary%2Cstatistics; currency=EUR; " +
	"session=5f1c0e7a9b3d48c2a6e4f0d1b7c9a3e5; cart=8d2b6f4a0c1e4973b5a7d9f1e3c5b7a9; wr_token="

// A browser is one connection of a visitor. Unlike a load it speaks TLS, reads responses of any
// length, and checks each one.
type browser struct {
	net.Conn
	in   *bufio.Reader
	out  []byte
	head fasthttp.ResponseHeader
}

// connect opens the browser's next connection, to the n-th instance of a side. A handshake is a
// full one, and asks for a session ticket.
func (b *browser) connect(d net.Dialer, to side, n int) error {
	c, err := d.Dial("tcp", to.addresses[n%len(to.addresses)])
	if err != nil {
		return err
	}
	b.hangUp()
	b.Conn = c
	if to.roots != nil {
		secure := tls.Client(c, &tls.Config{
			RootCAs: to.roots, ServerName: siteName, NextProtos: []string{"http/1.1"},
			CurvePreferences: []tls.CurveID{tls.X25519}, ClientSessionCache: tls.NewLRUClientSessionCache(1),
		})
		b.Conn = secure
		b.bePatient()
		if err := secure.Handshake(); err != nil {
			return fmt.Errorf("handshake: %w", err)
		}
		if suite := secure.ConnectionState().CipherSuite; suite != tls.TLS_AES_128_GCM_SHA256 {
			return fmt.Errorf("the cipher is %s, want TLS_AES_128_GCM_SHA256", tls.CipherSuiteName(suite))
		}
	}
	if b.in == nil {
		b.in = bufio.NewReaderSize(nil, 64<<10)
	}
	b.in.Reset(b.Conn)
	return nil
}

func (b *browser) hangUp() {
	if b.Conn != nil {
		b.Close()
	}
}

func (b *browser) bePatient() {
	_ = b.SetDeadline(time.Now().Add(20 * time.Second)) // a closed connection fails its next call
}

// ask sends a request, and reads and checks the head of the response.
func (b *browser) ask(r resource, cookie []byte) error {
	method := "GET "
	if r.form > 0 {
		method = "POST "
	}
	b.out = append(append(b.out[:0], method...), r.path...)
	b.out = append(append(b.out, browserHeaders...), cookie...)
	if r.form > 0 {
		b.out = fmt.Appendf(b.out, "\r\nOrigin: https://%s\r\nContent-Type: application/x-www-form-urlencoded"+
			"\r\nContent-Length: %d\r\n\r\nq=%s", siteName, r.form, strings.Repeat("x", r.form-2))
	} else {
		b.out = append(b.out, "\r\n\r\n"...)
	}
	b.bePatient()
	if _, err := b.Write(b.out); err != nil {
		return err
	}
	if err := b.head.Read(b.in); err != nil {
		return fmt.Errorf("%s: %w", r.path, err)
	}
	if status := b.head.StatusCode(); status != 200 {
		return fmt.Errorf("%s: status %d, want 200", r.path, status)
	}
	return nil
}

// fetch is ask, and reads and checks the body too.
func (b *browser) fetch(r resource, cookie []byte) (err error) {
	if err := b.ask(r, cookie); err != nil {
		return err
	}
	size := int64(b.head.ContentLength())
	if size >= 0 {
		_, err = b.in.Discard(int(size))
	} else if size, err = io.Copy(io.Discard, httputil.NewChunkedReader(b.in)); err == nil {
		_, err = b.in.Discard(len("\r\n"))
	}
	if err != nil {
		return fmt.Errorf("%s: body: %w", r.path, err)
	}
	if size != int64(r.size) {
		return fmt.Errorf("%s: a body of %d bytes, want %d", r.path, size, r.size)
	}
	return nil
}
