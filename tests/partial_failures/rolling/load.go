package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// A store is a way to create named objects. No method retries a request beyond what its library does.
type store interface {
	write(ctx context.Context, name string) error
	list(ctx context.Context) (names []string, revision int64, err error)
	// watch reports each object that is created after the revision, and returns only with an error.
	watch(ctx context.Context, after int64, onEvent func(name string, revision int64)) error
}

// A load has writers that never pause, and one watch. Each write creates a new object.
type load struct {
	name    string
	store   store
	writers int

	writing  sync.WaitGroup
	stopping atomic.Bool

	mutex        sync.Mutex
	acknowledged []string
	failures     []string
	slowest      time.Duration
	events       map[string]bool
	lastRevision int64
	watchErr     error
}

func newLoad(name string, s store, writers int) *load {
	return &load{name: name, store: s, writers: writers, events: map[string]bool{}}
}

func (l *load) start(ctx context.Context) error {
	_, revision, err := l.store.list(ctx)
	if err != nil {
		return err
	}
	go func() {
		err := l.store.watch(ctx, revision, l.onEvent)
		l.mutex.Lock()
		defer l.mutex.Unlock()
		l.watchErr = errors.Join(l.watchErr, fmt.Errorf("the watch has ended: %w", err))
	}()
	for writer := range l.writers {
		l.writing.Go(func() {
			for i := 0; !l.stopping.Load() && ctx.Err() == nil; i++ {
				l.write(ctx, fmt.Sprintf("w%d-%d", writer, i))
			}
		})
	}
	return nil
}

func (l *load) write(ctx context.Context, name string) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	begin := time.Now()
	err := l.store.write(ctx, name)
	l.mutex.Lock()
	defer l.mutex.Unlock()
	l.slowest = max(l.slowest, time.Since(begin))
	if err == nil {
		l.acknowledged = append(l.acknowledged, name)
	} else {
		l.failures = append(l.failures, fmt.Sprintf("%s %s: %s", time.Now().Format("15:04:05.000"), name, strings.TrimSpace(err.Error())))
	}
}

func (l *load) onEvent(name string, revision int64) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if l.watchErr == nil && (l.events[name] || revision <= l.lastRevision) {
		l.watchErr = fmt.Errorf("the watch got %s twice or out of order: revision %d came after %d", name, revision, l.lastRevision)
	}
	l.events[name], l.lastRevision = true, revision
}

// stopWriting lets the running writes end.
func (l *load) stopWriting() {
	l.stopping.Store(true)
	l.writing.Wait()
}

// verify REQUIRES that the writers have stopped.
func (l *load) verify(ctx context.Context, minWrites int) (err error) {
	log.Printf("%s: %d writes were acknowledged and %d failed; the slowest took %.2f s",
		l.name, len(l.acknowledged), len(l.failures), l.slowest.Seconds())
	if len(l.failures) > 0 {
		first := l.failures[:min(len(l.failures), 20)]
		err = fmt.Errorf("%d writes failed:\n    %s", len(l.failures), strings.Join(first, "\n    "))
	}
	if len(l.acknowledged) < minWrites {
		err = errors.Join(err, fmt.Errorf("only %d of at least %d writes were acknowledged", len(l.acknowledged), minWrites))
	}
	if err = errors.Join(err, l.verifyObjects(ctx)); err != nil {
		return fmt.Errorf("%s: %w", l.name, err)
	}
	return nil
}

// The watch also owes an event for a write that has failed but was committed.
func (l *load) verifyObjects(ctx context.Context) error {
	stored, _, err := l.store.list(ctx)
	if err != nil {
		return fmt.Errorf("list: %w", err)
	}
	slices.Sort(stored)
	for _, name := range l.acknowledged {
		if _, found := slices.BinarySearch(stored, name); !found {
			return fmt.Errorf("the acknowledged write of %s is lost", name)
		}
	}
	err = await(ctx, "the watch has every event", func(context.Context) error {
		l.mutex.Lock()
		defer l.mutex.Unlock()
		if i := slices.IndexFunc(stored, func(name string) bool { return !l.events[name] }); i >= 0 && l.watchErr == nil {
			return fmt.Errorf("it has %d of %d, and none for %s", len(l.events), len(stored), stored[i])
		}
		return nil
	})
	l.mutex.Lock()
	defer l.mutex.Unlock()
	log.Printf("%s: %d objects are stored, and the watch got %d events", l.name, len(stored), len(l.events))
	return errors.Join(err, l.watchErr)
}
