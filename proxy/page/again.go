package page

import (
	"bytes"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/http1"
)

// Another site can cause a request to this one: a bank posts a form here, or, with SameSite=Strict,
// any link leads here. SameSite keeps our cookie out of such a request. So we answer with a page of
// ours that asks the visitor to send the same request again, by a script or a button. That is a
// request of this site's own, so it brings the cookie, and the usual rules apply.

const (
	charsetUTF8 = "utf-8"
	// charset1252 gives each byte its own character, and maps that character back to the same byte
	// (WHATWG Encoding, windows-1252). So a form in any other encoding leaves the page with the
	// bytes that it came with.
	charset1252 = "windows-1252"
)

// linkAgain returns the page for a visitor that followed a link from another site.
func (o *Set) linkAgain(h *http1.Head) Answer {
	a := Answer{Status: 200}
	o.render(&a, o.viewOf(o.languageOf(h), place{}), &o.design.again)
	return a
}

// FormAgain returns the page that sends a form from another site again. cookie is the name of owr's
// cookie. If no page can do that, the visitor is told to go back.
func (o *Set) FormAgain(h *http1.Head, form []byte, cookie string) Answer {
	fields, charset, ok := appendHiddenFields(nil, form)
	action := gate.AppendAgain(nil, h, cookie)
	if !ok || len(h.Path)+len(action) > http1.MaxTarget {
		return o.postedPage(h, &gate.Verdict{Outcome: gate.Withheld, Unowned: gate.UnownedForm})
	}
	a := Answer{Status: 200}
	w := o.viewOf(o.languageOf(h), place{})
	w.fields, w.action, w.post, w.ascii = string(fields), ` action="`+string(appendAttribute(nil, action))+`"`, true, charset == charset1252
	o.render(&a, w, &o.design.again)
	a.Kind = "text/html; charset=" + charset
	return a
}

// asciiOnly writes all other letters of a text as character references.
func asciiOnly(text string) string {
	var ascii strings.Builder
	for _, r := range text {
		if r < 0x80 {
			ascii.WriteRune(r)
		} else {
			fmt.Fprintf(&ascii, "&#%d;", r)
		}
	}
	return ascii.String()
}

// appendHiddenFields appends the fields of a form (WHATWG URL, section 5.1) as hidden fields of a
// page, and returns the charset that the page must have. It reports false for a form that no page
// can contain: HTML cannot express a NUL.
func appendHiddenFields(dst, form []byte) (out []byte, charset string, ok bool) {
	var names, values [][]byte
	charset = charsetUTF8
	for len(form) > 0 {
		var pair []byte
		if pair, form, _ = bytes.Cut(form, []byte{'&'}); len(pair) == 0 {
			continue
		}
		name, value, _ := bytes.Cut(pair, []byte{'='})
		name, value = appendFormText(nil, name), appendFormText(nil, value)
		if bytes.IndexByte(name, 0) >= 0 || bytes.IndexByte(value, 0) >= 0 || len(name) == 0 {
			return dst, "", false // browsers do not send a field without a name
		}
		if !utf8.Valid(name) || !utf8.Valid(value) {
			charset = charset1252
		}
		names, values = append(names, name), append(values, value)
	}
	for i := range names {
		dst = append(dst, `    <input type="hidden" name="`...)
		dst = appendAttribute(dst, names[i])
		dst = append(dst, `" value="`...)
		dst = appendAttribute(dst, values[i])
		dst = append(dst, "\">\n"...)
	}
	return dst, charset, true
}

// appendFormText decodes one name or value. A percent sign without two hexadecimal digits stands
// for itself.
func appendFormText(dst, text []byte) []byte {
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '+':
			dst = append(dst, ' ')
		case c == '%' && i+2 < len(text) && http1.Unhex(text[i+1]) <= 15 && http1.Unhex(text[i+2]) <= 15:
			dst = append(dst, http1.Unhex(text[i+1])<<4|http1.Unhex(text[i+2]))
			i += 2
		default:
			dst = append(dst, c)
		}
	}
	return dst
}

// appendAttribute appends text as the value of an attribute in double quotes. It writes line ends
// as character references, because HTML parsers change plain ones.
func appendAttribute(dst, text []byte) []byte {
	for _, c := range text {
		switch c {
		case '&':
			dst = append(dst, "&amp;"...)
		case '"':
			dst = append(dst, "&#34;"...)
		case '<':
			dst = append(dst, "&lt;"...)
		case '>':
			dst = append(dst, "&gt;"...)
		case '\r':
			dst = append(dst, "&#13;"...)
		case '\n':
			dst = append(dst, "&#10;"...)
		default:
			dst = append(dst, c)
		}
	}
	return dst
}

// postedPage returns the page for a person that has sent a form and is not let in. We keep nothing
// of the form.
func (o *Set) postedPage(h *http1.Head, v *gate.Verdict) Answer {
	a := o.refusal(v)
	if m := v.Outcome.Meaning(); m.ByMode {
		return o.notice(o.languageOf(h), h.Target, v, a, notice{title: "posted", hint: m.Hint})
	}
	return o.notice(o.languageOf(h), nil, v, a, notice{title: "posted", hint: "posted_hint", button: "see_line", url: queuePage(o.name), window: true})
}
