//nolint:revive // each name is documented at its replacement
package proxy

import (
	"github.com/openwaitingroom/owr/internal/seal"
	"github.com/openwaitingroom/owr/proxy/gate"
	"github.com/openwaitingroom/owr/proxy/identity"
	"github.com/openwaitingroom/owr/proxy/page"
	"github.com/openwaitingroom/owr/queue"
)

// Deprecated: Use the constants of packages gate and page.
const (
	BindOff      = gate.BindOff
	BindIP       = gate.BindIP
	BindUA       = gate.BindUA
	BindIPAndUA  = gate.BindIPAndUA
	ModeRedirect = page.ModeRedirect
	ModeInline   = page.ModeInline
)

// Deprecated: Use [identity.Append].
func AppendCookie(dst []byte, token queue.Token, key seal.Key, index uint64) []byte {
	return identity.Append(dst, token, key, index)
}

// Deprecated: Use [identity.Parse].
func ParseCookie(value []byte) (token queue.Token, proven, ok bool) { return identity.Parse(value) }

// Deprecated: Use [identity.Check].
func CheckCookie(value []byte, keys seal.Ring) (uint64, bool) { return identity.Check(value, keys) }
