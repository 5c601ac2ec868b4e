// Package embed is the part of etcd's embedding API that Kubernetes' storage tests use. Its server is a child
// process: the program in the environment variable QUORATE_SERVER. Its log is appended to the file in
// QUORATE_SERVER_LOG.
package embed

import (
	"bufio"
	"crypto/tls"
	"fmt"
	"io"
	"net/url"
	"os"
	"os/exec"
	"strings"
	"sync/atomic"
	"time"
)

// NewZapLoggerBuilder returns the value for Config.ZapLoggerBuilder.
func NewZapLoggerBuilder(logger any) any { return logger }

// Plaintext replaces etcd's TLS settings. It has no fields, so a test that needs TLS does not compile.
type Plaintext struct{}

// ClientConfig returns nil, which makes etcd's client connect without TLS.
func (Plaintext) ClientConfig() (*tls.Config, error) { return nil, nil }

// Config describes a cluster of one member.
type Config struct {
	Name, Dir, InitialCluster             string
	ListenPeerUrls, AdvertisePeerUrls     []url.URL
	ListenClientUrls, AdvertiseClientUrls []url.URL
	ClientTLSInfo                         Plaintext
	QuotaBackendBytes                     int64
	UnsafeNoFsync                         bool
	WatchProgressNotifyInterval           time.Duration
	ZapLoggerBuilder                      any // unused: a server that fails reports its log through Err
}

// NewConfig returns the defaults.
func NewConfig() *Config { return &Config{Name: "default"} }

// InitialClusterFromName returns the value for InitialCluster.
func (c *Config) InitialClusterFromName(name string) string {
	return name + "=" + c.AdvertisePeerUrls[0].String()
}

// ClientURLs returns the endpoints for clients.
func (c *Config) ClientURLs() []string { return toStrings(c.AdvertiseClientUrls) }

func toStrings(urls []url.URL) (texts []string) {
	for _, u := range urls {
		texts = append(texts, u.String())
	}
	return texts
}

func (c *Config) flags() []string {
	join := func(urls []url.URL) string { return strings.Join(toStrings(urls), ",") }
	return []string{
		"--name=" + c.Name,
		"--data-dir=" + c.Dir,
		"--initial-cluster=" + c.InitialCluster,
		"--listen-peer-urls=" + join(c.ListenPeerUrls),
		"--initial-advertise-peer-urls=" + join(c.AdvertisePeerUrls),
		"--listen-client-urls=" + join(c.ListenClientUrls),
		"--advertise-client-urls=" + join(c.AdvertiseClientUrls),
		fmt.Sprint("--quota-backend-bytes=", c.QuotaBackendBytes),
		fmt.Sprint("--unsafe-no-fsync=", c.UnsafeNoFsync),
		fmt.Sprint("--watch-progress-notify-interval=", c.WatchProgressNotifyInterval),
	}
}

// Server is the running process.
type Server struct {
	config   *Config
	command  *exec.Cmd
	stopping atomic.Bool
	ready    chan struct{}
	exited   chan struct{}
	failure  chan error
}

// ReadyNotify returns a channel that is closed when the server serves clients.
func (s *Server) ReadyNotify() <-chan struct{} { return s.ready }

// Cluster returns the source of the client URLs.
func (s *Server) Cluster() *Config { return s.config }

// Stop kills the server and waits for it. No test uses the data again, and a graceful stop would wait for the clients
// that the tests leave open.
func (s *Server) Stop() {
	s.stopping.Store(true)
	_ = s.command.Process.Kill() // fails if it has exited, which supervise reports
	<-s.exited
}

func (s *Server) supervise(stderr io.Reader, file *os.File) {
	defer file.Close()
	defer close(s.exited)
	defer close(s.failure)
	var log strings.Builder
	ready := false
	for lines := bufio.NewScanner(stderr); lines.Scan(); {
		fmt.Fprintln(&log, lines.Text())
		fmt.Fprintln(file, s.config.Dir, lines.Text()) // the directory tells concurrent servers apart
		if !ready && strings.Contains(lines.Text(), "ready to serve client requests") {
			ready = true
			close(s.ready)
		}
	}
	status := s.command.Wait()
	if !s.stopping.Load() {
		s.failure <- fmt.Errorf("the server exited (%v):\n%s", status, &log)
	}
}

// Etcd is the result of StartEtcd.
type Etcd struct{ Server *Server }

// StartEtcd starts the server, and waits until it is ready or has exited.
func StartEtcd(config *Config) (*Etcd, error) {
	server := &Server{
		config:  config,
		command: exec.Command(os.Getenv("QUORATE_SERVER"), config.flags()...),
		ready:   make(chan struct{}),
		exited:  make(chan struct{}),
		failure: make(chan error, 1),
	}
	file, err := os.OpenFile(os.Getenv("QUORATE_SERVER_LOG"), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
	if err != nil {
		return nil, fmt.Errorf("open QUORATE_SERVER_LOG: %w", err)
	}
	stderr, err := server.command.StderrPipe()
	if err != nil {
		return nil, err
	}
	if err := server.command.Start(); err != nil {
		return nil, fmt.Errorf("start QUORATE_SERVER: %w", err)
	}
	go server.supervise(stderr, file)
	select {
	case <-server.ready:
		return &Etcd{Server: server}, nil
	case err := <-server.failure:
		return nil, err
	}
}

// Close stops the server.
func (e *Etcd) Close() { e.Server.Stop() }

// Err returns a channel that gets an error if the server exits by itself, and is closed after any exit.
func (e *Etcd) Err() <-chan error { return e.Server.failure }
