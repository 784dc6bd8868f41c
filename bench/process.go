//go:build linux

package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"
	"unsafe"
)

// A process is a child process. The bench ends it by its pid, and it ends when the bench does.
type process struct {
	name   string
	folder string
	cmd    *exec.Cmd
	done   chan struct{} // closed when the process has ended
	core   string        // for taskset; empty: any
}

// spawn starts the program. Its output goes to the file log in its folder.
func (p *process) spawn(env []string, argv ...string) error {
	if p.core != "" {
		argv = append([]string{"taskset", "-c", p.core}, argv...)
	}
	log, err := os.OpenFile(filepath.Join(p.folder, "log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	defer log.Close()
	p.cmd = exec.Command(argv[0], argv[1:]...)
	p.cmd.Dir, p.cmd.Env, p.cmd.Stdout, p.cmd.Stderr = p.folder, cleanEnv(env), log, log
	p.cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGTERM}
	if err := p.cmd.Start(); err != nil {
		return fmt.Errorf("start %s: %w", p.name, err)
	}
	p.done = make(chan struct{})
	go func() {
		_ = p.cmd.Wait() // its log says how it ended
		close(p.done)
	}()
	return nil
}

func cleanEnv(extra []string) []string {
	var env []string
	for _, v := range os.Environ() {
		if !strings.HasPrefix(v, "WR_") {
			env = append(env, v)
		}
	}
	return append(env, extra...)
}

func (p *process) pid() int { return p.cmd.Process.Pid }

func (p *process) alive() bool {
	if p.done == nil {
		return false
	}
	select {
	case <-p.done:
		return false
	default:
		return true
	}
}

func (p *process) signal(s os.Signal) {
	if p.alive() {
		_ = p.cmd.Process.Signal(s) // it may have ended just now
	}
}

// end asks the process to end, and kills it after a while.
func (p *process) end() {
	if !p.alive() {
		return
	}
	p.signal(syscall.SIGCONT)
	p.signal(syscall.SIGTERM)
	select {
	case <-p.done:
	case <-time.After(8 * time.Second):
		p.kill()
	}
}

// kill ends the process at once, and waits until it is gone.
func (p *process) kill() {
	p.signal(syscall.SIGKILL)
	<-p.done
}

// tail returns the end of the process's log.
func (p *process) tail() string {
	text := readFile(filepath.Join(p.folder, "log"))
	return text[max(0, len(text)-600):]
}

// cpu returns the user and system time that the process and its children have used so far, in
// seconds.
func (p *process) cpu() float64 {
	total := cpuOf(p.pid())
	for _, pid := range childrenOf(p.pid()) {
		total += cpuOf(pid)
	}
	return total
}

// ticksPerSecond is the unit of /proc/stat. It is the same on every Linux that Go supports.
const ticksPerSecond = 100

// cpuOf reads the CPU clock of a process, as clock_getcpuclockid(3) names it. The ticks of /proc
// are too coarse for a window of one second. A process that has ended counts as 0.
func cpuOf(pid int) float64 {
	var t syscall.Timespec
	_, _, _ = syscall.RawSyscall(syscall.SYS_CLOCK_GETTIME, uintptr(^pid<<3|2), uintptr(unsafe.Pointer(&t)), 0)
	return float64(t.Nano()) / 1e9
}

func childrenOf(pid int) []int {
	var out []int
	for text := range strings.FieldsSeq(readFile(fmt.Sprintf("/proc/%d/task/%d/children", pid, pid))) {
		if child, err := strconv.Atoi(text); err == nil {
			out = append(out, child)
		}
	}
	return out
}

// memory returns the resident size of the process in bytes.
func (p *process) memory() float64 { return memoryOf(p.pid()) }

func (p *process) memoryWithChildren() float64 {
	total := p.memory()
	for _, pid := range childrenOf(p.pid()) {
		total += memoryOf(pid)
	}
	return total
}

func memoryOf(pid int) float64 {
	fields := strings.Fields(readFile(fmt.Sprintf("/proc/%d/statm", pid)))
	if len(fields) < 2 {
		return 0
	}
	pages, _ := strconv.ParseFloat(fields[1], 64)
	return pages * float64(os.Getpagesize())
}

// cpuOfAll returns the CPU time that all of the processes have used.
func cpuOfAll(processes []*process) float64 {
	total := 0.0
	for _, p := range processes {
		total += p.cpu()
	}
	return total
}
