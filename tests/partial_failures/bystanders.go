package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"quorate.dev/tests/partial_failures/cluster"
)

// About as much as a page of 500 pods.
const pagePrefix, pageBytes = "/page/", 500 * kB

// listPages reports the longest of 20 small lists. A list counts as blocked if 40 consecutive writes of a quiet client
// overtake it. They take at least 4 s, and longer on a busy machine.
func listPages(from *net.Dialer) memberStep {
	return func(r *run, member *cluster.Member) error {
		client, writes := r.newClient(from, member), &r.quietClients[0].meters[opWrite].successes
		longest := r.addGoal("ms for the slowest list of 500 kB", 0)
		for range 20 {
			begin, writesBefore := time.Now(), writes.Load()
			_, err := client.Get(r.ctx, pagePrefix, clientv3.WithPrefix())
			longest.Store(max(longest.Load(), time.Since(begin).Milliseconds()))
			if err != nil {
				return fmt.Errorf("list 500 kB: %w", err)
			}
			if overtaken := writes.Load() - writesBefore; overtaken >= 40 {
				return fmt.Errorf("a list of 500 kB was blocked while another client made %d writes", overtaken)
			}
			sleep(r.ctx, 100*time.Millisecond)
		}
		return nil
	}
}

// rewriteAndCompact puts 500 kB to one key 300 times, and compacts after every ten.
func rewriteAndCompact(r *run, member *cluster.Member) error {
	client := r.newClient(quietHost, member)
	for puts := r.addGoal("puts", 300); puts.Load() < puts.minimum; {
		response, err := client.Put(r.ctx, writePrefix, string(randomValue(500*kB)))
		if isRefusal(err) || errors.Is(err, rpctypes.ErrNoSpace) || r.ctx.Err() != nil {
			return fmt.Errorf("put beside the slow list: %w", err)
		}
		if err != nil {
			r.retries.add("a put: %v", err)
		} else if puts.Add(1)%10 == 0 {
			if err := r.awaitWatches(response.Header.Revision); err != nil {
				return err
			}
			r.compact(response.Header.Revision)
		}
	}
	return nil
}

// deleteListedKeys deletes one key of listPrefix after the other, and puts it back.
func deleteListedKeys(r *run) error {
	keys, err := r.admin.Get(r.ctx, listPrefix, clientv3.WithPrefix(), clientv3.WithKeysOnly())
	if err != nil {
		return err
	}
	deletes := r.addGoal("deletes", 1)
	r.greedy.repeat(0, func(ctx context.Context) {
		key := string(keys.Kvs[len(keys.Kvs)-1-int(deletes.Load())%len(keys.Kvs)].Key)
		if _, err := r.admin.Delete(ctx, key); err == nil {
			deletes.Add(1)
		}
		_, _ = r.admin.Put(ctx, key, string(randomValue(10*kB))) // the lists allow for a few missing keys
	})
	return nil
}
