package cluster

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"sync/atomic"
	"syscall"
	"time"
)

// Member is a server process in a memory cgroup. One goroutine at a time may start and stop it.
type Member struct {
	Name      string
	Address   string // host:port for clients
	ClientURL string
	DataDir   string
	Disk      *Disk

	command     []string
	environment []string
	logPath     string
	cgroup      cgroup
	onExit      func(error)

	process   *os.Process
	pid       atomic.Int64
	exited    chan struct{}
	exitState *os.ProcessState // valid once exited is closed
	stopping  atomic.Bool
	peakBytes atomic.Int64
	peakRSS   atomic.Int64
}

func (m *Member) start() error {
	log, err := os.OpenFile(m.logPath, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
	if err != nil {
		return err
	}
	defer log.Close()
	command := m.cgroup.wrap(m.command)
	cmd := exec.Command(command[0], command[1:]...)
	cmd.Env = append(os.Environ(), m.environment...)
	cmd.Stdout, cmd.Stderr = log, log
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	if err := cmd.Start(); err != nil {
		return err
	}
	m.process, m.exited = cmd.Process, make(chan struct{})
	m.pid.Store(int64(cmd.Process.Pid))
	m.stopping.Store(false)
	go m.awaitExit(cmd, m.exited)
	go m.sampleMemory(m.exited)
	return nil
}

func (m *Member) awaitExit(cmd *exec.Cmd, exited chan<- struct{}) {
	defer close(exited)
	_ = cmd.Wait() // ProcessState has the result
	m.exitState = cmd.ProcessState
	if m.cgroup.oomKills() > 0 {
		m.onExit(fmt.Errorf("%s was OOM-killed", m.Name))
	} else if !m.stopping.Load() {
		m.onExit(fmt.Errorf("%s exited: %v", m.Name, cmd.ProcessState))
	}
}

// The cgroup's own peak includes the page cache, which soon fills any limit.
func (m *Member) sampleMemory(exited <-chan struct{}) {
	for {
		select {
		case <-exited:
			return
		case <-time.After(50 * time.Millisecond):
			m.peakBytes.Store(max(m.peakBytes.Load(), m.cgroup.anonymousBytes()))
			m.peakRSS.Store(max(m.peakRSS.Load(), readCounter(fmt.Sprint("/proc/", m.pid.Load()), "status", "VmHWM:")<<10))
		}
	}
}

func (m *Member) stop(ctx context.Context, signal os.Signal) error {
	if m.process == nil {
		return nil
	}
	m.stopping.Store(true)
	_ = m.process.Signal(signal) // it may have exited already
	_ = m.process.Signal(syscall.SIGCONT)
	select {
	case <-m.exited:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("stop %s: %w", m.Name, ctx.Err())
	}
}

// Freeze suspends the process until it is stopped or killed.
func (m *Member) Freeze() error { return m.process.Signal(syscall.SIGSTOP) }

// Stop sends SIGTERM and waits for the exit. A crash is an error. etcd exits by raising the signal again.
func (m *Member) Stop(ctx context.Context) error {
	if err := m.stop(ctx, syscall.SIGTERM); err != nil {
		return err
	}
	if !m.exitState.Success() && m.exitState.Sys().(syscall.WaitStatus).Signal() != syscall.SIGTERM {
		return fmt.Errorf("stop %s: %v", m.Name, m.exitState)
	}
	return nil
}

// AddFlags takes effect at the next start.
func (m *Member) AddFlags(flags ...string) { m.command = append(m.command, flags...) }

// Restart stops the member, and starts it with the same data and limit. It does not wait until it serves.
func (m *Member) Restart(ctx context.Context, whileDown func()) error {
	if err := m.Stop(ctx); err != nil {
		return err
	}
	whileDown()
	return m.start()
}

func (m *Member) Kill() error { return m.stop(context.Background(), syscall.SIGKILL) }

// AllowExit makes an exit of this member no failure, unless it is an OOM kill.
func (m *Member) AllowExit() { m.stopping.Store(true) }

func (m *Member) MayHaveExited() bool { return m.stopping.Load() }

func (m *Member) close() error {
	return errors.Join(m.Kill(), m.cgroup.remove(), m.Disk.remove())
}
