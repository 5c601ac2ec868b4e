package main

import (
	"errors"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// An asset without a sign of life is lost after this many events. They take at least 25 s, and longer on a busy machine.
const patienceEvents = 25

type matrixResult struct {
	Cells    map[string]losses
	Election bool // the term changed, although the fault left the leader alone
}

// judgeCells takes the revision and the term from before the fault.
func (m *matrixRun) judgeCells(revision int64, term uint64) error {
	if _, err := m.getPrefix(m.newClient(greedyHost, m.target), watchedKey); err != nil {
		return errors.Join(errors.New("the target does not serve after the fault"), err)
	}
	if err := m.forEachCell(func(c *cell) error { return m.judgeCell(c, revision) }); err != nil {
		return err
	}
	after, err := m.getPrefix(m.admin, watchedKey)
	if err != nil {
		return err
	}
	m.result = &matrixResult{Cells: map[string]losses{}, Election: after.Header.RaftTerm != term && !m.fault.hitsAll && !m.fault.hitsLeader}
	for _, c := range m.cells {
		m.result.Cells[c.name] = c.losses()
	}
	return nil
}

// judgeCell waits until each asset is lost, or has been seen to work after the fault.
func (m *matrixRun) judgeCell(c *cell, revision int64) error {
	sleep(m.ctx, c.client.releaseDelay)
	if err := errors.Join(m.do(clientv3.OpDelete(c.queueHolder())), m.do(clientv3.OpPut(c.idleKey(), idleAfter))); err != nil {
		return err
	}
	c.streak.Store(0)
	firstEvent := m.lastEvent.Load()
	undecided := map[asset]func() bool{
		assetLease:     m.newRenewalCheck(c, assetLease, revision),
		assetLock:      m.newRenewalCheck(c, assetLock, revision),
		assetQueue:     c.acquired.Load,
		assetWatch:     func() bool { return c.lastEvent.Load() > firstEvent+1 },
		assetIdleWatch: c.idleAfter.Load,
		assetRecovery:  c.pollCalls,
	}
	for _, a := range []asset{assetLongCall, assetWrites, assetLists, assetSnapshot} {
		undecided[a] = func() bool { return c.hasEnded(a) }
	}
	for len(undecided) > 0 {
		if err := m.wait(time.Second); err != nil {
			return err
		}
		for a, works := range undecided {
			if c.hasLost(a) || !c.has(a) || works() {
				delete(undecided, a)
			} else if m.lastEvent.Load() > firstEvent+patienceEvents {
				c.lose(a, "no sign of life for 25 s after the fault")
			}
		}
	}
	return nil
}

// newRenewalCheck passes when the key from before the fault exists, and the time to live of its lease has gone up.
// A new leader extends all leases, so only readings of one term are compared.
func (m *matrixRun) newRenewalCheck(c *cell, a asset, revision int64) func() bool {
	var last *clientv3.LeaseTimeToLiveResponse
	return func() bool {
		keys, err := m.getPrefix(m.admin, c.keys[a])
		if err != nil {
			return false
		}
		if keys.Count == 0 || keys.Kvs[0].CreateRevision > revision {
			if !c.hasLost(a) { // the client may have reported it meanwhile
				c.lose(a, "its key was deleted")
			}
			return false
		}
		lease, err := m.admin.TimeToLive(m.ctx, clientv3.LeaseID(keys.Kvs[0].Lease))
		if err != nil {
			return false
		}
		renewed := last != nil && lease.RaftTerm == last.RaftTerm && lease.TTL > last.TTL
		last = lease
		return renewed
	}
}
