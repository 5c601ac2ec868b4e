package main

import (
	"context"
	"time"

	"quorate.dev/tests/partial_failures/cluster"
)

// onLeaderLink applies a fault to both directions between the leader and the follower of client B.
func onLeaderLink(fault func(*run, *cluster.Link)) step {
	return on(leader, func(r *run, from *cluster.Member) error {
		to, err := r.findMember(follower)
		if err == nil {
			fault(r, r.cluster.Link(from, to))
			fault(r, r.cluster.Link(to, from))
		}
		return err
	})
}

func cut(_ *run, link *cluster.Link) { link.Cut.Store(true) }

func flap(r *run, link *cluster.Link) {
	r.greedy.repeat(2*time.Second, func(context.Context) { link.Cut.Store(!link.Cut.Load()) })
}

// The quiet clients write about six times as much.
func throttle(_ *run, link *cluster.Link) { link.BytesPerSecond.Store(100 * kB) }

func cutIncoming(r *run, member *cluster.Member) error {
	for _, from := range r.cluster.Members {
		cut(r, r.cluster.Link(from, member))
	}
	return nil
}
