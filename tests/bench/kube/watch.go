// A watch of one resource on one member, as the watch cache of kube-apiserver has it.

package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// An event that has not arrived this long after the last write counts as missed.
const watchTimeout = 30 * time.Second

type watch struct {
	resource resource
	client   *clientv3.Client
	ctx      context.Context
	cancel   context.CancelFunc
	channel  clientv3.WatchChan
	ended    chan error
	revision atomic.Int64 // of the last event
	received []int64
	lags     []time.Duration // from the time when the write was due; a deletion has none
}

// openWatch watches the changes after the revision.
func openWatch(client *clientv3.Client, r resource, revision int64) (*watch, error) {
	w := &watch{resource: r, client: client, ended: make(chan error, 1)}
	w.revision.Store(revision)
	w.ctx, w.cancel = context.WithCancel(clientv3.WithRequireLeader(context.Background()))
	timeout := time.AfterFunc(watchTimeout, w.cancel)
	defer timeout.Stop()
	w.channel = client.Watch(w.ctx, r.prefix(), clientv3.WithPrefix(), clientv3.WithRev(revision+1), clientv3.WithPrevKV(),
		clientv3.WithProgressNotify(), clientv3.WithCreatedNotify())
	if response := <-w.channel; !response.Created {
		return nil, w.describe(errors.Join(errors.New("not created"), response.Err()))
	}
	return w, nil
}

func (w *watch) describe(err error) error {
	return fmt.Errorf("the watch of %s on %s: %w", w.resource.prefix(), w.client.Endpoints()[0], err)
}

// start receives events. A watch of pods also requests progress once a second, as the cache does for consistent lists.
func (w *watch) start(begin time.Time) {
	go func() { w.ended <- w.receive(begin) }()
	go func() {
		for w.resource == pod && w.client.RequestProgress(w.ctx) == nil {
			time.Sleep(time.Second)
		}
	}()
}

func (w *watch) receive(begin time.Time) error {
	for response := range w.channel {
		if err := response.Err(); err != nil && w.ctx.Err() == nil {
			return err
		}
		now := time.Since(begin)
		for _, e := range response.Events {
			deleted := e.Type == mvccpb.DELETE
			if !e.IsCreate() && (e.PrevKv == nil || !deleted && e.PrevKv.Version != e.Kv.Version-1) {
				return fmt.Errorf("the event of revision %d lacks the previous value", e.Kv.ModRevision)
			}
			if !deleted {
				w.lags = append(w.lags, now-stampOf(e.Kv.Value))
			}
			w.received = append(w.received, e.Kv.ModRevision)
			w.revision.Store(e.Kv.ModRevision)
		}
	}
	return nil
}

// finish waits for the last acknowledged write, and checks what has arrived.
func (w *watch) finish(acknowledged []int64, uncertain int) error {
	last := slices.Max(append([]int64{0}, acknowledged...))
	for deadline := time.Now().Add(watchTimeout); w.revision.Load() < last && len(w.ended) == 0 && time.Now().Before(deadline); {
		time.Sleep(time.Millisecond)
	}
	w.cancel()
	err := <-w.ended
	if err == nil {
		err = checkEvents(acknowledged, uncertain, w.received)
	}
	if err != nil {
		return w.describe(err)
	}
	return nil
}

// checkEvents verifies that the watch received every acknowledged revision once and in order. Each of the uncertain
// writes, which returned an error, may have an event too.
func checkEvents(acknowledged []int64, uncertain int, received []int64) error {
	for i := 1; i < len(received); i++ {
		if received[i] <= received[i-1] {
			return fmt.Errorf("received revision %d after revision %d", received[i], received[i-1])
		}
	}
	for _, revision := range acknowledged {
		if _, found := slices.BinarySearch(received, revision); !found {
			return fmt.Errorf("missed the event of revision %d", revision)
		}
	}
	if unexplained := len(received) - len(acknowledged) - uncertain; unexplained > 0 {
		return fmt.Errorf("received %d events that no write explains", unexplained)
	}
	return nil
}
