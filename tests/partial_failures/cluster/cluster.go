// Package cluster runs members of Quorate or etcd on the loopback interface, each with a memory limit.
package cluster

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

type Options struct {
	Program     string   // quorate-server or etcd
	Flags       []string // in addition to those that the other options set
	Environment []string // in addition to that of this process
	Dir         string   // for data, logs and certificates
	Members     int
	MemoryBytes int64 // the limit of each member
	TLS         bool  // mutual TLS for clients and peers
	QuotaBytes  int64
	Disk        DiskKind
	FaultyLinks bool          // see Cluster.Link
	RoundTrip   time.Duration // that the relays add
	Cgroups     *Cgroups      // nil: no memory limit, which with a PlainDisk needs no privileges
	OnExit      func(error)   // called from any goroutine when a member exits unexpectedly
}

type Cluster struct {
	Members []*Member
	TLS     *tls.Config // for clients; nil without TLS

	options      Options
	relays       []*relay
	links        sync.Map
	socketOwners socketOwners
	proxies      atomic.Int64
}

// The member with index i listens on these ports plus i.
const clientPort, peerPort, relayPort = 12370, 12380, 12390

const proxyPort = 12400

// Each process has its own loopback address, so tests that run at the same time never compete for a port.
var host = net.IPv4(127, byte(128+os.Getpid()>>16), byte(os.Getpid()>>8), byte(os.Getpid()))

func address(port int) string { return fmt.Sprintf("%s:%d", host, port) }

// Start does not wait until the members serve. A process can run one cluster at a time.
func Start(options Options) (*Cluster, error) {
	c := &Cluster{options: options}
	err := os.MkdirAll(options.Dir, 0o700)
	if err == nil && options.TLS {
		c.TLS, err = makeCertificates(options.Dir)
	}
	for i := 0; err == nil && i < options.Members; i++ {
		err = c.startMember(i)
	}
	if err != nil {
		return nil, errors.Join(err, c.Close())
	}
	for _, relay := range c.relays {
		go relay.accept()
	}
	return c, nil
}

func (c *Cluster) Dir() string { return c.options.Dir }

func memberName(i int) string { return fmt.Sprintf("m%d", i+1) }

func (c *Cluster) startMember(i int) error {
	name := memberName(i)
	disk, err := mountDisk(filepath.Join(c.options.Dir, name+".disk"), c.options.Disk)
	if err != nil {
		return fmt.Errorf("mount the disk of %s: %w", name, err)
	}
	group, err := c.options.Cgroups.create(name, c.options.MemoryBytes)
	if err != nil {
		return err
	}
	member := &Member{
		Name:        name,
		Address:     address(clientPort + i),
		ClientURL:   c.url(clientPort + i),
		Disk:        disk,
		DataDir:     filepath.Join(disk.dir, "data"),
		logPath:     filepath.Join(c.options.Dir, name+".log"),
		environment: c.options.Environment,
		cgroup:      group,
		onExit:      c.options.OnExit,
	}
	member.command = c.commandLine(i, member)
	c.Members = append(c.Members, member)
	if c.usesRelays() {
		listener, err := net.Listen("tcp", address(relayPort+i))
		if err != nil {
			return err
		}
		c.relays = append(c.relays, &relay{listener, address(peerPort + i), c, member})
	}
	return member.start()
}

func (c *Cluster) commandLine(i int, member *Member) []string {
	var peers []string
	for peer := range c.options.Members {
		peers = append(peers, memberName(peer)+"="+c.advertisedPeerURL(peer))
	}
	command := []string{
		c.options.Program,
		"--name", member.Name,
		"--data-dir", member.DataDir,
		"--listen-client-urls", member.ClientURL,
		"--advertise-client-urls", member.ClientURL,
		"--listen-peer-urls", c.url(peerPort + i),
		"--initial-advertise-peer-urls", c.advertisedPeerURL(i),
		"--initial-cluster", strings.Join(peers, ","),
		"--quota-backend-bytes", fmt.Sprint(c.options.QuotaBytes),
	}
	if c.options.TLS {
		command = append(command, tlsFlags(c.options.Dir)...)
	}
	return append(command, c.options.Flags...)
}

func (c *Cluster) url(port int) string {
	if c.options.TLS {
		return "https://" + address(port)
	}
	return "http://" + address(port)
}

func (c *Cluster) advertisedPeerURL(i int) string {
	if c.usesRelays() {
		return c.url(relayPort + i)
	}
	return c.url(peerPort + i)
}

// PeakBytes is the largest sample of any member's anonymous memory.
func (c *Cluster) PeakBytes() (peak int64) {
	for _, member := range c.Members {
		peak = max(peak, member.peakBytes.Load())
	}
	return peak
}

// PeakRSS is the kernel's high-water mark of any member's resident bytes. It includes mapped files, and misses no spike.
func (c *Cluster) PeakRSS() (peak int64) {
	for _, member := range c.Members {
		peak = max(peak, member.peakRSS.Load())
	}
	return peak
}

// Close kills the members, and removes their cgroups and data. It keeps their logs.
func (c *Cluster) Close() (err error) {
	c.Heal() // a process that waits for its disk cannot be killed
	for _, member := range c.Members {
		err = errors.Join(err, member.close())
	}
	for _, relay := range c.relays {
		err = errors.Join(err, relay.listener.Close())
	}
	return err
}
