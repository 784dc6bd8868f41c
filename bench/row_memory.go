//go:build linux

package main

import (
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/prometheus/procfs"
	"github.com/redis/go-redis/v9"
)

// measureMemory returns the row for the peak resident size of a leader with so many waiting. The
// node starts twice, from its log and from a snapshot, and copies the table to Redis each time. The
// size does not depend on the machine's speed, so there is one round.
func measureMemory(waiting int, target *bound) func(*lab) ([]*figure, error) {
	return func(l *lab) ([]*figure, error) {
		_, address, err := l.redisServer()
		if err != nil {
			return nil, err
		}
		mirror := redis.NewClient(&redis.Options{Addr: address, DisableIdentity: true})
		defer mirror.Close()
		n, err := l.stoppedNode(address, waiting)
		if err != nil {
			return nil, err
		}
		var figures []*figure
		for _, from := range []string{"the log", "a snapshot"} {
			if err := n.startAndCopy(mirror, waiting); err != nil {
				return nil, err
			}
			if err := n.backUp(); err != nil {
				return nil, err
			}
			f, err := n.peak(fmt.Sprintf("peak resident size, %s waiting: start from %s, copy to Redis, backup", thousands(int64(waiting)), from))
			if err != nil {
				return nil, err
			}
			figures = append(figures, f.wants(target, nil))
			n.end()
		}
		return figures, nil
	}
}

// stoppedNode returns a node that is not running, with so many waiting visitors in its log.
func (l *lab) stoppedNode(mirror string, waiting int) (*node, error) {
	_, origin, err := l.origin()
	if err != nil {
		return nil, err
	}
	at := place{nodes: 1, origin: origin, redis: mirror, maxActive: 1, active: 1}
	c, err := l.cluster(at)
	if err != nil {
		return nil, err
	}
	c.nodes[0].end()
	at.waiting = waiting
	return c.nodes[0], c.fill(at)
}

// startAndCopy empties Redis, starts the node, and waits until Redis has the whole queue.
func (n *node) startAndCopy(mirror *redis.Client, waiting int) error {
	if err := mirror.FlushAllAsync(n.l.ctx).Err(); err != nil {
		return err
	}
	if err := n.start(); err != nil {
		return err
	}
	return n.l.await(5*time.Minute, func() error {
		n.l.settle()
		if !n.alive() {
			return fmt.Errorf("%w: %s", errEnded, n.tail())
		}
		copied, err := mirror.LLen(n.l.ctx, "wr:queue").Result()
		if err == nil && copied != int64(waiting) {
			err = fmt.Errorf("wr:queue has %d visitors, want %d", copied, waiting)
		}
		return err
	})
}

// backUp makes the node write a snapshot, and reads it.
func (n *node) backUp() error {
	request, err := http.NewRequestWithContext(n.l.ctx, http.MethodGet, "http://"+n.admin+"/v1/backup", nil)
	if err != nil {
		return err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("backup of %s: %s", n.id, response.Status)
	}
	_, err = io.Copy(io.Discard, response.Body)
	return err
}

// peak returns the highest resident size since the node's start, as the kernel has recorded it.
func (n *node) peak(what string) (*figure, error) {
	p, err := procfs.NewProc(n.pid())
	if err != nil {
		return nil, err
	}
	s, err := p.NewStatus()
	if err != nil {
		return nil, err
	}
	return alone(what, "MiB", newSeries("owr", []float64{float64(s.VmHWM >> 20)})).
		noted("at the end: %d MiB anonymous, %d MiB of mapped files (the binary and raft.db)", s.RssAnon>>20, s.RssFile>>20), nil
}
