package document

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/openwaitingroom/owr/internal/address"
	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/http1"
	"github.com/openwaitingroom/owr/route"
	"github.com/openwaitingroom/owr/settings"
)

var matchFields = map[string]func(*reader, *route.Match, node){
	"host":       func(r *reader, m *route.Match, n node) { m.Host, _ = scalarOf(r, n, host) },
	"path":       func(r *reader, m *route.Match, n node) { readPath(r, m, n, false) },
	"path_exact": func(r *reader, m *route.Match, n node) { readPath(r, m, n, true) },
	"methods": func(r *reader, m *route.Match, n node) {
		m.Methods = scalarsOf(r, n, token)
		for _, item := range n.items {
			if upper := strings.ToUpper(item.text); upper != item.text {
				r.warn(item.Place, "%q is another method than %s: methods are compared exactly", item.text, upper)
			}
		}
	},
	"headers": func(r *reader, m *route.Match, n node) { m.Headers = readPairs(r, n, headerName) },
	"cookies": func(r *reader, m *route.Match, n node) {
		m.Cookies = readPairs(r, n, token)
		if own := settings.CookieName.Default; m.Cookies[own] != "" {
			r.warn(n.Place, "this never holds where %q is the visitor's own cookie, which rules do not see", own)
		}
	},
	"query": func(r *reader, m *route.Match, n node) { m.Query = readPairs(r, n, settings.Text().Parse) },
}

var ruleFields = func() map[string]func(*reader, *route.Bypass, node) {
	fields := map[string]func(*reader, *route.Bypass, node){
		"name": func(r *reader, b *route.Bypass, n node) { b.Name, _ = scalarOf(r, n, ruleName) },
		"rate": func(r *reader, b *route.Bypass, n node) {
			b.Rate, _ = scalarOf(r, n, settings.Count(0, 1_000_000).Parse)
		},
		"ext": func(r *reader, b *route.Bypass, n node) {
			b.Ext = scalarsOf(r, n, extension)
			r.warn(n.Place, "sites that ignore endings serve /checkout.css as /checkout, which so passes too: paths are safer")
		},
		"cidr": func(r *reader, b *route.Bypass, n node) {
			for _, networks := range scalarsOf(r, n, settings.BypassCIDRs.Parse) {
				b.CIDR = append(b.CIDR, networks...)
			}
		},
		"secret_sha256": func(r *reader, b *route.Bypass, n node) { b.Secrets = scalarsOf(r, n, hash) },
		"crawlers": func(r *reader, b *route.Bypass, n node) {
			word, _ := scalarOf(r, n, settings.OneOf("verified").Parse)
			b.Crawlers = word != ""
		},
	}
	for name, read := range matchFields {
		fields[name] = func(r *reader, b *route.Bypass, n node) { read(r, &b.Match, n) }
	}
	return fields
}()

// readMatches reads the matches of a room.
func readMatches(r *reader, room *Room, n node) {
	for i, item := range r.list(n) {
		if i == maxMatches {
			r.fail(item.Place, "a room can have %d matches, and this is one more", maxMatches)
			return
		}
		var m route.Match
		before := len(r.errors)
		readFields(r, item, "a match", matchFields, &m)
		room.Match = append(room.Match, m)
		room.places = append(room.places, matchPlace{item.Place, len(r.errors) > before})
	}
}

// readRules reads a list of rules that bypass.
func readRules(r *reader, n node) (all []route.Bypass) {
	for i, item := range r.list(n) {
		if r.rules++; r.rules > maxRules {
			if r.rules == maxRules+1 {
				r.fail(item.Place, "a document can have %d bypass rules, and this is one more", maxRules)
			}
			return all
		}
		b := route.Bypass{Name: strconv.Itoa(i)}
		readFields(r, item, "a bypass rule", ruleFields, &b)
		conditions := len(item.names)
		for _, other := range []string{"name", "rate"} {
			if slices.Contains(item.names, other) {
				conditions--
			}
		}
		if conditions == 0 && item.kind == yaml.MappingNode {
			r.fail(item.Place, "a rule without a condition lets everybody pass: give a path, say")
		}
		all = append(all, b)
	}
	return all
}

// host reads the host of a match.
func host(text string) (string, error) {
	name := strings.ToLower(strings.TrimSuffix(text, "."))
	below := strings.TrimPrefix(name, "*.")
	why := address.HostFault(below)
	switch {
	case text == "*":
		return "", errors.New(`"*" is any host: leave the field out`)
	case strings.Contains(below, ":"):
		why = "has a port, or is an IPv6 address"
	case below == "":
		why = "is no host"
	}
	if why != "" {
		return "", fmt.Errorf("%q %s: give a name such as shop.example, or *.shop.example for all below it", text, why)
	}
	return name, nil
}

// readPath reads a path in the one form in which paths are compared.
func readPath(r *reader, m *route.Match, n node, exact bool) {
	if m.Path != "" {
		r.fail(n.Place, "there is a path and a path_exact: give one of them")
		return
	}
	path, ok := scalarOf(r, n, settings.Text().Parse)
	if !ok {
		return
	}
	m.Path, m.Exact = path, exact
	switch clean := route.Clean(path); {
	case !strings.HasPrefix(path, "/"):
		r.fail(n.Place, "%q is not a path, which begins with a slash", path)
	case strings.HasSuffix(path, "/*") && !exact:
		r.fail(n.Place, "%q: a path is also for all below it, so leave out the star", path)
	case strings.Contains(path, "?"):
		r.fail(n.Place, "%q has a query, which is a condition of its own: query: {NAME: VALUE}", path)
	case clean != path:
		r.fail(n.Place, "%q is %q once it is decoded and resolved: write that", path, clean)
	case gate.OwnPath([]byte(strings.TrimSuffix(path, "/"))):
		r.fail(n.Place, "owr answers %q itself, before any rule", path)
	}
}

// readPairs reads the values that names must have.
func readPairs(r *reader, n node, name func(string) (string, error)) map[string]string {
	pairs := map[string]string{}
	if n.kind != yaml.MappingNode {
		r.fail(n.Place, `there have to be names with their values, such as {NAME: VALUE}; "*" is any value`)
	}
	for i, given := range n.names {
		read, err := name(given)
		if _, twice := pairs[read]; err != nil {
			r.fail(n.keys[i], "%v", err)
		} else if twice {
			r.fail(n.keys[i], "%q is here for the second time", given)
		} else if value, ok := scalarOf(r, n.items[i], settings.Text().Parse); ok {
			pairs[read] = value
		}
	}
	return pairs
}

// token reads the name of a method or of a cookie (RFC 9110, section 5.6.2).
func token(text string) (string, error) {
	if !http1.IsToken([]byte(text)) {
		return "", fmt.Errorf("%q is not a name: letters, digits and any of !#$%%&'*+-.^_`|~", text)
	}
	return text, nil
}

// headerName reads the name of a header that a rule can ask for, in lower case.
func headerName(text string) (string, error) {
	lower := strings.ToLower(text)
	switch http1.KindOf([]byte(text)) {
	case http1.FieldHop, http1.FieldConnection, http1.FieldTransferEncoding, http1.FieldUpgrade:
		return "", fmt.Errorf("%q ends at owr and is not part of a request (hop by hop): give another header", text)
	case http1.FieldHost:
		return "", fmt.Errorf("%q is a condition of its own: host: NAME", text)
	case http1.FieldCookie:
		return "", fmt.Errorf("%q is a condition of its own: cookies: {NAME: VALUE}", text)
	}
	if strings.HasPrefix(lower, "x-wr-") {
		return "", fmt.Errorf("%q is a header of owr's own, which clients cannot send: give another one", text)
	}
	_, err := token(text)
	return lower, err
}

func ruleName(text string) (string, error) {
	if text == "" || len(text) > 64 {
		return "", fmt.Errorf("%q is not a name of 1 to 64 bytes", text)
	}
	return settings.Text().Parse(text)
}

func extension(text string) (string, error) {
	ending := strings.TrimPrefix(text, ".")
	if ending == "" || strings.ContainsAny(ending, "/;%") {
		return "", fmt.Errorf("%q is not an ending such as css", text)
	}
	return strings.ToLower(ending), nil
}

// hash reads the SHA-256 of a secret. The error does not show the text, which may be the secret.
func hash(text string) (sum [sha256.Size]byte, err error) {
	decoded, err := hex.DecodeString(text)
	if err != nil || len(decoded) != len(sum) {
		return sum, errors.New("this is not the SHA-256 of a secret, 64 hexadecimal digits: printf %s SECRET | sha256sum")
	}
	return [sha256.Size]byte(decoded), nil
}
