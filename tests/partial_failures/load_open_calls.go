package main

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"time"

	"quorate.dev/tests/partial_failures/cluster"
)

// The first argument with which the suite runs itself as the client of openCalls.
const openCallsCommand = "open-calls-client"

// openCalls keeps 10,000 puts of 100 kB in flight on one member. Their first windows exceed its memory, so it may
// refuse streams. They have a process of their own, so that the quiet clients do not queue behind their goroutines.
type openCalls struct{ minimum int }

func (o openCalls) start(r *run, member *cluster.Member) error {
	puts := r.addGoal("puts", o.minimum)
	cmd := exec.CommandContext(r.greedy.ctx, "/proc/self/exe", openCallsCommand, member.Address)
	if r.cluster.TLS != nil {
		cmd.Args = append(cmd.Args, r.cluster.Dir())
	}
	cmd.Stderr, cmd.SysProcAttr = os.Stderr, &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	output, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	r.greedy.Go(func() {
		for lines := bufio.NewScanner(output); lines.Scan(); {
			switch word, rest, _ := strings.Cut(lines.Text(), " "); word {
			case "ok":
				puts.Add(1)
			case "refused":
				r.failures.add("a put was refused: %s", rest)
			default:
				r.retries.add("a put: %s", rest)
			}
		}
		if err := cmd.Wait(); r.greedy.ctx.Err() == nil {
			r.failures.add("the client of the open calls exited: %v", err)
		}
	})
	return nil
}

// runOpenCallsClient prints the result of each put, until it is killed.
func runOpenCallsClient(address string, certificateDir ...string) (err error) {
	r := &run{cluster: &cluster.Cluster{}, greedy: newGroup(context.Background())}
	if len(certificateDir) > 0 {
		if r.cluster.TLS, err = cluster.LoadCertificates(certificateDir[0], "member"); err != nil {
			return err
		}
	}
	for range 20 {
		conn := r.newGreedyConn(&cluster.Member{Address: address})
		for i := range 500 {
			r.greedy.repeat(0, func(ctx context.Context) {
				switch err := putOnce(ctx, conn, i, 100*kB); {
				case err == nil:
					fmt.Println("ok")
					return
				case isRefusal(err):
					fmt.Println("refused", err)
				default:
					fmt.Println("failed", err)
				}
				sleep(ctx, time.Second)
			})
		}
	}
	r.greedy.Wait()
	return nil
}
