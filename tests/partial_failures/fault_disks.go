package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"quorate.dev/tests/partial_failures/cluster"
)

func delaySyncs(delay time.Duration) memberStep {
	return func(_ *run, member *cluster.Member) error {
		member.Disk.DelaySyncs(delay)
		return nil
	}
}

// stallAllDisks lasts long enough for every member to reach its verdict.
func stallAllDisks(r *run) error {
	before := r.reconnects.Load()
	for _, member := range r.cluster.Members {
		member.Disk.DelaySyncs(cluster.Forever)
	}
	sleep(r.ctx, 4*time.Second)
	defer r.cluster.Heal()
	if r.reconnects.Load() != before {
		return errors.New("a client was sent away, although no member was better off")
	}
	return nil
}

// hangReads also lists more than the member has in its caches.
func hangReads(r *run, member *cluster.Member) error {
	member.Disk.DelayReads(cluster.Forever)
	client := r.newClient(greedyHost, member)
	r.greedy.Go(func() { _, _ = client.Get(r.greedy.ctx, listPrefix, clientv3.WithPrefix()) })
	return nil
}

// expectWritesBesideHungReads uses only that member. Each linearizable read needs a round of its heartbeats.
func expectWritesBesideHungReads(r *run, member *cluster.Member) error {
	if *server != "quorate" {
		return nil
	}
	err := r.await(func() error {
		if reads := member.Disk.WaitingReads.Load(); reads < 2 {
			return fmt.Errorf("the list has only %d reads in flight", reads)
		}
		return nil
	})
	client := r.newClient(quietHost, member)
	for i := 0; err == nil && i < 10; i++ {
		err = retry(r.ctx, func(ctx context.Context) error {
			_, putErr := client.Put(ctx, "/beside-hung-reads", "v")
			_, getErr := client.Get(ctx, "/beside-hung-reads")
			return errors.Join(putErr, getErr)
		})
	}
	return err
}

// The others go on writing, so the member exits when its last bytes are used.
func fillDisk(_ *run, member *cluster.Member) error {
	member.AllowExit()
	return member.Disk.Fill()
}

// fillAllDisks expects the alarm while reads go on. Then it frees the space, and disarms the alarm.
func fillAllDisks(r *run) error {
	for _, member := range r.cluster.Members {
		if err := member.Disk.Fill(); err != nil {
			return err
		}
	}
	err := retry(r.ctx, func(ctx context.Context) error {
		if list, err := r.admin.AlarmList(ctx); err != nil || len(list.Alarms) == 0 {
			return fmt.Errorf("no alarm is raised (%v)", err)
		}
		return awaitMembers(r)
	})
	r.cluster.Heal()
	r.greedy.repeat(time.Second, func(ctx context.Context) { _, _ = r.admin.AlarmDisarm(ctx, &clientv3.AlarmMember{}) })
	return err
}

// flipBits damages each large database file of the member. It may then exit, but must not return a wrong value.
func flipBits(r *run, member *cluster.Member) error {
	client := r.newClient(greedyHost, member)
	before, err := r.getPrefix(client, listPrefix)
	if err != nil {
		return err
	}
	member.AllowExit()
	flips := r.addGoal("flipped bits", 1)
	err = filepath.WalkDir(member.DataDir, func(path string, entry fs.DirEntry, _ error) error {
		if (filepath.Ext(path) == ".sst" || entry.Name() == "db") && flipBit(path, 3*MB) == nil {
			flips.Add(1)
		}
		return nil
	})
	r.greedy.Go(func() {
		after, err := client.Get(r.greedy.ctx, listPrefix, clientv3.WithPrefix())
		for i, kv := range before.Kvs {
			if err == nil && (i >= len(after.Kvs) || !bytes.Equal(kv.Value, after.Kvs[i].Value)) {
				r.failures.add("%s returned a wrong value", member.Name)
			}
		}
	})
	return err
}

func flipBit(path string, offset int64) error {
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	defer file.Close()
	var value [1]byte
	if _, err := file.ReadAt(value[:], offset); err != nil {
		return err
	}
	_, err = file.WriteAt([]byte{value[0] ^ 1}, offset)
	return err
}
