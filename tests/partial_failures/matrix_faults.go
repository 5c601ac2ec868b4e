package main

import (
	"context"
	"fmt"
	"slices"
	"time"

	"quorate.dev/tests/partial_failures/cluster"
)

// A fault is either much shorter than these limits, or clearly longer. So no outcome hinges on a second.
const (
	matrixTTL   = 20 * time.Second // clients renew after a third of it
	callTimeout = 15 * time.Second
	longTimeout = 2 * time.Minute
)

// A fault is one run of the client matrix. It hits the target, the member that all clients use.
type fault struct {
	name        string
	description string
	inject      func(*matrixRun) error // returns when the fault should end
	disk        cluster.DiskKind
	relays      bool
	hitsAll     bool
	hitsLeader  bool // the target is the leader, and otherwise a follower
	secure      bool
	largeLists  bool // the store has 25 MB, and the clients list 500 kB
	long        bool // the clients call half as often
	restarts    bool // no write of go-writer may fail, and inject begins the long calls
	onlyGo      bool // only the clients with etcd's Go library run
}

var faults = []fault{
	{name: "none", description: "no fault", inject: func(m *matrixRun) error { return m.wait(5 * time.Second) }},
	stall(3 * time.Second),
	stall(6 * time.Second),
	stall(30 * time.Second),
	{
		name:        "stall-compacted",
		description: "the member's syncs hang for 10 s, and the others compact at their current revision every second",
		inject:      stallBesideCompactions, disk: cluster.DelayedDisk,
	},
	{
		name:        "leader-stall",
		description: "the member is the leader, and its syncs hang for 30 s",
		inject:      stall(30 * time.Second).inject, disk: cluster.DelayedDisk, hitsLeader: true, long: true,
	},
	cutOne,
	{name: "cut-all", description: "all peer links are cut for 25 s", inject: cutAll, relays: true, long: true, hitsAll: true},
	restartFollower,
	restartLeader,
	{
		name:        "slow-reader",
		description: "another client reads a JSON list of 25 MB at 500 kB/s, for 25 s",
		inject:      readSlowly, largeLists: true, long: true,
	},
	{
		name:        "paused-client",
		description: "another client at the same address starts 20 lists of 25 MB, and is paused for 25 s",
		inject:      pauseClient, largeLists: true, long: true,
	},
	{name: "large-event", description: "all clients and 2,000 other watchers get an event of 100 kB", inject: sendLargeEvent},
	secured(stall(6 * time.Second)),
	secured(cutOne),
	withOnlyGo(secured(restartFollower)),
	secured(restartLeader),
}

var (
	restartFollower = fault{
		name: "restart", description: "the member gets SIGTERM, and starts 2 s after its exit", inject: restartTarget, restarts: true,
	}
	restartLeader = withOnlyGo(fault{
		name: "leader-restart", description: "the member is the leader, gets SIGTERM, and starts 2 s after its exit",
		inject: restartTarget, restarts: true, hitsLeader: true,
	})
)

func withOnlyGo(f fault) fault {
	f.onlyGo = true
	return f
}

func (f fault) stallsOrCuts() bool { return f.disk == cluster.DelayedDisk || f.relays }

// A member that refused every attempt would use up the Go client's 100 retries in about 35 s.
var cutOne = fault{
	name: "cut-one", description: "the member is cut off from its peers for 45 s", inject: cutTarget, relays: true, long: true,
}

func (f fault) selectClients(clients []*matrixClient) []*matrixClient {
	return slices.DeleteFunc(slices.Clone(clients), func(c *matrixClient) bool {
		inProcess := c.install == nil
		return (c.runsIn != nil && !c.runsIn(f)) || (f.onlyGo && !inProcess)
	})
}

func stall(length time.Duration) fault {
	return fault{
		name:        fmt.Sprint("stall-", length),
		description: fmt.Sprintf("the member's syncs hang for %.0f s", length.Seconds()),
		disk:        cluster.DelayedDisk,
		long:        length > callTimeout,
		inject: func(m *matrixRun) error {
			m.target.Disk.DelaySyncs(cluster.Forever)
			return m.wait(length)
		},
	}
}

// No watch of the target could be resumed elsewhere.
func stallBesideCompactions(m *matrixRun) error {
	m.greedy.repeat(time.Second, func(ctx context.Context) {
		if current, err := m.admin.Get(ctx, watchedKey); err == nil {
			_ = m.compact(ctx, current.Header.Revision) // the next attempt follows in a second
		}
	})
	return stall(10 * time.Second).inject(m)
}

func (m *matrixRun) wait(length time.Duration) error {
	sleep(m.ctx, length)
	return m.ctx.Err()
}

func (m *matrixRun) isolate(member *cluster.Member) {
	for _, peer := range m.cluster.Members {
		cut(m.run, m.cluster.Link(member, peer))
		cut(m.run, m.cluster.Link(peer, member))
	}
}

func cutTarget(m *matrixRun) error {
	m.isolate(m.target)
	return m.wait(45 * time.Second)
}

// No lease expires without a leader, but clients give up by their own clocks: Go after one TTL, and Node.js after two.
func cutAll(m *matrixRun) error {
	for _, member := range m.cluster.Members {
		m.isolate(member)
	}
	return m.wait(25 * time.Second)
}

// Clients in other processes need a moment to send their long calls. The target is frozen meanwhile, so that it gets
// them together with the signal. The downtime is longer than the pause between calls, so one call finds no server.
func restartTarget(m *matrixRun) error {
	if m.fault.onlyGo {
		m.beginLongCalls()
	} else {
		if err := m.target.Freeze(); err != nil {
			return err
		}
		m.beginLongCalls()
		sleep(m.ctx, 800*time.Millisecond)
	}
	return m.target.Restart(m.ctx, func() { sleep(m.ctx, 2*time.Second) })
}

func readSlowly(m *matrixRun) error {
	wait := func(*run, *cluster.Member) error { return m.wait(25 * time.Second) }
	return besideSlowReader(openJSONList, 25*MB, wait)(m.run, m.target)
}

func pauseClient(m *matrixRun) error {
	if err := pauseDuringLists(quietHost)(m.run, m.target); err != nil {
		return err
	}
	return m.wait(25 * time.Second)
}

func sendLargeEvent(m *matrixRun) error {
	if err := manyStreams.run(m.run, m.target); err != nil {
		return err
	}
	m.nextPadding.Store(100 * kB)
	if err := m.await(m.checkGoals); err != nil {
		return err
	}
	return m.wait(3 * time.Second)
}
