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
	assetLease     asset = "lease"
	assetLock      asset = "lock"
	assetQueue     asset = "queue" // its place among those who wait for another lock
	assetWatch     asset = "watch"
	assetIdleWatch asset = "idle watch" // which has had no event since before the last compaction
	assetCalls     asset = "calls"      // all that it begins during the fault and after it
	assetLongCall  asset = "long call"  // a list whose deadline outlasts the fault
	assetWrites    asset = "writes"     // at a fixed rate; the failures are counted
	assetRecovery  asset = "recovery"   // successful calls after the fault
	assetLists     asset = "slow lists"
	assetSnapshot  asset = "slow snapshot"
)

var assets = []asset{
	assetLease, assetLock, assetQueue, assetWatch, assetIdleWatch, assetCalls, assetLongCall, assetRecovery,
	assetWrites, assetLists, assetSnapshot,
}

// losses has the evidence for each time that an asset was lost.
type losses map[asset][]string

// A cell is one client on one route. Its methods may be called from any goroutine.
type cell struct {
	client      *matrixClient
	route       route
	name        string
	endpoints   []string
	keys        map[asset]string // the prefixes of the keys that its leases hold
	call        func()           // begins a put and a list, whose result goes to endCall
	longCall    func()           // begins a list with longTimeout, whose result goes to end
	beforeFault func() error     // optional
	log         *os.File

	streak                atomic.Int64 // successful calls since the last failure
	lastEvent             atomic.Int64
	idleBefore, idleAfter atomic.Bool // the idle watch has got that value
	acquired              atomic.Bool

	mutex sync.Mutex
	lost  losses
	open  map[asset]int // calls that have begun and not ended
}

func cellName(client string, way route) string { return client + "-" + string(way) }

func (c *cell) has(a asset) bool { return slices.Contains(c.client.assets, a) }

func (c *cell) logf(format string, arguments ...any) {
	fmt.Fprintf(c.log, "%s %.400s\n", time.Now().Format("15:04:05.000"), fmt.Sprintf(format, arguments...))
}

func (c *cell) lose(a asset, evidence any) {
	c.logf("lost %s: %v", a, evidence)
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.lost[a] = append(c.lost[a], fmt.Sprintf("%.200s", fmt.Sprint(evidence)))
}

func (c *cell) hasLost(a asset) bool { return len(c.losses()[a]) > 0 }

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

func (c *cell) begin(a asset) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.open[a]++
}

func (c *cell) end(a asset, err error) {
	if err != nil {
		c.lose(a, err)
	}
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.open[a]--
}

func (c *cell) hasEnded(a asset) bool {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return c.open[a] == 0
}

func (c *cell) beginCall() {
	if c.has(assetCalls) {
		c.begin(assetCalls)
		go c.call()
	}
}

// beginLongCalls begins one for each endpoint, so that a client that takes them in turn cannot miss the target.
func (c *cell) beginLongCalls() {
	for i := 0; i < len(c.endpoints) && c.has(assetLongCall); i++ {
		c.begin(assetLongCall)
		go c.longCall()
	}
}

func (c *cell) endCall(err error) {
	if err == nil {
		c.streak.Add(1)
	} else {
		c.streak.Store(0)
	}
	c.end(assetCalls, err)
}

func (c *cell) endWait(err error) {
	if err == nil {
		c.acquired.Store(true)
	} else {
		c.lose(assetQueue, err)
	}
}

// onIdleEvent takes a value of the idle key, and ignores any other text.
func (c *cell) onIdleEvent(value string) {
	switch value {
	case idleBefore:
		c.idleBefore.Store(true)
	case idleAfter:
		c.idleAfter.Store(true)
	}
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
	if !c.hasEnded(assetCalls) {
		return false
	}
	if c.streak.Load() >= 3 {
		return true
	}
	c.beginCall()
	return false
}
