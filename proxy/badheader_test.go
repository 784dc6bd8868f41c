package proxy

import (
	"strings"
	"testing"

	"github.com/openwaitingroom/owr/proxy/origin"
	"github.com/openwaitingroom/owr/proxy/roomtest"
)

// An answer with a header line that cannot be read names the header in the log, and its kind in the
// metric; never more.
func TestBadHeadersAreNamed(t *testing.T) {
	t.Parallel()
	const status, rest = "HTTP/1.1 200 OK\r\nX-First: 1\r\n", "\r\nX-Last: 1\r\n\r\n"
	for name, c := range map[string]struct {
		lines, log string
		fault      origin.Fault
	}{
		"space before the colon":         {"X-Powered-By : PHP", "header X-Powered-By : there is white space before the colon", origin.FaultHeaderName},
		"tab before the colon":           {"Server\t: x", `header Server\\t: there is white space before the colon`, origin.FaultHeaderName},
		"space in the name":              {"X Powered By: PHP", "header X Powered By: its name has the byte 0x20", origin.FaultHeaderName},
		"an illegal byte in the name":    {"X-Größe: 1", `header X-Gr\\u00f6\\u00dfe: its name has the byte 0xc3`, origin.FaultHeaderName},
		"an escape sequence in the name": {"\x1b[31mX: 1", `header \\x1b[31mX: its name has the byte 0x1b`, origin.FaultHeaderName},
		"no colon":                       {"Warning", "header Warning: the line has no colon", origin.FaultHeaderName},
		"no name":                        {": 1", "header : the line has no name", origin.FaultHeaderName},
		"a long name":                    {strings.Repeat("a", 5000) + " : 1", "header " + strings.Repeat("a", 64) + "...: there is", origin.FaultHeaderName},
		"folded with a space":            {"Content-Security-Policy: default-src a\r\n b", "header Content-Security-Policy: its value goes on in a second line", origin.FaultHeaderFold},
		"folded with a tab":              {"Link: </a>\r\n\t</b>", "header Link: its value goes on in a second line", origin.FaultHeaderFold},
		"a control byte in the value":    {"X-Name: a\x00b", "header X-Name: its value has the byte 0x00", origin.FaultHeaderLine},
		"a bare CR":                      {"X-Name: a\rSet-Cookie: b", "header X-Name: its value has the byte 0x0d", origin.FaultHeaderLine},
		"a bare LF":                      {"X-Name: a\nX-B: b", "header X-Name: its line does not end in CRLF", origin.FaultHeaderLine},
		"two lengths":                    {"Content-Length: 0\r\ncontent-length: 0", "header content-length: it is there twice", origin.FaultHeaderLength},
		"a length that is none":          {"Content-Length: 0, 0", "header Content-Length: its value is no length", origin.FaultHeaderLength},
		"a length beside chunks":         {"Transfer-Encoding: chunked\r\nContent-Length: 0", "header Content-Length: it stands beside Transfer-Encoding", origin.FaultHeaderLength},
		"a coding":                       {"Transfer-Encoding: gzip, chunked", "header Transfer-Encoding: its value is not chunked", origin.FaultHeaderLength},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			room := roomtest.New(t, 10)
			s := serve(t, room, rawOrigin(t, answers(status+c.lines+rest, false)), nil)
			_, cookie := room.Active(t)
			ways := 0
			for method, body := range map[string]string{"GET": "", "HEAD": "", "POST": "abc"} {
				if r := s.askBody(method, "/", body, "Cookie: "+cookie); r.StatusCode != 502 {
					t.Errorf("%s: got %d", method, r.StatusCode)
				}
				ways++
			}
			header, _, _ := strings.Cut(strings.TrimPrefix(strings.ReplaceAll(c.log, `\\`, `\`), "header "), ": ")
			if got := s.metric("owr_origin_bad_headers_total", string(c.fault), strings.TrimSuffix(header, ":")); int(got) != ways {
				t.Errorf("owr_origin_bad_headers_total{reason=%q,header=%q} is %v", c.fault, header, got)
			}
			text := s.log.String()
			if strings.Count(text, c.log) != 1 {
				t.Errorf("the log does not say %q once:\n%s", c.log, text)
			}
			if strings.ContainsAny(text, "\x1b\x00") || strings.Contains(text, strings.Repeat("a", 65)) {
				t.Errorf("the log has what the origin sent as it came:\n%q", text)
			}
			if got := s.metric("owr_origin_errors_total", string(c.fault)); int(got) != ways {
				t.Errorf("owr_origin_errors_total{reason=%q} comes to %v", c.fault, got)
			}
		})
	}
}
