package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"quorate.dev/tests/partial_failures/cluster"
)

// A run is one execution of a scenario on a new cluster. Its steps run on one goroutine, which alone changes its
// slices and pointers.
type run struct {
	scenario scenario
	ctx      context.Context // ends at the timeout, or when a member exits
	cluster  *cluster.Cluster
	admin    *clientv3.Client // prepares, compacts and verifies
	closers  []io.Closer

	quietClients []*quietClient
	reconnects   atomic.Int64 // of the clients A and B
	leases       []*leaseSet
	quiet        *group // runs until the results are verified
	greedy       *group // runs while the load lasts

	goals    []*goal
	gaps     [operationCount]time.Duration
	elapsed  time.Duration
	failures messages
	retries  messages // errors that do not fail the scenario
}

// A goal counts work of the greedy clients. The load lasts until each goal has reached its minimum.
type goal struct {
	atomic.Int64
	unit    string
	minimum int64
}

func (r *run) addGoal(unit string, minimum int) *goal {
	g := &goal{unit: unit, minimum: int64(minimum)}
	r.goals = append(r.goals, g)
	return g
}

// runScenario returns an error only if the suite itself fails. The server's failures are in the run.
func runScenario(interrupt context.Context, s scenario, options cluster.Options) (r *run, err error) {
	begin := time.Now()
	ctx, cancel := context.WithTimeout(interrupt, *duration+*timeout)
	defer cancel()
	r = &run{scenario: s, ctx: ctx, quiet: newGroup(ctx), greedy: newGroup(ctx)}

	options.Members = cmp.Or(s.members, *members)
	options.MemoryBytes = cmp.Or(s.memoryBytes, options.MemoryBytes, 512*MiB)
	options.RoundTrip = cmp.Or(s.roundTrip, *roundTrip)
	options.FaultyLinks = s.relays
	options.Disk = s.disk
	options.QuotaBytes = cmp.Or(s.quotaBytes, 8<<30)
	options.TLS = options.TLS || *useTLS
	options.Environment = []string{"QUORATE_NETWORK_THREADS=4"} // as on a large node; etcd ignores it
	options.OnExit = func(err error) {
		r.failures.add("%v", err)
		time.AfterFunc(time.Second, cancel) // the other members often follow
	}
	if r.cluster, err = cluster.Start(options); err != nil {
		return nil, err
	}
	measure := s.measure
	if measure == nil {
		measure = []step{startQuietClients, applyLoad, heal, verifyClients}
	}
	err = r.runSteps(slices.Concat([]step{awaitMembers}, s.prepare, measure))
	if err != nil && !errors.Is(ctx.Err(), context.Canceled) {
		r.failures.add("%v", err)
	}
	r.quiet.stop()
	for _, closer := range r.closers {
		closer.Close()
	}
	r.elapsed = time.Since(begin)
	return r, r.cluster.Close()
}

func (r *run) runSteps(steps []step) error {
	for _, step := range steps {
		if err := step(r); err != nil {
			return err
		}
	}
	return nil
}

// applyLoad keeps the load up until the greedy clients have reached their goals, and the quiet clients have then made
// progress. So a slow machine makes a scenario longer, and does not make it fail.
func applyLoad(r *run) error {
	defer r.greedy.stop()
	r.takeGaps()
	defer func() { r.gaps = r.takeGaps() }()
	if err := r.runSteps(r.scenario.load); err != nil {
		return err
	}
	end := time.Now().Add(*duration)
	if err := r.await(r.checkGoals); err != nil {
		return err
	}
	sleep(r.ctx, time.Until(end))
	if *server != "quorate" {
		return nil // its gaps show whether it has served
	}
	r.resetQuietProgress()
	return r.await(r.checkQuietProgress)
}

func (r *run) checkGoals() error {
	for _, g := range r.goals {
		if done := g.Load(); done < g.minimum {
			return fmt.Errorf("the greedy clients reached only %d of %d %s", done, g.minimum, g.unit)
		}
	}
	return nil
}

// await polls until the check passes. It stops early if the scenario has failed, as the check may then never pass.
func (r *run) await(check func() error) error {
	return retry(r.ctx, func(context.Context) error {
		if !r.failures.isEmpty() {
			return nil
		}
		return check()
	})
}

// heal ends the fault. Every member that runs must then serve again.
func heal(r *run) error {
	r.cluster.Heal()
	return awaitMembers(r)
}

func verifyClients(r *run) error {
	defer r.quiet.stop()
	return errors.Join(verifyLeases(r), verifyWatches(r))
}

// retryGreedy repeats a greedy client's request until it succeeds or the load ends. A refusal fails the scenario.
// Other errors, such as a timeout or a change of leader, also occur on a machine that is merely busy.
func (r *run) retryGreedy(what string, request func(context.Context) error) error {
	ctx := r.greedy.ctx
	for {
		err := request(ctx)
		if err == nil || ctx.Err() != nil {
			return err
		}
		if isRefusal(err) {
			r.failures.add("%s was refused: %v", what, err)
		} else {
			r.retries.add("%s: %v", what, err)
		}
		sleep(ctx, time.Second)
	}
}
