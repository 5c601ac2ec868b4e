package main

import (
	"context"
	"fmt"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"

	"quorate.dev/tests/partial_failures/cluster"
)

// A fanOut sends one event to many watchers that read promptly. Each must get it on its first stream.
type fanOut struct {
	connections int
	streams     int // on each connection
	valueBytes  int
	windowBytes int32
}

func (f fanOut) run(r *run, member *cluster.Member) error {
	var conns []*greedyConn
	for range f.connections {
		conns = append(conns, r.newGreedyConn(member,
			grpc.WithStaticStreamWindowSize(f.windowBytes), grpc.WithStaticConnWindowSize(f.windowBytes)))
	}
	count := f.connections * f.streams
	events := r.addGoal("events", count)
	err := forEach(count, 20, func(i int) error {
		return r.retryGreedy("a watch", func(ctx context.Context) error {
			stream, err := openWatch(ctx, conns[i%len(conns)], fromNow)
			if err == nil {
				r.greedy.Go(func() { f.receive(r, stream, events) })
			}
			return err
		})
	})
	if err != nil {
		return fmt.Errorf("open the watches: %w", err)
	}
	return r.put(r.newGreedyConn(member), 0, f.valueBytes, r.addGoal("puts", 1))
}

func (f fanOut) receive(r *run, stream pb.Watch_WatchClient, events *goal) {
	response, err := stream.Recv()
	if err == nil && len(response.Events) > 0 && len(response.Events[0].Kv.Value) == f.valueBytes {
		events.Add(1)
	}
	for err == nil {
		_, err = stream.Recv()
	}
	if r.greedy.ctx.Err() == nil {
		r.failures.add("a watcher that reads lost its stream: %.70v", err)
	}
}
