package main

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
)

type matrixClient struct {
	name    string
	judge   string // the client whose results on etcd it must match; default: itself
	lacks   []asset
	install func() (dir string, err error)
	start   func(*matrixRun, *cell) error // sets cell.call, and begins to acquire the assets
	dir     string
}

var noQueue = []asset{assetQueue}

var matrixClients = []*matrixClient{
	{name: "go", install: func() (string, error) { return "", nil }, start: startGoClient},
	{name: "etcdctl", install: installEtcd, start: startEtcdctl},
	{name: "quoratectl", judge: "etcdctl", install: findQuoratectl, start: startEtcdctl},
	patroni("3.0"),
	patroni("4.1"),
	python("etcd3"),
	python("etcd3gw"),
	{name: "node", lacks: noQueue, install: installer("node"), start: driver("node", "matrix.js")},
	{name: "jetcd", install: installer("java"), start: driver(
		"java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData", "-Xverify:none",
		"-cp", "classes:packages/*", "Matrix")},
}

func python(library string) *matrixClient {
	start := driver("python3", "matrix.py", library)
	return &matrixClient{name: "python-" + library, lacks: noQueue, install: installer("python-etcd3"), start: start}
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
			fmt.Sprint("TTL=", matrixTTL.Seconds()), fmt.Sprint("TIMEOUT=", callTimeout.Seconds()))
		input, err := cmd.StdinPipe()
		if err != nil {
			return err
		}
		c.call = func() { fmt.Fprintln(input, "call") }
		return m.follow(c, cmd, c.onDriverLine, assets...)
	}
}

func (c *cell) onDriverLine(line string) {
	switch word, rest, _ := strings.Cut(line, " "); word {
	case "ok":
		c.endCall(nil)
	case "failed":
		c.endCall(errors.New(rest))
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
