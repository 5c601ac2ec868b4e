package main

import (
	"context"
	"fmt"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"

	"quorate.dev/tests/partial_failures/cluster"
)

const fromNow, fromFirstRevision = 0, 1

// stuckWatchers opens watch streams on each member, and reads only the confirmations. The server may cancel them later.
func stuckWatchers(startRevision int64) step {
	const connectionsPerMember, streamsPerConnection = 10, 20
	return func(r *run) error {
		streams := r.addGoal("watch streams", len(r.cluster.Members)*connectionsPerMember*streamsPerConnection)
		for _, member := range r.cluster.Members {
			for range connectionsPerMember {
				conn := r.newGreedyConn(member, grpc.WithStaticStreamWindowSize(stuckWindowBytes))
				open := func(ctx context.Context) error {
					_, err := openWatch(ctx, conn, startRevision)
					return err
				}
				for range streamsPerConnection {
					r.greedy.Go(func() {
						if r.retryGreedy("a watch", open) == nil {
							streams.Add(1)
						}
					})
				}
			}
		}
		return r.await(r.checkGoals) // so that every watcher gets the writes of the next step
	}
}

func openWatch(ctx context.Context, conn *greedyConn, startRevision int64) (pb.Watch_WatchClient, error) {
	stream, err := pb.NewWatchClient(conn.ClientConn).Watch(ctx)
	if err != nil {
		return nil, err
	}
	create := &pb.WatchCreateRequest{
		Key:           []byte(writePrefix),
		RangeEnd:      []byte(clientv3.GetPrefixRangeEnd(writePrefix)),
		StartRevision: startRevision,
	}
	// If this fails, Recv reports the reason.
	_ = stream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: create}})
	response, err := stream.Recv()
	if err == nil && (!response.Created || response.Canceled) {
		return nil, fmt.Errorf("the watch was not created: %s", response.CancelReason)
	}
	return stream, err
}

// compactBeforeWatcherReads puts 30 values of 500 kB and compacts them. Only then does their watcher begin to read.
func compactBeforeWatcherReads(r *run, member *cluster.Member) error {
	const puts = 30
	conn := r.newGreedyConn(member, grpc.WithStaticStreamWindowSize(stuckWindowBytes))
	stream, err := openWatch(r.ctx, conn, fromNow)
	if err != nil {
		return err
	}
	var revision int64
	for range puts {
		response, err := r.admin.Put(r.ctx, writePrefix, string(randomValue(500*kB)))
		if err != nil {
			return err
		}
		revision = response.Header.Revision
	}
	if err := r.awaitWatches(revision); err != nil {
		return err
	}
	r.compact(revision)
	for events := r.addGoal("events", puts); events.Load() < puts; {
		response, err := stream.Recv()
		if err != nil {
			return fmt.Errorf("a client that reads lost its watch: %w", err)
		}
		if response.Canceled {
			return fmt.Errorf("the watch was canceled after %d of %d events", events.Load(), puts)
		}
		events.Add(int64(len(response.Events)))
	}
	return nil
}
