// Cold_updates measures updates of uncached keys under a watcher, on a member whose disk takes 1 ms for each read, and
// prints the result as JSON. It is a client of the group "loop" of tests/bench/compare.
package main

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"log"
	mathrand "math/rand/v2"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"quorate.dev/tests/partial_failures/cluster"
)

var (
	dir     = flag.String("dir", "", "the directory for the member's data and log")
	updates = flag.Int("updates", 2000, "the number of keys that are updated")
	prevKV  = flag.Bool("prev-kv", false, "the watcher asks for previous values")
)

const (
	prefix     = "/cold/"
	valueBytes = 5000
	writers    = 64
	readDelay  = time.Millisecond
	spacing    = 8 // one key in so many is updated, so that few reads bring in a key of a later update
)

func main() {
	log.SetFlags(0)
	if flag.Parse(); flag.NArg() == 0 || *dir == "" || *updates < 1 {
		log.Fatal("usage: cold_updates --dir DIRECTORY [OPTION...] SERVER [FLAG...]; --help lists the options")
	}
	if err := run(); err != nil {
		log.Fatal(err)
	}
}

func run() (err error) {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	ctx, cancel := context.WithTimeout(ctx, 5*time.Minute)
	defer cancel()
	c, err := cluster.Start(cluster.Options{
		Program: flag.Arg(0), Flags: flag.Args()[1:], Dir: *dir, Members: 1, QuotaBytes: 8 << 30, Disk: cluster.DelayedDisk,
		OnExit: func(err error) {
			log.Print(err)
			cancel()
		},
	})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	member := c.Members[0]
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{member.Address}, Logger: zap.NewNop()})
	if err != nil {
		return err
	}
	defer client.Close()
	if err := putKeys(ctx, client, *updates*spacing, 1); err != nil {
		return fmt.Errorf("load the keys: %w", err)
	}
	if err := member.Restart(ctx, func() {}); err != nil { // empties the member's own caches
		return err
	}
	return measure(ctx, client, member.Disk)
}

// putKeys writes the keys 0, step, 2*step and so on, once each and in random order.
func putKeys(ctx context.Context, client *clientv3.Client, count, step int) error {
	order, errs := mathrand.Perm(count), make([]error, writers)
	var all sync.WaitGroup
	for writer := range writers {
		all.Go(func() {
			value := make([]byte, valueBytes)
			for i := writer; i < count && errs[writer] == nil; i += writers {
				rand.Read(value)
				_, errs[writer] = client.Put(ctx, fmt.Sprintf("%s%08d", prefix, order[i]*step), string(value))
			}
		})
	}
	all.Wait()
	return cmp.Or(errs...)
}

// measure counts the time until the watcher has the last event.
func measure(ctx context.Context, client *clientv3.Client, disk *cluster.Disk) error {
	options := []clientv3.OpOption{clientv3.WithPrefix(), clientv3.WithCreatedNotify()}
	if *prevKV {
		options = append(options, clientv3.WithPrevKV())
	}
	if _, err := client.Get(ctx, prefix); err != nil {
		return err
	}
	watch := client.Watch(ctx, prefix, options...)
	if response := <-watch; !response.Created {
		return fmt.Errorf("the watch was not created: %v", response.Err())
	}
	disk.DelayReads(readDelay)
	begin, readsBefore := time.Now(), disk.Reads.Load()
	if err := putKeys(ctx, client, *updates, spacing); err != nil {
		return err
	}
	if err := awaitEvents(watch); err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(map[string]float64{
		"updatesPerSecond": float64(*updates) / time.Since(begin).Seconds(),
		"readsPerUpdate":   float64(disk.Reads.Load()-readsBefore) / float64(*updates),
	})
}

func awaitEvents(watch clientv3.WatchChan) error {
	missing := *updates
	for response := range watch {
		for _, event := range response.Events {
			if *prevKV && (event.PrevKv == nil || len(event.PrevKv.Value) != valueBytes) {
				return fmt.Errorf("the event of %s lacks its previous value", event.Kv.Key)
			}
		}
		if missing -= len(response.Events); missing <= 0 {
			return nil
		}
	}
	return fmt.Errorf("the watch ended %d events early", missing)
}
