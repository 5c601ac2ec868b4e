package main

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// An asset is something that a client keeps or loses in a fault.
type asset string

const (
	assetLease    asset = "lease"
	assetLock     asset = "lock"
	assetQueue    asset = "queue" // its place among those who wait for another lock
	assetWatch    asset = "watch"
	assetCalls    asset = "calls"    // all that it begins during the fault and after it
	assetRecovery asset = "recovery" // successful calls after the fault
)

var assets = []asset{assetLease, assetLock, assetQueue, assetWatch, assetCalls, assetRecovery}

// losses has the first evidence for each lost asset.
type losses map[asset]string

// A cell is one client on one route. Its methods may be called from any goroutine.
type cell struct {
	client    *matrixClient
	route     route
	name      string
	endpoints []string
	keys      map[asset]string // the prefixes of the keys that its leases hold
	call      func()           // begins a put and a list, whose result goes to endCall
	log       *os.File

	openCalls atomic.Int64
	streak    atomic.Int64 // successful calls since the last failure
	lastEvent atomic.Int64
	acquired  atomic.Bool

	mutex sync.Mutex
	lost  losses
}

func cellName(client string, way route) string { return client + "-" + string(way) }

func (c *cell) has(a asset) bool { return !slices.Contains(c.client.lacks, a) }

func (c *cell) logf(format string, arguments ...any) {
	fmt.Fprintf(c.log, "%s %.400s\n", time.Now().Format("15:04:05.000"), fmt.Sprintf(format, arguments...))
}

func (c *cell) lose(a asset, evidence any) {
	c.logf("lost %s: %v", a, evidence)
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if _, known := c.lost[a]; !known {
		c.lost[a] = fmt.Sprintf("%.200s", fmt.Sprint(evidence))
	}
}

func (c *cell) losses() losses {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return maps.Clone(c.lost)
}

func (c *cell) forgetFailedCalls() {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	delete(c.lost, assetCalls)
}

func (c *cell) beginCall() {
	c.openCalls.Add(1)
	go c.call()
}

func (c *cell) endCall(err error) {
	if err == nil {
		c.streak.Add(1)
	} else {
		c.streak.Store(0)
		c.lose(assetCalls, err)
	}
	c.openCalls.Add(-1)
}

// onEvent takes a value of watchedKey, and ignores any other text.
func (c *cell) onEvent(value string) {
	number, err := strconv.ParseInt(strings.TrimSpace(value), 10, 64)
	if err != nil {
		return
	}
	if last := c.lastEvent.Swap(number); last != 0 && number != last+1 {
		c.lose(assetWatch, fmt.Sprintf("event %d came after %d", number, last))
	}
}

// pollCalls makes one call after the other, and reports whether three in a row have succeeded: one for each endpoint.
func (c *cell) pollCalls() bool {
	if c.openCalls.Load() > 0 {
		return false
	}
	if c.streak.Load() >= 3 {
		return true
	}
	c.beginCall()
	return false
}
