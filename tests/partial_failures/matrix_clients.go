package main

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"
)

type matrixClient struct {
	name         string
	judge        string // the client whose results on etcd it must match; default: itself
	assets       []asset
	runsIn       func(fault) bool               // default: in all faults
	install      func() (dir string, err error) // optional
	start        func(*matrixRun, *cell) error  // sets the cell's functions, and begins to acquire the assets
	releaseDelay time.Duration                  // from the end of the fault until the lock for which it waits is released
	dir          string
}

var (
	withoutQueue = []asset{assetLease, assetLock, assetWatch, assetIdleWatch, assetCalls, assetLongCall, assetRecovery}
	withQueue    = append(slices.Clone(withoutQueue), assetQueue)
)

// The crowd runs whichever clients are selected.
var crowd = &matrixClient{name: "crowd", assets: []asset{assetLists, assetSnapshot}, start: startCrowd}

var matrixClients = []*matrixClient{
	{name: "go", assets: withQueue, start: startGoClient},
	{name: "go-writer", assets: []asset{assetWrites}, start: startGoWriter},
	{name: "go-leases", assets: []asset{assetLease}, start: startGoLeases, runsIn: func(f fault) bool { return f.hitsLeader }},
	{
		name: "go-lock-retry", assets: []asset{assetQueue}, start: startGoLockRetry, releaseDelay: 8 * time.Second,
		runsIn: func(f fault) bool { return strings.HasPrefix(f.name, cutOne.name) },
	},
	{name: "etcdctl", assets: withQueue, install: installEtcd, start: startEtcdctl},
	{name: "quoratectl", judge: "etcdctl", assets: withQueue, install: findQuoratectl, start: startEtcdctl},
	patroni("3.0"),
	patroni("4.1"),
	python("etcd3", nil),
	python("etcd3gw", func(f fault) bool { return !f.secure }), // it cannot log in
	{name: "node", assets: withoutQueue, install: installer("node"), start: driver("node", "matrix.js")},
	{name: "jetcd", assets: withQueue, install: installer("java"), start: driver(
		"java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData", "-Xverify:none",
		"-cp", "classes:packages/*", "Matrix")},
	crowd,
}

func python(library string, runsIn func(fault) bool) *matrixClient {
	start := driver("python3", "matrix.py", library)
	return &matrixClient{name: "python-" + library, assets: withoutQueue, runsIn: runsIn, install: installer("python-etcd3"), start: start}
}

// runScript runs a script of the repository, and returns the last line of its output.
func runScript(path string, arguments ...string) (string, error) {
	script := exec.Command(filepath.Join(os.Getenv("QUORATE_ROOT"), path), arguments...)
	script.Stderr = os.Stderr
	output, err := script.Output()
	return lastLine(output), err
}

func lastLine(output []byte) string {
	text := strings.TrimSpace(string(output))
	return text[strings.LastIndexByte(text, '\n')+1:]
}

func installer(client string) func() (string, error) {
	return func() (string, error) { return runScript("tests/clients/install", client) }
}

// installEtcd looks into the cache first, because the script waits while any other program is being built.
func installEtcd() (string, error) {
	dir := filepath.Join(cmp.Or(os.Getenv("QUORATE_CACHE"), os.Getenv("HOME")+"/.cache/quorate"), "parts")
	if _, err := os.Stat(filepath.Join(dir, "etcdctl")); err == nil {
		return dir, nil
	}
	return runScript("deploy/local/parts.sh", "etcd")
}

func findQuoratectl() (string, error) { return filepath.Abs(os.Getenv("QUORATE_BIN")) }

// command makes a process that ends with the run.
func (m *matrixRun) command(c *cell, words ...string) *exec.Cmd {
	cmd := exec.CommandContext(m.quiet.ctx, words[0], words[1:]...)
	cmd.Dir = c.client.dir
	cmd.Env = append(os.Environ(), "PYTHONPATH="+filepath.Join(c.client.dir, "packages"),
		"PYTHONDONTWRITEBYTECODE=", // compiling would take most of each start
		"no_proxy=*", "http_proxy=", "https_proxy=")
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	return cmd
}

// follow starts the process, and passes on each line of its output. If it exits, the client loses what it has held.
func (m *matrixRun) follow(c *cell, cmd *exec.Cmd, onLine func(string), held ...asset) error {
	output, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	cmd.Stderr = cmd.Stdout
	if err := cmd.Start(); err != nil {
		return err
	}
	m.quiet.Go(func() {
		lines, last := bufio.NewScanner(output), ""
		for lines.Buffer(nil, MiB); lines.Scan(); {
			last = strings.TrimSpace(lines.Text())
			c.logf("%s", last)
			onLine(last)
		}
		_ = cmd.Wait() // ProcessState has the result
		for _, a := range held {
			if c.has(a) && m.quiet.ctx.Err() == nil {
				c.lose(a, fmt.Sprintf("%v: %s", cmd.ProcessState, last))
			}
		}
	})
	return nil
}

func runToEnd(cmd *exec.Cmd) error {
	if output, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%w: %s", err, lastLine(output))
	}
	return nil
}

// driver starts a program of tests/clients. README.md has the protocol.
func driver(words ...string) func(*matrixRun, *cell) error {
	return func(m *matrixRun, c *cell) error {
		cmd := m.command(c, words...)
		cmd.Env = append(cmd.Env, "NAME="+c.name, "ENDPOINTS="+strings.Join(c.endpoints, ","),
			fmt.Sprint("TTL=", matrixTTL.Seconds()), fmt.Sprint("TIMEOUT=", callTimeout.Seconds()),
			fmt.Sprint("LONG_TIMEOUT=", longTimeout.Seconds()))
		for name, value := range m.credentials() {
			cmd.Env = append(cmd.Env, "CLIENT_"+strings.ToUpper(name)+"="+value)
		}
		input, err := cmd.StdinPipe()
		if err != nil {
			return err
		}
		c.call = func() { fmt.Fprintln(input, "call") }
		c.longCall = func() { fmt.Fprintln(input, "long-call") }
		return m.follow(c, cmd, c.onDriverLine, assets...)
	}
}

func (c *cell) onDriverLine(line string) {
	switch word, rest, _ := strings.Cut(line, " "); word {
	case "ok":
		c.endCall(nil)
	case "failed":
		c.endCall(errors.New(rest))
	case "long-ok":
		c.end(assetLongCall, nil)
	case "long-failed":
		c.end(assetLongCall, errors.New(rest))
	case "lease-ended":
		c.lose(assetLease, rest)
	case "lock-ended":
		c.lose(assetLock, rest)
	case "idle-event":
		c.onIdleEvent(rest)
	case "idle-ended":
		c.lose(assetIdleWatch, rest)
	case "event":
		c.onEvent(rest)
	case "watch-ended":
		c.lose(assetWatch, rest)
	case "acquired":
		c.acquired.Store(true)
	case "wait-ended":
		c.lose(assetQueue, rest)
	}
}
