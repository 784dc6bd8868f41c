package settings

import (
	"net/netip"
	"slices"
	"strings"

	"github.com/openwaitingroom/owr/internal/address"
)

// ListenAddress is an address to listen on; the host may be missing.
func ListenAddress() Kind[string] {
	return Kind[string]{Range: "`HOST:PORT` or `:PORT`", read: func(v *Values, name, text string) string {
		if _, _, why := address.Split(text, 0); why != "" {
			v.Fail(name, "%q %s: give host:port or :port, with a port from 0 to 65535", text, why)
		}
		return text
	}}
}

// DialAddress is an address that others connect to.
func DialAddress() Kind[string] {
	return Kind[string]{Range: "`HOST:PORT`", read: func(v *Values, name, text string) string {
		host, _, why := address.Split(text, 1)
		if why == "" && (host == "" || address.IsWildcard(host)) {
			why = "names no host"
		}
		if why != "" {
			v.Fail(name, "%q %s: give host:port, with a port from 1 to 65535", text, why)
		}
		return text
	}}
}

// serverName is the name that a server's certificate must hold: a host name or an address.
func serverName() Kind[string] {
	return Kind[string]{Range: "a host name or an address", read: func(v *Values, name, text string) string {
		if text != "" && (address.HostFault(text) != "" || strings.HasSuffix(text, ".") || strings.Contains(text, "%")) {
			v.Fail(name, "%q is not a host name or an address, without a port", text)
		}
		return text
	}}
}

// redisHost is a host, an IPv6 address also as it stands in a URL, or nothing.
func redisHost() Kind[string] {
	return Kind[string]{Range: "a host name or an address, or `off`", read: func(v *Values, name, text string) string {
		host := text
		if strings.EqualFold(host, "off") {
			return ""
		}
		if n := len(host); n > 2 && host[0] == '[' && host[n-1] == ']' && strings.Contains(host, ":") {
			host = host[1 : n-1]
		}
		if host != "" && address.HostFault(host) != "" {
			v.Fail(name, "%q is not a host name or an address; the port is in %s", host, v.Describe("redis-port"))
		}
		return host
	}}
}

// networks is a list of CIDRs, or of single addresses, separated by commas or spaces. The addresses
// of senders have no zone, and IPv4 is never in its IPv6 form. So what is read is put into the same
// form, or refused. unmatched says what becomes of a network from which no connection can come.
func networks(unmatched func(v *Values, name, item, why string)) Kind[[]netip.Prefix] {
	return Kind[[]netip.Prefix]{Range: "CIDRs or addresses", read: func(v *Values, name, text string) []netip.Prefix {
		all := readNetworks(v, name, text)
		for _, p := range all {
			switch {
			case p.IsSingleIP() && p.Addr().IsUnspecified():
				unmatched(v, name, p.Addr().String(), "is nobody's address: all of IPv4 is 0.0.0.0/0, and all of IPv6 ::/0")
			case p.Addr().IsMulticast():
				unmatched(v, name, p.String(), "is for multicast, from where no connection comes")
			}
		}
		return all
	}}
}

func refuseUnmatched(v *Values, name, item, why string) { v.Fail(name, "%q %s", item, why) }

func warnUnmatched(v *Values, name, item, why string) {
	v.Warn("a network matches no client", "setting", v.Describe(name), "reason", item+" "+why)
}

func readNetworks(v *Values, name, text string) []netip.Prefix {
	var all []netip.Prefix
	for _, item := range strings.FieldsFunc(text, isSeparator) {
		p, why := network(item)
		if why != "" {
			v.Fail(name, "%q %s", item, why)
			return nil
		}
		if p != p.Masked() {
			v.Warn("host bits of a network are ignored",
				"setting", v.Describe(name), "network", item, "means", p.Masked().String())
			p = p.Masked()
		}
		if !slices.Contains(all, p) {
			all = append(all, p)
		}
	}
	if text != "" && len(all) == 0 {
		v.Fail(name, "%q names no network: give some such as 10.0.0.0/8 or fd00::/8, or nothing", text)
	}
	return all
}

func isSeparator(c rune) bool { return c == ',' || c == ' ' }

// network reads one network, or answers why it cannot be used.
func network(item string) (p netip.Prefix, why string) {
	mapped := netip.MustParsePrefix("::ffff:0:0/96") // IPv4 as IPv6 can write it (RFC 4291, 2.5.5.2)
	text, bits, ranged := strings.Cut(item, "/")
	ip, err := netip.ParseAddr(text)
	switch {
	case err == nil && ip.Zone() != "":
		return p, "has a zone, and those of senders are not told apart: leave out %" + ip.Zone()
	case err == nil && !ranged:
		p = netip.PrefixFrom(ip, ip.BitLen())
	case err == nil:
		p, err = netip.ParsePrefix(item)
	}
	if err != nil {
		return p, "is not a network such as 10.0.0.0/8 or fd00::/8"
	}
	if ip.Is4In6() && p.Bits() >= mapped.Bits() {
		p = netip.PrefixFrom(ip.Unmap(), p.Bits()-mapped.Bits())
	}
	switch m := p.Masked(); {
	case m.Addr().Is6() && m.Bits() > 0 && m.Bits() < mapped.Bits() && m.Contains(mapped.Addr()), ip.Is4In6() && ranged && bits == "0":
		return p, "takes in IPv4 as IPv6 writes it, and IPv4 senders are compared as IPv4: " +
			"give IPv4 networks such as 0.0.0.0/0, and those of IPv6 beside them"
	}
	return p, ""
}
