package main

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"quorate.dev/tests/partial_failures/cluster"
)

const leaseTTL = 10 * time.Second

// A leaseSet is the leases that one client keeps alive with KeepAlive. Each has a key.
type leaseSet struct {
	owner     string
	client    *clientv3.Client
	count     int
	survivors *goal // optional: counts the leases that were renewed well after their first TTL
}

func (s *leaseSet) prefix() string { return "/leases/" + s.owner + "/" }

func keepManyLeases(count int, through role) step {
	return func(r *run) error {
		member, err := r.findMember(through)
		if err != nil {
			return err
		}
		client := r.newClient(greedyHost, member)
		return r.keepLeases(&leaseSet{"greedy", client, count, r.addGoal("leases kept", count)})
	}
}

// keepSessions starts clients whose only endpoint is this member, and clients of a Service. Each renews three leases at
// different times on one stream. Like etcd's concurrency.Session, it takes the end of a KeepAlive as the lease's loss.
func keepSessions(r *run, member *cluster.Member) error {
	const leasesPerClient = 3
	clients := []*clientv3.Client{r.newClient(quietHost, member), r.newServiceClient(member), r.newServiceClient(member)}
	survivors := r.addGoal("sessions kept", leasesPerClient*len(clients))
	for range leasesPerClient {
		for i, client := range clients {
			lease, err := client.Grant(r.ctx, int64(leaseTTL.Seconds()))
			if err != nil {
				return fmt.Errorf("grant a session's lease: %w", err)
			}
			r.greedy.Go(func() {
				renewals, _ := client.KeepAlive(r.greedy.ctx, lease.ID) // after an error, the channel is closed
				outlasted := sync.OnceFunc(func() { survivors.Add(1) })
				for granted := time.Now(); <-renewals != nil; {
					if time.Since(granted) > leaseTTL+leaseTTL/2 {
						outlasted()
					}
				}
				if r.greedy.ctx.Err() == nil {
					r.failures.add("client %d lost a session", i)
				}
			})
		}
		sleep(r.ctx, leaseTTL/3/leasesPerClient)
	}
	return nil
}

// keepLeases grants the leases, and renews them until they are verified.
func (r *run) keepLeases(s *leaseSet) error {
	r.leases = append(r.leases, s)
	return forEach(s.count, 100, func(i int) error {
		err := retry(r.ctx, func(ctx context.Context) error {
			lease, err := s.client.Grant(ctx, int64(leaseTTL.Seconds()))
			if err != nil {
				return err
			}
			if _, err := s.client.Put(ctx, fmt.Sprint(s.prefix(), i), "", clientv3.WithLease(lease.ID)); err != nil {
				return err
			}
			r.quiet.Go(func() { s.keepAlive(r, lease.ID) })
			return nil
		})
		if err != nil {
			return fmt.Errorf("grant a lease to client %s: %w", s.owner, err)
		}
		return nil
	})
}

func (s *leaseSet) keepAlive(r *run, id clientv3.LeaseID) {
	ctx, granted, survivors := r.quiet.ctx, time.Now(), s.survivors
	for ctx.Err() == nil {
		renewals, _ := s.client.KeepAlive(ctx, id) // after an error, the channel is closed
		for range renewals {
			if survivors != nil && time.Since(granted) > leaseTTL+leaseTTL/4 {
				survivors.Add(1)
				survivors = nil
			}
		}
		// The client gives up by its own clock, but only the server knows whether the lease has expired.
		lease, err := s.client.TimeToLive(ctx, id)
		if errors.Is(err, rpctypes.ErrLeaseNotFound) || (err == nil && lease.TTL < 0) {
			r.failures.add("a lease of client %s expired", s.owner)
			return
		}
		sleep(ctx, 100*time.Millisecond)
	}
}

func verifyLeases(r *run) error {
	for _, s := range r.leases {
		keys, err := r.getPrefix(r.admin, s.prefix())
		if err != nil {
			return fmt.Errorf("read the keys of the leases: %w", err)
		}
		if lost := s.count - len(keys.Kvs); lost != 0 {
			r.failures.add("client %s lost the keys of %d of %d leases", s.owner, lost, s.count)
		}
	}
	return nil
}
