// Rolling restarts every member of a cluster with TLS, under a real kube-apiserver and etcd's Go client. It fails if a
// write fails, an acknowledged write is lost, or a watch misses an event. See ../README.md.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"os"
	"os/signal"
	"syscall"
	"time"

	"google.golang.org/grpc/grpclog"

	"quorate.dev/tests/partial_failures/cluster"
)

var (
	apiServerProgram = flag.String("kube-apiserver", "", "the path of that program")
	serverProgram    = flag.String("server", "", "the path of quorate-server")
	rounds           = flag.Int("rounds", 2, "the number of rolling updates")
	keepLogs         = flag.Bool("keep-logs", false, "keep the logs of a run that passes, too")
)

const (
	callTimeout = 30 * time.Second
	waitTimeout = 2 * time.Minute
)

func main() {
	log.SetFlags(log.Ltime | log.Lmicroseconds)
	grpclog.SetLoggerV2(grpclog.NewLoggerV2(io.Discard, io.Discard, io.Discard))
	if flag.Parse(); *apiServerProgram == "" || *serverProgram == "" || *rounds < 1 || flag.NArg() > 0 {
		log.Fatal("usage: rolling --kube-apiserver PROGRAM --server PROGRAM [OPTION...]; --help lists the options")
	}
	dir, err := os.MkdirTemp("", "quorate-rolling-")
	if err != nil {
		log.Fatal(err)
	}
	if err := run(dir); err != nil {
		log.Fatalf("FAILED; the logs are in %s\n%v", dir, err)
	}
	if *keepLogs {
		log.Print("logs: ", dir)
	} else if err := os.RemoveAll(dir); err != nil {
		log.Fatal(err)
	}
	log.Print("passed")
}

func run(dir string) (err error) {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	defer stop()
	ctx, abort := context.WithCancelCause(ctx)
	defer abort(nil)
	// An election fails the writes in flight, so a member that waits for a CPU must not cause one.
	c, err := cluster.Start(cluster.Options{
		Program: *serverProgram, Flags: []string{"--election-timeout=5000"}, Dir: dir, Members: 3, TLS: true,
		QuotaBytes: 2 << 30, OnExit: abort,
	})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	r := newRoller(c)
	if err := await(ctx, "the members are ready", r.checkReady); err != nil {
		return err
	}
	api, err := startAPIServer(ctx, c, abort)
	if err != nil {
		return err
	}
	defer api.kill()
	client, err := newGoClient(c)
	if err != nil {
		return err
	}
	defer client.Close()
	err = rollUnderLoad(ctx, r, newLoad("kube-apiserver", api, 6), newLoad("Go client", client, 8))
	return errors.Join(err, r.stopWithoutQuorum(ctx, client))
}

func rollUnderLoad(ctx context.Context, r *roller, loads ...*load) (err error) {
	ctx, cancel := context.WithCancel(ctx) // ends the watches
	defer cancel()
	for _, l := range loads {
		if err := l.start(ctx); err != nil {
			return fmt.Errorf("%s: %w", l.name, err)
		}
	}
	for round := 0; round < *rounds && err == nil; round++ {
		err = r.roll(ctx, round)
	}
	if err == nil { // the last member must serve again, too
		err = await(ctx, "all members serve both clients", r.checkInUse)
	}
	for _, l := range loads {
		l.stopWriting()
	}
	for _, l := range loads {
		err = errors.Join(err, l.verify(ctx, r.restarts*minWritesPerRestart))
	}
	return err
}

// await polls until the check passes.
func await(ctx context.Context, what string, check func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, waitTimeout)
	defer cancel()
	for {
		err := check(ctx)
		if err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("wait until %s: %w; the last check: %w", what, context.Cause(ctx), err)
		case <-time.After(100 * time.Millisecond):
		}
	}
}
