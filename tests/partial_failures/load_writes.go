package main

import (
	"context"
	cryptorand "crypto/rand"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// The writers overwrite 100 keys, which the stuck watchers watch.
const writePrefix, writeKeys = "/greedy/write/", 100

var randomBytes = sync.OnceValue(func() []byte {
	data := make([]byte, 32*MiB)
	cryptorand.Read(data)
	return data
})

// randomValue returns incompressible bytes, which the caller must not change.
func randomValue(size int) []byte {
	data := randomBytes()
	return data[rand.IntN(len(data)-size):][:size]
}

// fill writes values of 10 kB to new keys.
func fill(prefix string, totalBytes int) step {
	const valueBytes, putsPerTxn = 10 * kB, 10
	return func(r *run) error {
		return forEach(totalBytes/valueBytes/putsPerTxn, 16, func(txn int) error {
			var puts []clientv3.Op
			for i := range putsPerTxn {
				puts = append(puts, clientv3.OpPut(fmt.Sprintf("%s%05d-%d", prefix, txn, i), string(randomValue(valueBytes))))
			}
			return retry(r.ctx, func(ctx context.Context) error {
				if _, err := r.admin.Txn(ctx).Then(puts...).Commit(); err != nil {
					return fmt.Errorf("fill %s: %w", prefix, err)
				}
				return nil
			})
		})
	}
}

// writers each keep one put in flight. They share one connection to each member, like the goroutines of one client.
type writers struct {
	count      int
	valueBytes int
	pause      time.Duration // after each put
	minimum    int           // puts of all writers together
}

func (w writers) start(r *run) error {
	puts := r.addGoal("puts", w.minimum)
	for first, member := range r.cluster.Members {
		conn := r.newGreedyConn(member)
		for i := first; i < w.count; i += len(r.cluster.Members) {
			r.greedy.repeat(w.pause, func(context.Context) { _ = r.put(conn, i, w.valueBytes, puts) })
		}
	}
	return nil
}

// putAndCompact makes exactly that many puts on the first member, and compacts after every 1,000.
func putAndCompact(count, valueBytes int) step {
	return func(r *run) error {
		puts := r.addGoal("puts", count)
		conn := r.newGreedyConn(r.cluster.Members[0])
		return forEach(count, 16, func(i int) error {
			if i%1000 == 999 {
				r.compact(puts.Load()) // each put has added a revision
			}
			return r.put(conn, i, valueBytes, puts)
		})
	}
}

// put fails only when the load ends.
func (r *run) put(conn *greedyConn, key, valueBytes int, puts *goal) error {
	request := &pb.PutRequest{Key: fmt.Append(nil, writePrefix, key%writeKeys), Value: randomValue(valueBytes)}
	return r.retryGreedy("a put", func(ctx context.Context) error {
		_, err := pb.NewKVClient(conn.ClientConn).Put(ctx, request)
		if err == nil {
			puts.Add(1)
		}
		return err
	})
}

// compactRegularly discards the history that all quiet clients have seen.
func compactRegularly(r *run) error {
	compacted := r.watchedRevision()
	r.greedy.repeat(2*time.Second, func(context.Context) {
		if revision := r.watchedRevision(); revision > compacted {
			compacted = revision
			r.compact(revision)
		}
	})
	return nil
}

// If a compaction fails, the next one does its work.
func (r *run) compact(revision int64) {
	if _, err := r.admin.Compact(r.greedy.ctx, revision); err != nil && r.greedy.ctx.Err() == nil {
		r.retries.add("a compaction: %v", err)
	}
}
