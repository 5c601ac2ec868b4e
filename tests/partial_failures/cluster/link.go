package cluster

import (
	"encoding/binary"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// A Link carries the bytes of all connections from one member to another.
type Link struct {
	Cut            atomic.Bool  // the bytes wait, as TCP's do for a retransmission
	BytesPerSecond atomic.Int64 // 0: no limit
	busy           sync.Mutex
}

// Link has an effect only with Options.FaultyLinks.
func (c *Cluster) Link(from, to *Member) *Link {
	link, _ := c.links.LoadOrStore([2]*Member{from, to}, &Link{})
	return link.(*Link)
}

func (l *Link) carry(size int) {
	for l.Cut.Load() {
		time.Sleep(10 * time.Millisecond)
	}
	l.busy.Lock()
	defer l.busy.Unlock()
	if rate := l.BytesPerSecond.Load(); rate > 0 {
		time.Sleep(time.Duration(size) * time.Second / time.Duration(rate))
	}
}

// Heal ends all faults of links and disks.
func (c *Cluster) Heal() {
	for _, link := range c.links.Range {
		link.(*Link).Cut.Store(false)
		link.(*Link).BytesPerSecond.Store(0)
	}
	for _, member := range c.Members {
		member.Disk.heal()
	}
}

// findCaller returns the member that has opened the connection, or nil. All members connect from one address, and TLS
// hides their headers, so it looks for the process that has the socket.
func (c *Cluster) findCaller(conn net.Conn) *Member {
	table, _ := os.ReadFile("/proc/net/tcp")
	_, row, _ := strings.Cut(string(table), kernelAddress(conn.RemoteAddr())+" "+kernelAddress(conn.LocalAddr()))
	row, _, _ = strings.Cut(row, "\n")
	const inodeColumn = 6 // after the addresses
	columns := strings.Fields(row)
	if len(columns) <= inodeColumn {
		return nil
	}
	for _, member := range c.Members {
		files, _ := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", member.pid.Load()))
		for _, file := range files {
			if target, _ := os.Readlink(file); target == "socket:["+columns[inodeColumn]+"]" {
				return member
			}
		}
	}
	return nil
}

func kernelAddress(address net.Addr) string {
	tcp := address.(*net.TCPAddr)
	return fmt.Sprintf("%08X:%04X", binary.NativeEndian.Uint32(tcp.IP.To4()), tcp.Port)
}
