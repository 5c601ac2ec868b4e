package main

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const quietPrefix = "/quiet/"

// A quietClient is a well-behaved client, which the greedy ones must not harm.
type quietClient struct {
	name            string
	client          *clientv3.Client
	meters          [operationCount]meter
	watchedRevision atomic.Int64 // of the last event
}

// startQuietClients starts A on the leader, B on a follower, and C with all endpoints.
func startQuietClients(r *run) error {
	var clients []*clientv3.Client
	for _, role := range []role{leader, follower} {
		member, err := r.findMember(role)
		if err != nil {
			return err
		}
		clients = append(clients, r.newServiceClient(member))
	}
	clients = append(clients, r.newClient(quietHost, r.cluster.Members...))
	empty, err := r.getPrefix(r.admin, quietPrefix)
	if err != nil {
		return fmt.Errorf("read the revision: %w", err)
	}
	for i, client := range clients {
		q := &quietClient{name: string(rune('A' + i)), client: client}
		q.watchedRevision.Store(empty.Header.Revision)
		r.quietClients = append(r.quietClients, q)
		if err := q.start(r); err != nil {
			return err
		}
	}
	return nil
}

func (q *quietClient) start(r *run) error {
	key := quietPrefix + q.name
	q.repeat(r, opWrite, 100*time.Millisecond, clientv3.OpPut(key, string(randomValue(100))))
	q.repeat(r, opLargeWrite, time.Second, clientv3.OpPut(key+"-large", string(randomValue(200*kB))))
	q.repeat(r, opRead, 100*time.Millisecond, clientv3.OpGet(key))
	versions := map[string]int64{}
	r.quiet.repeat(100*time.Millisecond, func(ctx context.Context) { q.watch(ctx, r, versions) })
	return r.keepLeases(&leaseSet{owner: q.name, client: q.client, count: 3})
}

// The timeout doubles after each failure, so that a request can succeed on a slow machine.
func (q *quietClient) repeat(r *run, kind operation, pause time.Duration, request clientv3.Op) {
	const firstTimeout, lastTimeout = 2 * time.Second, 16 * time.Second
	timeout := firstTimeout
	r.quiet.repeat(pause, func(ctx context.Context) {
		ctx, cancel := context.WithTimeout(ctx, timeout)
		defer cancel()
		if _, err := q.client.Do(ctx, request); err != nil {
			timeout = min(2*timeout, lastTimeout)
			if r.quiet.ctx.Err() == nil {
				r.retries.add("a %s of client %s: %v", operationNames[kind], q.name, err)
			}
			return
		}
		timeout = firstTimeout
		q.meters[kind].recordSuccess(pause)
	})
}

// watch follows the keys of all quiet clients until the watch ends. The versions of each key must be consecutive.
func (q *quietClient) watch(ctx context.Context, r *run, versions map[string]int64) {
	ctx, cancel := context.WithCancel(clientv3.WithRequireLeader(ctx))
	defer cancel()
	from := clientv3.WithRev(q.watchedRevision.Load() + 1)
	for response := range q.client.Watch(ctx, quietPrefix, clientv3.WithPrefix(), from) {
		if response.CompactRevision != 0 { // compactRegularly keeps what a quiet client has not seen
			r.failures.add("the watch of client %s was cancelled as compacted", q.name)
		} else if err := response.Err(); err != nil && ctx.Err() == nil {
			r.retries.add("the watch of client %s: %v", q.name, err)
		}
		for _, event := range response.Events {
			key, version := string(event.Kv.Key), event.Kv.Version
			if version != versions[key]+1 {
				r.failures.add("the watch of client %s got version %d of %s after %d", q.name, version, key, versions[key])
			}
			versions[key] = version
			q.watchedRevision.Store(event.Kv.ModRevision)
			q.meters[opEvent].recordSuccess(0)
		}
	}
}

// verifyWatches writes each key once more, so that a watch that missed the key's last event sees a gap.
func verifyWatches(r *run) error {
	keys, err := r.getPrefix(r.admin, quietPrefix)
	if err != nil {
		return fmt.Errorf("read after the load: %w", err)
	}
	var revision int64
	for _, kv := range keys.Kvs {
		err := retry(r.ctx, func(ctx context.Context) error {
			response, err := r.admin.Put(ctx, string(kv.Key), "")
			if err == nil {
				revision = response.Header.Revision
			}
			return err
		})
		if err != nil {
			return fmt.Errorf("write after the load: %w", err)
		}
	}
	return r.awaitWatches(revision)
}

func (r *run) awaitWatches(revision int64) error {
	return r.await(func() error {
		if watched := r.watchedRevision(); watched < revision {
			return fmt.Errorf("a quiet client's watch reached only revision %d of %d", watched, revision)
		}
		return nil
	})
}

// watchedRevision is the revision that all quiet clients' watches have reached.
func (r *run) watchedRevision() int64 {
	revision := r.quietClients[0].watchedRevision.Load()
	for _, q := range r.quietClients {
		revision = min(revision, q.watchedRevision.Load())
	}
	return revision
}
