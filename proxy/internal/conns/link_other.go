//go:build !linux

package conns

// LinkOf knows nothing about a connection on this system. owr notices that a client is gone only
// when it sends something.
func LinkOf(int) Link { return Link{} }
