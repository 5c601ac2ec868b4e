package main

import (
	"context"
	"fmt"
	"math"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// In a restart a write takes at least restartRoundTrip, so each of the three members always has one in flight.
const (
	restartRoundTrip     = 30 * time.Millisecond
	restartWriteInterval = 5 * time.Millisecond
	writeInterval        = 50 * time.Millisecond
)

// Only a client with one address reaches this limit, while its member is down. Hundreds of waiting writes would each log
// in again at the same moment, and overflow the member's queue of logins.
const restartWritesInFlight = 16

// The fault begins only when the target has acknowledged this many writes of each writer.
const writesBeforeFault = 10

// startGoWriter begins writes at a fixed rate until the fault ends, whether or not the earlier ones have ended. So both
// servers get the same writes, and the number of failures does not depend on how quickly a write fails.
func startGoWriter(m *matrixRun, c *cell) error {
	client, err := m.newGoClient(c)
	if err != nil {
		return err
	}
	status, err := m.admin.Status(m.ctx, m.target.ClientURL)
	if err != nil {
		return err
	}
	w := &steadyWriter{cell: c, client: client, targetID: status.Header.MemberId}
	c.beforeFault = func() error {
		m.greedy.Go(func() { w.run(m) })
		return m.await(w.checkTargetIsUsed)
	}
	return nil
}

type steadyWriter struct {
	cell     *cell
	client   *clientv3.Client
	targetID uint64
	inFlight atomic.Int64
	byTarget atomic.Int64 // acknowledged writes
}

func (w *steadyWriter) run(m *matrixRun) {
	interval, limit := writeInterval, int64(math.MaxInt64)
	if m.fault.restarts {
		interval, limit = restartWriteInterval, restartWritesInFlight
	}
	timeout := callTimeout
	if m.fault.restarts && w.cell.route == oneEndpoint {
		timeout = longTimeout // the downtime and gRPC's backoff add up to 15 s on a busy machine
	}
	count := 0
	for due := time.Now(); m.greedy.ctx.Err() == nil; sleep(m.greedy.ctx, time.Until(due)) {
		if due = due.Add(interval); w.inFlight.Load() < limit {
			count++
			w.inFlight.Add(1)
			w.cell.begin(assetWrites)
			go w.write(m.quiet.ctx, timeout)
		}
	}
	w.cell.logf("%d writes have begun", count)
}

func (w *steadyWriter) write(ctx context.Context, timeout time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	response, err := w.client.Put(ctx, "/writes/"+w.cell.name, "value")
	if err == nil && response.Header.MemberId == w.targetID {
		w.byTarget.Add(1)
	}
	w.inFlight.Add(-1)
	w.cell.end(assetWrites, err)
}

func (w *steadyWriter) checkTargetIsUsed() error {
	if count := w.byTarget.Load(); count < writesBeforeFault {
		return fmt.Errorf("the target has acknowledged only %d of its writes", count)
	}
	return nil
}

// allowedFailedWrites returns how many writes may fail on Quorate, if so many have failed on the control.
// The length of an outage varies with elections, which take one to two seconds, and with the client's backoff.
func (f fault) allowedFailedWrites(control int) int {
	switch {
	case f.restarts:
		return 0
	case f.stallsOrCuts():
		return control + control/4 + int(2*time.Second/writeInterval)
	default:
		return control
	}
}
