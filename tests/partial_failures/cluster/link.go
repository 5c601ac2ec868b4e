package cluster

import (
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
