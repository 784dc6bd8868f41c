package conns

import (
	"syscall"
	"unsafe"
)

// The states of a TCP connection in tcp_info (tcp(7)) that matter here.
const (
	tcpClose     = 7
	tcpCloseWait = 8 // the other end has closed its sending side
	tcpLastAck   = 9 // and so have we
)

// lostProbes is how many keep-alive probes or retransmissions in a row must stay without an answer
// before a client counts as away. One is normal: its answer may still be on its way.
const lostProbes = 2

// LinkOf returns the state of a TCP connection.
func LinkOf(fd int) Link {
	// These are the first bytes of tcp_info: tcpi_state, tcpi_ca_state, tcpi_retransmits,
	// tcpi_probes.
	var info [4]byte
	size := uint32(len(info))
	_, _, errno := syscall.RawSyscall6(syscall.SYS_GETSOCKOPT, uintptr(fd), syscall.IPPROTO_TCP, syscall.TCP_INFO,
		uintptr(unsafe.Pointer(&info)), uintptr(unsafe.Pointer(&size)), 0)
	if errno != 0 {
		return Link{}
	}
	return Link{
		Ended: info[0] == tcpCloseWait || info[0] == tcpLastAck,
		Gone:  info[0] == tcpClose,
		Away:  info[2] >= lostProbes || info[3] >= lostProbes,
	}
}
