package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"time"

	"quorate.dev/tests/partial_failures/cluster"
)

// A member is stopped only when each member has acknowledged this many writes of each client since its start.
const minWritesPerRestart = 50

// Half of a pod's default grace period. A stop takes the shutdown delay and at most 3 s more, unless it waits for a CPU.
const stopTimeout = 15 * time.Second

// The rounds take turns with the server's default and the operator's.
var shutdownDelays = []string{"0s", "2s"}

// A roller restarts the members, and follows them by their metrics.
type roller struct {
	members  []*cluster.Member
	http     *http.Client
	restarts int
}

func newRoller(c *cluster.Cluster) *roller {
	return &roller{members: c.Members, http: newHTTPClient(c)}
}

func newHTTPClient(c *cluster.Cluster) *http.Client {
	return &http.Client{Transport: &http.Transport{TLSClientConfig: c.TLS.Clone(), MaxIdleConnsPerHost: 16}}
}

// roll restarts each follower and then the leader, as the operator does. It changes the shutdown delay for the next round.
func (r *roller) roll(ctx context.Context, round int) error {
	pending := slices.Clone(r.members)
	for leaderRestarted := false; len(pending) > 0 || !leaderRestarted; {
		if err := await(ctx, "all members serve both clients", r.checkInUse); err != nil {
			return err
		}
		leader, err := r.findLeader(ctx)
		if err != nil {
			return err
		}
		member, role := leader, "leader"
		if i := slices.IndexFunc(pending, func(m *cluster.Member) bool { return m != leader }); i >= 0 {
			member, role = pending[i], "follower"
		}
		member.AddFlags("--quorate-shutdown-delay=" + shutdownDelays[(round+1)%len(shutdownDelays)])
		log.Printf("round %d: restarting the %s %s", round+1, role, member.Name)
		if err := restart(ctx, member); err != nil {
			return err
		}
		pending = slices.DeleteFunc(pending, func(m *cluster.Member) bool { return m == member })
		leaderRestarted = leaderRestarted || member == leader
		r.restarts++
	}
	return nil
}

func restart(ctx context.Context, member *cluster.Member) error {
	ctx, cancel := context.WithTimeout(ctx, stopTimeout)
	defer cancel()
	begin := time.Now()
	return member.Restart(ctx, func() { log.Printf("%s has exited after %.2f s", member.Name, time.Since(begin).Seconds()) })
}

// stopWithoutQuorum kills both followers. The leader then gets a write that cannot be committed, and it has no
// successor. It must stop in time nevertheless.
func (r *roller) stopWithoutQuorum(ctx context.Context, client *goClient) error {
	leader, err := r.findLeader(ctx)
	if err != nil {
		return err
	}
	for _, member := range r.members {
		if member != leader {
			err = errors.Join(err, member.Kill())
		}
	}
	before, countErr := r.readMetric(ctx, leader, putsStarted)
	if err = errors.Join(err, countErr); err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx) // ends the writes
	defer cancel()
	err = await(ctx, "the leader has a write in flight", func(checkCtx context.Context) error {
		go func() { _ = client.write(ctx, "without-quorum") }() // it can only fail
		return r.checkMetric(checkCtx, leader, putsStarted, before+1)
	})
	if err != nil {
		return err
	}
	stopCtx, cancelStop := context.WithTimeout(ctx, stopTimeout)
	defer cancelStop()
	begin := time.Now()
	if err := leader.Stop(stopCtx); err != nil {
		return fmt.Errorf("without a quorum: %w", err)
	}
	log.Printf("without a quorum, %s has exited after %.2f s", leader.Name, time.Since(begin).Seconds())
	return nil
}

// kube-apiserver writes with transactions, and the Go client with puts.
var (
	txnsHandled = metric(`grpc_server_handled_total{grpc_code="OK",grpc_method="Txn",`)
	putsHandled = metric(`grpc_server_handled_total{grpc_code="OK",grpc_method="Put",`)
	putsStarted = metric(`grpc_server_started_total{grpc_method="Put",`)
	isLeader    = metric(`etcd_server_is_leader`)
)

func metric(prefix string) *regexp.Regexp {
	return regexp.MustCompile(`(?m)^` + regexp.QuoteMeta(prefix) + `\S* (\S+)$`)
}

func (r *roller) checkReady(ctx context.Context) error {
	for _, member := range r.members {
		if _, err := r.get(ctx, member, "/readyz"); err != nil {
			return err
		}
	}
	return nil
}

// checkInUse fails while a client has not yet connected to a member again, so that no stop misses its calls.
func (r *roller) checkInUse(ctx context.Context) error {
	for _, member := range r.members {
		for _, pattern := range []*regexp.Regexp{txnsHandled, putsHandled} {
			if err := r.checkMetric(ctx, member, pattern, minWritesPerRestart); err != nil {
				return err
			}
		}
	}
	return r.checkReady(ctx)
}

func (r *roller) findLeader(ctx context.Context) (leader *cluster.Member, err error) {
	err = await(ctx, "a member leads", func(ctx context.Context) (err error) {
		for _, leader = range r.members {
			if err = r.checkMetric(ctx, leader, isLeader, 1); err == nil {
				break
			}
		}
		return err
	})
	return leader, err
}

func (r *roller) checkMetric(ctx context.Context, member *cluster.Member, pattern *regexp.Regexp, minimum float64) error {
	value, err := r.readMetric(ctx, member, pattern)
	if err == nil && value < minimum {
		err = fmt.Errorf("%s: %s is %v, and not yet %v", member.Name, pattern, value, minimum)
	}
	return err
}

func (r *roller) readMetric(ctx context.Context, member *cluster.Member, pattern *regexp.Regexp) (float64, error) {
	page, err := r.get(ctx, member, "/metrics")
	if err != nil {
		return 0, err
	}
	match := pattern.FindSubmatch(page)
	if match == nil {
		return 0, fmt.Errorf("%s has no metric %s", member.Name, pattern)
	}
	return strconv.ParseFloat(string(match[1]), 64)
}

func (r *roller) get(ctx context.Context, member *cluster.Member, path string) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, member.ClientURL+path, nil)
	if err != nil {
		return nil, err
	}
	return readBody(r.http.Do(request))
}

func readBody(response *http.Response, err error) ([]byte, error) {
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode >= http.StatusMultipleChoices {
		err = fmt.Errorf("%s: %.300s", response.Status, body)
	}
	return body, err
}
