package memory

import "runtime/metrics"

// usage is the memory of the process as the runtime counts it, in bytes.
type usage struct {
	live    uint64 // of the heap, at the last collection
	stacks  uint64
	scanned uint64 // the part of both that a collection has to search for pointers
	limit   uint64 // GOMEMLIMIT
}

func readUsage() usage {
	s := []metrics.Sample{
		{Name: "/gc/heap/live:bytes"},
		{Name: "/memory/classes/heap/stacks:bytes"},
		{Name: "/gc/scan/total:bytes"},
		{Name: "/gc/gomemlimit:bytes"},
	}
	metrics.Read(s)
	return usage{live: s[0].Value.Uint64(), stacks: s[1].Value.Uint64(), scanned: s[2].Value.Uint64(), limit: s[3].Value.Uint64()}
}

func (u usage) used() uint64 { return u.live + u.stacks }

// share returns how much of the limit is in use or reserved.
func (u usage) share(reserve uint64) float64 { return float64(u.used()+reserve) / float64(u.limit) }

const (
	defaultPercent = 100
	leastPercent   = 20
	percentStep    = 10 // each change stops the world for a moment
	mostPercent    = 400
	smallGarbage   = 16 << 20
	leastGarbage   = 32 << 20
)

// gcPercent returns the GOGC for this heap. Go's default lets the heap double between collections,
// because it expects their cost to grow with the heap. But a large heap here is mostly tables
// without pointers, which cost a collection next to nothing. So garbage may grow with the part that
// is scanned. A small heap gets smallGarbage: TLS handshakes would fill it many times a second.
func (u usage) gcPercent() int {
	percent := int(min(100*max(u.scanned, leastGarbage)/max(u.live, 1), defaultPercent))
	percent = max(percent, int(min(100*smallGarbage/max(u.live, 1), mostPercent)))
	return max(percent-percent%percentStep, leastPercent)
}
