package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// The values of this key count from 1.
const watchedKey = "/watched"

// A cell's idle key has the first value until the client has seen it, and gets the second after the fault.
const idleBefore, idleAfter = "before", "after"

func (c *cell) idleKey() string { return "/idle/" + c.name }

// writeEvent writes each number exactly once, even if a transaction that timed out is applied later.
func (m *matrixRun) writeEvent(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	last := m.lastEvent.Load()
	put := clientv3.OpPut(watchedKey, fmt.Sprint(last+1)+strings.Repeat(" ", int(m.nextPadding.Swap(0))))
	if _, err := m.admin.Txn(ctx).If(clientv3.Compare(clientv3.Version(watchedKey), "=", last)).Then(put).Commit(); err == nil {
		m.lastEvent.Add(1)
	}
}

// startCompactions compacts beyond the position of each idle watch and lock waiter, and then again every 2 s. As with
// a retention of some minutes, the history from the start of the fault is kept.
func (m *matrixRun) startCompactions() error {
	const compactions = 40
	before, err := m.getPrefix(m.admin, watchedKey)
	if err != nil {
		return err
	}
	if err := forEach(compactions+1, 10, func(int) error { return m.do(clientv3.OpPut("/history", "")) }); err != nil {
		return err
	}
	event := m.lastEvent.Load() + 2 // the next one may have been written already
	revision := before.Header.Revision + 2
	last := revision + compactions - 1
	if err := retry(m.ctx, func(ctx context.Context) error { return m.compact(ctx, revision) }); err != nil {
		return fmt.Errorf("compact: %w", err)
	}
	m.quiet.repeat(2*time.Second, func(ctx context.Context) {
		if revision < last && m.compact(ctx, revision+1) == nil {
			revision++
		}
	})
	return m.awaitEvent(event)
}

// compact also succeeds if an earlier attempt has.
func (m *matrixRun) compact(ctx context.Context, revision int64) error {
	if _, err := m.admin.Compact(ctx, revision); !errors.Is(err, rpctypes.ErrCompacted) {
		return err
	}
	return nil
}

func (m *matrixRun) awaitEvent(number int64) error {
	return m.await(func() error {
		for _, c := range m.cells {
			if c.has(assetWatch) && c.lastEvent.Load() < number && !c.hasLost(assetWatch) {
				return fmt.Errorf("%s has not got event %d", c.name, number)
			}
		}
		return nil
	})
}
