package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
)

// grantLongLeases grants the leases with the IDs 1 to count, for a day.
func grantLongLeases(count int) step {
	return func(r *run) error {
		leases := pb.NewLeaseClient(r.admin.ActiveConnection())
		return forEach(count, 500, func(i int) error {
			return retry(r.ctx, func(ctx context.Context) error {
				_, err := leases.LeaseGrant(ctx, &pb.LeaseGrantRequest{ID: int64(i + 1), TTL: 24 * 60 * 60})
				if err != nil && !errors.Is(err, rpctypes.ErrGRPCLeaseExist) {
					return fmt.Errorf("grant a lease: %w", err)
				}
				return nil
			})
		})
	}
}

// renewInBursts renews the leases of grantLongLeases at once, and again a second after the last answer.
func renewInBursts(count int, through role) step {
	return func(r *run) error {
		member, err := r.findMember(through)
		if err != nil {
			return err
		}
		conn := r.newGreedyConn(member)
		renewals := r.addGoal("renewals", count)
		burst := func(ctx context.Context) error {
			ctx, cancel := context.WithCancel(ctx)
			defer cancel()
			_, err := r.renew(ctx, conn, count)
			return err
		}
		r.greedy.repeat(time.Second, func(context.Context) {
			if r.retryGreedy("a burst of renewals", burst) == nil {
				renewals.Add(int64(count))
			}
		})
		return nil
	}
}

// renew renews the leases 1 to count on a new stream, which stays open until the context ends.
func (r *run) renew(ctx context.Context, conn *greedyConn, count int) (pb.Lease_LeaseKeepAliveClient, error) {
	stream, err := pb.NewLeaseClient(conn.ClientConn).LeaseKeepAlive(ctx)
	if err != nil {
		return nil, err
	}
	go func() {
		for i := range count {
			if stream.Send(&pb.LeaseKeepAliveRequest{ID: int64(i + 1)}) != nil {
				return // Recv reports the reason
			}
		}
	}()
	for i := range count {
		response, err := stream.Recv()
		if err != nil {
			return nil, err
		}
		if response.ID != int64(i+1) {
			r.failures.add("a renewal was answered out of order")
		} else if response.TTL <= 0 {
			r.failures.add("a renewal did not find its lease")
		}
	}
	return stream, nil
}

// cancelKeepAlives cancels answered calls, as KeepAliveOnce of etcd's client does. The connection must stay open.
func cancelKeepAlives(count int) step {
	return func(r *run) error {
		member, err := r.findMember(leader)
		if err != nil {
			return err
		}
		conn := r.newGreedyConn(member)
		cancelled := r.addGoal("cancelled calls", count)
		round := func(ctx context.Context) error {
			err := r.renewAndCancel(ctx, conn, count)
			if err == nil { // the server reads this call after the cancellations
				err = r.renewAndCancel(ctx, conn, 1)
			}
			if conn.dials.Load() > 1 {
				r.failures.add("the server closed the connection of the keep-alive calls")
			}
			return err
		}
		r.greedy.repeat(time.Second, func(context.Context) {
			if r.retryGreedy("a keep-alive call", round) == nil {
				cancelled.Add(int64(count))
			}
		})
		return nil
	}
}

// All calls are cancelled together, so that the rate does not depend on how fast the server answers.
func (r *run) renewAndCancel(ctx context.Context, conn *greedyConn, count int) error {
	ctx, cancel := context.WithCancel(ctx)
	streams := make([]pb.Lease_LeaseKeepAliveClient, count)
	err := forEach(count, 200, func(i int) (err error) {
		streams[i], err = r.renew(ctx, conn, 1)
		return err
	})
	cancel()
	if err != nil {
		return err
	}
	for _, stream := range streams {
		_, _ = stream.Recv() // returns when gRPC has reset the stream
	}
	return nil
}
