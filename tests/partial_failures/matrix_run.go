package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"quorate.dev/tests/partial_failures/cluster"
)

// A matrixRun has all clients on all routes, during one fault of one server.
type matrixRun struct {
	*run
	fault   fault
	clients []*matrixClient
	dir     string // for logs

	target      *cluster.Member
	others      []*cluster.Member
	balancer    string
	cells       []*cell
	starting    chan struct{} // limits how many clients start at once, so that they do not starve the members
	faultBegun  atomic.Bool
	lastEvent   atomic.Int64
	nextPadding atomic.Int64 // spaces that the next event gets

	result *matrixResult // nil unless the run was completed
}

func (m *matrixRun) asScenario() scenario {
	s := scenario{name: m.fault.name, members: 3, relays: m.fault.relays, measure: []step{m.measure}}
	s.disk = cmp.Or(m.fault.disk, cluster.SmallDisk) // tmpfs has no stalls of its own
	if m.fault.restarts {
		s.roundTrip = restartRoundTrip
	}
	page := []step{fillWith(pagePrefix, 10, 100, 10)}
	if m.fault.largeLists {
		page = []step{fill(pagePrefix, pageBytes), fill(listPrefix, 25*MB)}
	}
	s.prepare = append(page, fillWith(crowdPrefix, crowdKeys, crowdValueBytes, 10))
	if m.fault.secure {
		s.prepare = append(s.prepare, enableAuthentication)
	}
	return s
}

func (m *matrixRun) measure(r *run) (err error) {
	m.run = r
	wanted := follower
	if m.fault.hitsLeader {
		wanted = leader
	}
	if m.target, err = r.findMember(wanted); err != nil {
		return err
	}
	m.others = slices.DeleteFunc(slices.Clone(r.cluster.Members), func(o *cluster.Member) bool { return o == m.target })
	r.admin = r.newClient(greedyHost, m.others...)
	r.quiet.repeat(time.Second, m.writeEvent)
	if err := m.startBalancer(); err != nil {
		return err
	}
	if err := m.startCells(); err != nil {
		return err
	}
	before, err := m.prepareFault()
	if err != nil {
		return err
	}
	if err := m.injectFault(); err != nil {
		return err
	}
	return m.judgeCells(before.Revision, before.RaftTerm)
}

func (m *matrixRun) startCells() error {
	m.starting = make(chan struct{}, 6)
	for _, client := range m.clients {
		for _, way := range routes {
			name := cellName(client.name, way)
			log, err := os.Create(filepath.Join(m.dir, name+".log"))
			if err != nil {
				return err
			}
			m.closers = append(m.closers, log)
			m.cells = append(m.cells, &cell{
				client: client, route: way, name: name, endpoints: m.endpointsFor(way), log: log, lost: losses{},
				open: map[asset]int{},
				keys: map[asset]string{assetLease: "/leases/" + name, assetLock: "/locks/" + name},
			})
		}
	}
	return m.forEachCell(m.startCell)
}

func (m *matrixRun) forEachCell(call func(*cell) error) error {
	return forEach(len(m.cells), len(m.cells), func(i int) error {
		if err := call(m.cells[i]); err != nil {
			return fmt.Errorf("%s: %w", m.cells[i].name, err)
		}
		return nil
	})
}

// The suite holds this lock until the fault has ended, and the client waits for it.
func (c *cell) queue() string { return "/queues/" + c.name }

func (c *cell) queueHolder() string { return c.queue() + "/holder" }

func (m *matrixRun) do(request clientv3.Op) error {
	return retry(m.ctx, func(ctx context.Context) error {
		_, err := m.admin.Do(ctx, request)
		return err
	})
}

// startCell returns when the client has all its assets.
func (m *matrixRun) startCell(c *cell) error {
	if err := m.do(clientv3.OpPut(c.queueHolder(), "")); err != nil {
		return err
	}
	m.starting <- struct{}{}
	begin := time.Now()
	err := m.launch(c)
	if <-m.starting; err != nil {
		return err
	}
	if err := m.openOtherEndpoints(c); err != nil {
		return err
	}
	if len(c.endpoints) > 1 { // gRPC's backoff has grown while they were closed
		sleep(m.ctx, min(3*time.Second+time.Since(begin), 8*time.Second))
	}
	for c.has(assetCalls) && !c.pollCalls() {
		if m.wait(250*time.Millisecond) != nil {
			return fmt.Errorf("its calls fail before the fault: %v", c.losses())
		}
	}
	c.forgetFailedCalls()
	return nil
}

func (m *matrixRun) launch(c *cell) error {
	if err := c.client.start(m, c); err != nil {
		return err
	}
	for err := m.checkStarted(c); err != nil; err = m.checkStarted(c) {
		if c.has(assetIdleWatch) && !c.idleBefore.Load() {
			err = errors.Join(err, m.do(clientv3.OpPut(c.idleKey(), idleBefore)))
		}
		if m.wait(500*time.Millisecond) != nil || len(c.losses()) > 0 {
			return fmt.Errorf("did not start: %w; %v", err, c.losses())
		}
	}
	return nil
}

func (m *matrixRun) checkStarted(c *cell) error {
	if c.has(assetWatch) && c.lastEvent.Load() == 0 {
		return errors.New("its watch has no event")
	}
	if c.has(assetIdleWatch) && !c.idleBefore.Load() {
		return errors.New("its idle watch has no event")
	}
	counts := map[string]int64{}
	for a, prefix := range c.keys {
		if c.has(a) {
			counts[prefix] = 1
		}
	}
	if c.has(assetQueue) {
		counts[c.queue()] = 2
	}
	for prefix, count := range counts {
		if keys, err := m.getPrefix(m.admin, prefix); err != nil || keys.Count < count {
			return errors.Join(fmt.Errorf("it has no key in %s", prefix), err)
		}
	}
	return nil
}

// restoreTargetRole undoes an election that the start of the clients may have caused on a busy machine.
func (m *matrixRun) restoreTargetRole() error {
	successor := m.others[0]
	if m.fault.hitsLeader {
		successor = m.target
	}
	return retry(m.ctx, func(ctx context.Context) error {
		current, err := m.findMember(leader)
		if err != nil || (current == m.target) == m.fault.hitsLeader {
			return err
		}
		status, err := m.admin.Status(ctx, successor.ClientURL)
		if err == nil {
			_, err = m.newClient(greedyHost, current).MoveLeader(ctx, status.Header.MemberId)
		}
		return errors.Join(errors.New("the target has the wrong role"), err)
	})
}

// prepareFault returns the revision and the term from before the fault.
func (m *matrixRun) prepareFault() (*pb.ResponseHeader, error) {
	if err := errors.Join(m.startCompactions(), m.restoreTargetRole()); err != nil {
		return nil, err
	}
	before, err := m.getPrefix(m.admin, watchedKey)
	if err != nil {
		return nil, err
	}
	return before.Header, m.forEachCell(func(c *cell) error {
		if c.beforeFault == nil {
			return nil
		}
		return c.beforeFault()
	})
}

// injectFault begins calls at fixed times of the fault, whether or not the earlier ones have ended. The first begins
// after a second. So none races with the fault, and a stall of 6 s stays 2 s below the servers' request timeout.
func (m *matrixRun) injectFault() error {
	for _, c := range m.cells {
		if lost := c.losses(); len(lost) > 0 {
			return fmt.Errorf("%s has losses before the fault: %v", c.name, lost)
		}
		c.logf("the fault begins")
		defer c.logf("the fault has ended")
	}
	pause := 1600 * time.Millisecond
	if m.fault.long {
		pause *= 2
	}
	m.faultBegun.Store(true)
	m.greedy.Go(func() { // a stall begins with the next write
		sleep(m.greedy.ctx, 50*time.Millisecond)
		_, _ = m.admin.Put(m.greedy.ctx, "/fault", "")
	})
	m.greedy.Go(func() {
		for sleep(m.greedy.ctx, time.Second); m.greedy.ctx.Err() == nil; sleep(m.greedy.ctx, pause) {
			for _, c := range m.cells {
				c.beginCall()
			}
		}
	})
	if !m.fault.restarts {
		m.greedy.Go(func() { // between the first two calls
			sleep(m.greedy.ctx, 1800*time.Millisecond)
			m.beginLongCalls()
		})
	}
	defer m.greedy.stop()
	defer m.cluster.Heal()
	return m.fault.inject(m)
}

func (m *matrixRun) beginLongCalls() {
	for _, c := range m.cells {
		c.beginLongCalls()
	}
}
