// Distance measures one kind of request on a new cluster with delayed links and syncs, and prints the result as JSON.
// It is the client of the group "distance" of tests/bench/compare, and shares the partial-failure suite's cluster.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"os/signal"
	"syscall"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"quorate.dev/tests/partial_failures/cluster"
)

var (
	dir        = flag.String("dir", "", "the directory for the members' data and logs")
	roundTrip  = flag.Duration("round-trip", 30*time.Millisecond, "between members, and from a distant client to the leader")
	syncDelay  = flag.Duration("sync", 2*time.Millisecond, "the duration of each sync")
	duration   = flag.Duration("duration", 3*time.Second, "of the measurement; a third as long is added to warm up")
	request    = flag.String("request", "put", "put, get, serializable-get, renewal, renewal-burst, ttl, list or snapshot")
	place      = flag.String("client", "leader", "leader or follower: next to that member; distant: a round trip from the leader")
	rate       = flag.Int("rate", 0, "requests a second; with 0, one at a time")
	valueBytes = flag.Int("value-bytes", 256, "the size of a put's value")
)

// A target is the member that gets the requests, with a client that has no other endpoint.
type target struct {
	*clientv3.Client
	member *cluster.Member
}

func main() {
	log.SetFlags(0)
	flag.Parse()
	if flag.NArg() == 0 || *dir == "" || requests[*request] == nil {
		log.Fatal("usage: distance --dir DIRECTORY [OPTION...] SERVER [FLAG...]; --help lists the options")
	}
	if err := run(); err != nil {
		log.Fatal(err)
	}
}

func run() (err error) {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	ctx, cancel := context.WithTimeout(ctx, 2**duration+3*time.Minute)
	defer cancel()
	cgroups, err := cluster.OpenCgroups()
	if err != nil {
		return fmt.Errorf("create memory cgroups: %w", err)
	}
	c, err := cluster.Start(cluster.Options{
		Program: flag.Arg(0), Flags: flag.Args()[1:], Dir: *dir, Members: 3, MemoryBytes: 512 << 20, QuotaBytes: 8 << 30,
		Disk: cluster.DelayedDisk, RoundTrip: *roundTrip, Cgroups: cgroups,
		OnExit: func(err error) {
			log.Print(err)
			cancel()
		},
	})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	for _, member := range c.Members {
		member.Disk.DelaySyncs(*syncDelay)
	}
	t, err := connect(ctx, c)
	if err != nil {
		return fmt.Errorf("connect: %w", err)
	}
	defer t.Close()
	send, err := requests[*request](ctx, t)
	if err != nil {
		return fmt.Errorf("prepare the %s: %w", *request, err)
	}
	return report(ctx, t, send)
}

// report fails after an election, because the client may then be next to a member with another role.
func report(ctx context.Context, t target, send sender) error {
	before, err := t.Get(ctx, smallKey)
	if err != nil {
		return err
	}
	if _, err := measure(send, *duration/3); err != nil {
		return fmt.Errorf("warm up: %w", err)
	}
	latencies, err := measure(send, *duration)
	if err != nil {
		return err
	}
	after, err := t.Get(ctx, smallKey)
	if err != nil {
		return err
	}
	if after.Header.RaftTerm != before.Header.RaftTerm {
		return errors.New("an election took place during the measurement")
	}
	return json.NewEncoder(os.Stdout).Encode(summarize(latencies))
}

func newClient(address string) (*clientv3.Client, error) {
	return clientv3.New(clientv3.Config{Endpoints: []string{address}, Logger: zap.NewNop()})
}

func connect(ctx context.Context, c *cluster.Cluster) (t target, err error) {
	for _, member := range c.Members {
		leads, err := awaitMember(ctx, member)
		if err != nil {
			return t, fmt.Errorf("%s does not serve: %w", member.Name, err)
		}
		if leads == (*place != "follower") {
			t.member = member
		}
	}
	if t.member == nil {
		return t, errors.New("the leader has changed")
	}
	address := t.member.Address
	if *place == "distant" {
		if address, err = c.StartClientRelay(t.member); err != nil {
			return t, err
		}
	}
	t.Client, err = newClient(address)
	return t, err
}

// awaitMember makes a new client for each attempt, which avoids gRPC's backoff.
func awaitMember(ctx context.Context, member *cluster.Member) (leads bool, err error) {
	attempt := func() error {
		ctx, cancel := context.WithTimeout(ctx, 500*time.Millisecond+4**roundTrip)
		defer cancel()
		client, err := newClient(member.Address)
		if err != nil {
			return err
		}
		defer client.Close()
		if _, err := client.Get(ctx, smallKey); err != nil {
			return err
		}
		status, err := client.Status(ctx, member.Address)
		leads = err == nil && status.Leader == status.Header.MemberId
		return err
	}
	for err = attempt(); err != nil && ctx.Err() == nil; err = attempt() {
		time.Sleep(50 * time.Millisecond)
	}
	return leads, err
}
