package main

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"time"
)

// A group is a set of goroutines that stop together.
type group struct {
	sync.WaitGroup
	ctx    context.Context
	cancel context.CancelFunc
}

func newGroup(parent context.Context) *group {
	ctx, cancel := context.WithCancel(parent)
	return &group{ctx: ctx, cancel: cancel}
}

// repeat calls the function on a new goroutine until the group stops, and pauses after each call.
func (g *group) repeat(pause time.Duration, call func(context.Context)) {
	g.Go(func() {
		for g.ctx.Err() == nil {
			call(g.ctx)
			sleep(g.ctx, pause)
		}
	})
}

func (g *group) stop() {
	g.cancel()
	g.Wait()
}

func sleep(ctx context.Context, pause time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(pause):
	}
}

// retry calls the function until it succeeds or the context ends.
func retry(ctx context.Context, call func(context.Context) error) error {
	for {
		err := call(ctx)
		if err == nil {
			return nil
		}
		if sleep(ctx, 100*time.Millisecond); ctx.Err() != nil {
			return fmt.Errorf("timed out: %w", err)
		}
	}
}

// forEach calls the function for 0 to count-1 on several goroutines, each of which stops at its first error.
func forEach(count, goroutines int, call func(i int) error) error {
	errs := make([]error, goroutines)
	var all sync.WaitGroup
	for g := range goroutines {
		all.Go(func() {
			for i := g; i < count && errs[g] == nil; i += goroutines {
				errs[g] = call(i)
			}
		})
	}
	all.Wait()
	return cmp.Or(errs...)
}
