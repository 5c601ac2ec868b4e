package main

import (
	"fmt"
	"sync"
	"sync/atomic"
	"time"
)

// An operation is a kind of success of a quiet client.
type operation int

const (
	opWrite operation = iota
	opLargeWrite
	opRead
	opEvent
	operationCount
)

var operationNames = [operationCount]string{"write", "large write", "read", "watch event"}

// What each quiet client must achieve under the full load.
var requiredSuccesses = [operationCount]int64{opWrite: 3, opLargeWrite: 1, opRead: 3, opEvent: 3}

// A meter counts the successes of one operation, and measures the longest wait for one.
type meter struct {
	successes atomic.Int64

	mutex        sync.Mutex
	waitingSince time.Time
	longestGap   time.Duration
}

// The pause that the client makes next does not count as a gap.
func (m *meter) recordSuccess(pause time.Duration) {
	m.successes.Add(1)
	m.mutex.Lock()
	defer m.mutex.Unlock()
	m.longestGap = max(m.longestGap, time.Since(m.waitingSince))
	m.waitingSince = time.Now().Add(pause)
}

// takeGap returns the longest gap since the previous call, including one that is still open.
func (m *meter) takeGap() time.Duration {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	open := time.Since(m.waitingSince)
	gap := max(m.longestGap, open)
	m.longestGap = 0
	if open > 0 {
		m.waitingSince = time.Now()
	}
	return gap
}

func (r *run) takeGaps() (gaps [operationCount]time.Duration) {
	for _, q := range r.quietClients {
		for kind := range operationCount {
			gaps[kind] = max(gaps[kind], q.meters[kind].takeGap())
		}
	}
	return gaps
}

func (r *run) resetQuietProgress() {
	for _, q := range r.quietClients {
		for kind := range operationCount {
			q.meters[kind].successes.Store(0)
		}
	}
}

func (r *run) checkQuietProgress() error {
	for _, q := range r.quietClients {
		for kind, required := range requiredSuccesses {
			if operation(kind) == opEvent && r.scenario.holdsWatch {
				continue
			}
			if got := q.meters[kind].successes.Load(); got < required {
				return fmt.Errorf("client %s got only %d of %d %ss under load", q.name, got, required, operationNames[kind])
			}
		}
	}
	return nil
}
