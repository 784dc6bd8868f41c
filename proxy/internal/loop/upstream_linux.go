package loop

import (
	"context"
	"crypto/tls"
	"net"
	"slices"
	"syscall"
	"time"

	"github.com/openwaitingroom/owr/proxy/origin"
)

// A site is the site of a room with a loop's idle connections to it.
type site struct {
	l    *loop
	pool *origin.Pool // it counts the connections
	idle []*upstream  // the one that was used last comes last
}

// An upstream is a connection to a site.
type upstream struct {
	socket
	site           *site
	x              *exchange // nil: idle
	born, idleFrom time.Time
	reused         bool
	partial        []byte // the beginning of a head, or of a line between chunks
}

// siteOf returns the loop's connections to a site. Usually it is the site of the request before.
func (l *loop) siteOf(pool *origin.Pool) *site {
	if l.site != nil && l.site.pool == pool {
		return l.site
	}
	l.site = l.sites[pool]
	if l.site == nil {
		l.site = &site{l: l, pool: pool}
		l.sites[pool] = l.site
	}
	return l.site
}

// sweepSites closes the connections that have been idle for so long, and those to sites whose rooms
// have gone.
func (l *loop) sweepSites(idle time.Duration) {
	for pool, s := range l.sites {
		gone := pool.Retired()
		for len(s.idle) > 0 && (gone || l.now.Sub(s.idle[0].idleFrom) >= idle) {
			s.idle[0].drop()
		}
		if gone {
			delete(l.sites, pool)
			l.site = nil
		}
	}
}

// keepsSites reports whether the loop has idle connections to any site.
func (l *loop) keepsSites() bool {
	for _, s := range l.sites {
		if len(s.idle) > 0 {
			return true
		}
	}
	return false
}

// take returns an idle connection, or nil. For a request that cannot be repeated it asks the kernel
// whether the site has closed the connection since the last event.
func (s *site) take(repeatable bool) *upstream {
	for n := len(s.idle) - 1; n >= 0; n-- {
		u := s.idle[n]
		u.readable = u.readable || !repeatable
		if s.l.now.Sub(u.born) < origin.MaxAge && s.l.now.Sub(u.idleFrom) < origin.MaxIdle && u.silent() {
			s.idle[n], s.idle, u.reused = nil, s.idle[:n], true
			return u
		}
		u.drop()
	}
	return nil
}

// connect makes a connection to a site for adopt. It waits, so a goroutine calls it.
func connect(ctx context.Context, pool *origin.Pool) (fd int, secure *tls.Conn, err error) {
	tcp, conn, err := pool.Dial(ctx)
	if err != nil {
		return -1, nil, err
	}
	defer tcp.Close()
	if fd, err = dupOf(tcp.(*net.TCPConn)); err != nil {
		pool.Lost()
	}
	secure, _ = conn.(*tls.Conn)
	return fd, secure, err
}

// adopt takes a new connection into the loop, or closes it.
func (s *site) adopt(fd int, secure *tls.Conn) (*upstream, error) {
	u := &upstream{socket: socket{l: s.l, fd: fd, urgent: true}, site: s, born: s.l.now}
	u.secure(secure)
	if err := u.watch(syscall.EPOLL_CTL_ADD, true); err != nil {
		u.drop()
		return nil, err
	}
	s.l.files[fd].upstream = u
	return u, nil
}

// put keeps the connection for the next request.
func (u *upstream) put() {
	u.x, u.idleFrom, u.partial = nil, u.l.now, nil
	if len(u.site.idle) >= origin.MaxIdleConns || u.site.pool.Retired() {
		u.drop()
		return
	}
	u.site.idle = append(u.site.idle, u)
}

// drop closes the connection, whether it is idle or not.
func (u *upstream) drop() {
	if u.x != nil {
		u.x.site, u.x = nil, nil
	} else if i := slices.Index(u.site.idle, u); i >= 0 {
		u.site.idle = slices.Delete(u.site.idle, i, i+1)
	}
	u.close()
	u.site.pool.Lost()
}

// event handles what epoll reports of the connection.
func (u *upstream) event(events uint32) {
	u.note(events)
	x := u.x
	if x == nil {
		if !u.silent() { // the end, or bytes that nobody asked for
			u.drop()
		}
		return
	}
	defer x.c.rescue()
	if len(u.pending) > 0 {
		_, _ = u.flush() // a read finds the error, after an early answer if there is one
	}
	if x.state != blocked && !x.queued && u.more() {
		x.pull()
	}
}
