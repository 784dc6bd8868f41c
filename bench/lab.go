//go:build linux

package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

// A lab is where a row is measured: it starts the systems, and measures them. One goroutine uses
// it.
type lab struct {
	*supervisor
	*meter
	owr string // the binary
}

func newLab(ctx context.Context, o options) (*lab, error) {
	for _, tool := range []string{"nginx", "haproxy", "redis-server", "wrk"} {
		if _, err := exec.LookPath(tool); err != nil {
			return nil, fmt.Errorf("%s is missing: scripts/need nginx haproxy redis-server wrk, and libnginx-mod-http-lua by apt", tool)
		}
	}
	dir, err := os.MkdirTemp("", "owr-bench-")
	if err != nil {
		return nil, err
	}
	s := &supervisor{ctx: ctx, dir: dir, ports: make(map[int]bool)}
	l := &lab{supervisor: s, meter: &meter{of: s, o: o, profiled: make(map[string]bool)}, owr: o.owr}
	if l.owr == "" {
		l.owr = filepath.Join(dir, "owr")
		build := exec.CommandContext(ctx, "go", "build", "-trimpath", "-buildvcs=false", "-o", l.owr, "./cmd/owr")
		if out, err := build.CombinedOutput(); err != nil {
			l.close()
			return nil, fmt.Errorf("build owr: %w: %s", err, out)
		}
	} else if l.owr, err = filepath.Abs(l.owr); err != nil {
		return nil, err
	}
	return l, nil
}

// close ends all processes and removes the directory.
func (l *lab) close() {
	l.endAll()
	if l.o.keep {
		fmt.Println("kept", l.dir)
		return
	}
	_ = os.RemoveAll(l.dir) // it is below the system's temporary directory
}
