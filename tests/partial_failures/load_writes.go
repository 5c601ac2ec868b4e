package main

import (
	"bytes"
	"context"
	cryptorand "crypto/rand"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/mem"
	"google.golang.org/protobuf/proto"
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
func fill(prefix string, totalBytes int) step { return fillWith(prefix, totalBytes/(10*kB), 10*kB, 10) }

func fillWith(prefix string, keys, valueBytes, putsPerTxn int) step {
	return func(r *run) error {
		return forEach(keys/putsPerTxn, 16, func(txn int) error {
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
	separate   bool          // each has its own connection instead
}

func (w writers) start(r *run) error {
	puts := r.addGoal("puts", w.minimum)
	for first, member := range r.cluster.Members {
		conn := r.newGreedyConn(member)
		for i := first; i < w.count; i += len(r.cluster.Members) {
			conn := conn
			if w.separate {
				conn = r.newGreedyConn(member)
			}
			r.greedy.repeat(w.pause, func(context.Context) { _ = r.put(conn, i, w.valueBytes, puts) })
		}
	}
	return nil
}

// jsonWriters each put 1 MB through the JSON API, on a connection of their own.
func jsonWriters(count int) step {
	return func(r *run) error {
		puts := r.addGoal("puts", count/2)
		body, err := json.Marshal(map[string][]byte{"key": []byte(writePrefix), "value": randomValue(MB)})
		for i := range count {
			client, url := r.newHTTPClient(crowdedHost), r.cluster.Members[i%len(r.cluster.Members)].ClientURL+"/v3/kv/put"
			put := func(ctx context.Context) error {
				request, err := http.NewRequestWithContext(ctx, http.MethodPost, url, bytes.NewReader(body))
				if err == nil {
					_, err = readResponse(client.Do(request))
				}
				return err
			}
			r.greedy.repeat(0, func(context.Context) {
				if r.retryGreedy("a put", put) == nil {
					puts.Add(1)
				}
			})
		}
		return err
	}
}

// setQuota limits each first path segment. To etcd this is an ordinary key.
func setQuota(r *run) error {
	_, err := r.admin.Put(r.ctx, "quorate.quotas", fmt.Sprintf(`{"default":%d}`, 20*MB))
	sleep(r.ctx, 2*time.Second) // members look for the key once a second
	return err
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

// putCodec sends a put without copying its value. The garbage of a flood would stall the quiet clients of this process.
type putCodec struct{}

func (putCodec) Name() string                         { return "proto" }
func (putCodec) Unmarshal(mem.BufferSlice, any) error { return nil }

func (putCodec) Marshal(message any) (mem.BufferSlice, error) {
	const valueTag = 2<<3 | 2
	put := message.(*pb.PutRequest)
	head, err := proto.Marshal(&pb.PutRequest{Key: put.Key})
	head = binary.AppendUvarint(append(head, valueTag), uint64(len(put.Value)))
	return mem.BufferSlice{mem.SliceBuffer(head), mem.SliceBuffer(put.Value)}, err
}

func putOnce(ctx context.Context, conn *greedyConn, key, valueBytes int) error {
	request := &pb.PutRequest{Key: fmt.Append(nil, writePrefix, key%writeKeys), Value: randomValue(valueBytes)}
	_, err := pb.NewKVClient(conn.ClientConn).Put(ctx, request, grpc.ForceCodecV2(putCodec{}))
	return err
}

// put fails only when the load ends.
func (r *run) put(conn *greedyConn, key, valueBytes int, puts *goal) error {
	return r.retryGreedy("a put", func(ctx context.Context) error {
		err := putOnce(ctx, conn, key, valueBytes)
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
