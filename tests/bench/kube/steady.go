// The steady mix: the requests and watches of kube-apiserver, in an open loop.

package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/kubernetes"
)

const (
	eventsPerLease  = 1000
	eventTTLSeconds = 3660
)

type sample struct{ due, latency time.Duration }

type mix struct {
	objects       *objects
	watches       []*watch
	begin         time.Time
	firstRevision int64
	lease         atomic.Int64 // for new events
	calls         sync.WaitGroup

	mutex                           sync.Mutex // for the following fields
	acknowledged                    [3][]int64 // revisions, by resource
	uncertain                       [3]int
	samples                         [kinds][]sample
	compactionBegan, compactionTook time.Duration
	errors, conflicts               int
}

func runSteady(o *options, client *kubernetes.Client) (results, error) {
	m := &mix{objects: newObjects(o, client)}
	if err := m.objects.load(); err != nil {
		return nil, err
	}
	var err error
	if m.firstRevision, err = m.grantLease(); err != nil {
		return nil, err
	}
	for _, endpoint := range o.endpoints {
		own, err := connect(o, endpoint)
		if err != nil {
			return nil, err
		}
		for _, r := range []resource{pod, nodeLease} {
			w, err := openWatch(own.Client, r, m.firstRevision)
			if err != nil {
				return nil, err
			}
			m.watches = append(m.watches, w)
		}
	}
	m.run(o)
	return m.finish()
}

// run sends the requests until the time is over or SIGINT arrives, and waits for their responses.
func (m *mix) run(o *options) {
	interrupted, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	fmt.Fprintln(os.Stderr, "the watches are open and the mix starts")
	m.begin = time.Now()
	for _, w := range m.watches {
		w.start(m.begin)
	}
	requests, compacted := newSchedule(o), false
	for r := requests.next(); r.due.Seconds() < o.seconds && interrupted.Err() == nil; r = requests.next() {
		time.Sleep(r.due - time.Since(m.begin))
		if !compacted && r.due.Seconds() >= o.compactAt {
			compacted = true
			m.calls.Go(m.compact)
		}
		if r.kind == write && r.resource == event {
			if r.number%eventsPerLease == eventsPerLease-1 {
				m.calls.Go(func() { _, err := m.grantLease(); m.update(err, func() {}) })
			}
			r.number += int(m.firstRevision) // each event of an earlier run has increased the revision, so this is new
		}
		m.calls.Go(func() { m.send(r) })
	}
	stop()
	m.calls.Wait()
}

// update counts the error of a call, and makes the change with the mutex held.
func (m *mix) update(err error, change func()) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	if err != nil {
		if m.errors++; m.errors == 1 {
			fmt.Fprintln(os.Stderr, "first error:", err)
		}
	}
	change()
}

func (m *mix) grantLease() (revision int64, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	granted, err := m.objects.client.Grant(ctx, eventTTLSeconds)
	if err != nil {
		return 0, fmt.Errorf("grant a lease: %w", err)
	}
	m.lease.Store(int64(granted.ID))
	return granted.Revision, nil
}

// compact goes as far as no watch can be canceled. The response comes when the work is done.
func (m *mix) compact() {
	began, revision := time.Since(m.begin), m.watches[0].revision.Load()
	for _, w := range m.watches {
		revision = min(revision, w.revision.Load())
	}
	_, err := m.objects.client.Compact(context.Background(), revision, clientv3.WithCompactPhysical())
	m.update(err, func() { m.compactionBegan, m.compactionTook = began, time.Since(m.begin)-began })
}

// send records a request that has failed too, or a stall that ends in timeouts would be invisible.
func (m *mix) send(r request) {
	var revision int64
	var conflicts int
	var err error
	switch {
	case r.kind != write:
		err = m.read(r)
	case r.resource == event:
		revision, conflicts, err = m.objects.write(r, clientv3.LeaseID(m.lease.Load()))
	default:
		revision, conflicts, err = m.objects.write(r, clientv3.NoLease)
	}
	latency := time.Since(m.begin) - r.due
	m.update(err, func() {
		m.samples[r.kind] = append(m.samples[r.kind], sample{r.due, latency})
		m.conflicts += conflicts
		if revision != 0 {
			m.acknowledged[r.resource] = append(m.acknowledged[r.resource], revision)
		} else if r.kind == write && err != nil {
			m.uncertain[r.resource]++
		}
	})
}

func (m *mix) read(r request) (err error) {
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	o := m.objects
	switch r.kind {
	case get:
		_, err = o.client.Kubernetes.Get(ctx, o.key(r.resource, r.number), kubernetes.GetOptions{})
	case list:
		_, err = o.client.Kubernetes.List(ctx, o.namespacePrefix(r.resource, r.number), kubernetes.ListOptions{Limit: o.page})
	default:
		_, err = o.client.KV.Get(ctx, r.resource.prefix(), clientv3.WithPrefix(), clientv3.WithKeysOnly())
	}
	return err
}

func (m *mix) finish() (results, error) {
	var lags []time.Duration
	for _, w := range m.watches {
		if err := w.finish(m.acknowledged[w.resource], m.uncertain[w.resource]); err != nil {
			return nil, err
		}
		lags = append(lags, w.lags...)
	}
	out := results{"errors": m.errors, "conflicts": m.conflicts, "compactionSeconds": m.compactionTook.Seconds()}
	out.addLatencies("watch", lags)
	for k, name := range []string{"write", "get", "list"} {
		out.addLatencies(name, latencies(m.samples[k], func(sample) bool { return true }))
	}
	// One member has answered the compaction, but the others may work for another second.
	out.addLatencies("compactionWrite", latencies(m.samples[write], func(s sample) bool {
		return m.compactionTook > 0 && s.due+s.latency >= m.compactionBegan && s.due < m.compactionBegan+m.compactionTook+time.Second
	}))
	if err := m.objects.save(); err != nil {
		return nil, err
	}
	return out, m.objects.deleteShortLived()
}

func latencies(samples []sample, include func(sample) bool) (selected []time.Duration) {
	for _, s := range samples {
		if include(s) {
			selected = append(selected, s.latency)
		}
	}
	return selected
}

func (r results) addLatencies(name string, latencies []time.Duration) {
	r[name+"Count"] = len(latencies)
	slices.Sort(latencies)
	for suffix, percent := range map[string]int{"P50Us": 50, "P99Us": 99, "MaxUs": 100} {
		r[name+suffix] = 0
		if len(latencies) > 0 {
			r[name+suffix] = latencies[min(len(latencies)*percent/100, len(latencies)-1)].Microseconds()
		}
	}
}
