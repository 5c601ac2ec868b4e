package main

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"quorate.dev/tests/partial_failures/cluster"
)

type role string

const leader, follower role = "leader", "follower"

// findMember returns a member that has the role now. The only member of a cluster has both.
func (r *run) findMember(wanted role) (member *cluster.Member, err error) {
	if len(r.cluster.Members) == 1 {
		return r.cluster.Members[0], nil
	}
	err = retry(r.ctx, func(ctx context.Context) error {
		for _, member = range r.cluster.Members {
			status, err := r.admin.Status(ctx, member.ClientURL)
			if err == nil && status.Leader != 0 && (status.Leader == status.Header.MemberId) == (wanted == leader) {
				return nil
			}
		}
		return fmt.Errorf("no member is a %s", wanted)
	})
	return member, err
}

type memberStep func(*run, *cluster.Member) error

// on runs the steps for the member that has the role now. That is the member of client A or B.
func on(wanted role, steps ...memberStep) step {
	return func(r *run) error {
		member, err := r.findMember(wanted)
		for i := 0; err == nil && i < len(steps); i++ {
			err = steps[i](r, member)
		}
		return err
	}
}

func kill(_ *run, member *cluster.Member) error { return member.Kill() }

// expectUnfit waits until the member's readiness and metrics give the reason. etcd has no such verdict.
func expectUnfit(reason string) memberStep {
	return func(r *run, member *cluster.Member) error {
		if *server != "quorate" {
			return nil
		}
		pages := map[string]string{"/readyz": "unfit:" + reason, "/metrics": `quorate_unfit{reason="` + reason + `"} 1`}
		client := r.newHTTPClient(quietHost)
		client.Timeout = time.Second
		return r.await(func() error {
			for path, expected := range pages {
				text, err := readResponse(client.Get(member.ClientURL + path))
				if !strings.Contains(text, expected) {
					return fmt.Errorf("%s of %s does not say %s (%.300v)", path, member.Name, expected, err)
				}
			}
			return nil
		})
	}
}

// expectLocalReads checks what an administrator needs from a member without a quorum.
func expectLocalReads(r *run, member *cluster.Member) error {
	client := r.newClient(quietHost, member)
	_, statusErr := client.Status(r.ctx, member.ClientURL)
	_, readErr := client.Get(r.ctx, quietPrefix, clientv3.WithPrefix(), clientv3.WithSerializable())
	return errors.Join(statusErr, readErr)
}

func awaitMembers(r *run) error {
	for _, member := range r.cluster.Members {
		if member.MayHaveExited() {
			continue
		}
		if _, err := r.getPrefix(r.newClient(quietHost, member), quietPrefix); err != nil {
			return fmt.Errorf("%s does not serve: %w", member.Name, err)
		}
	}
	r.admin = r.newClient(quietHost, r.cluster.Members...)
	return nil
}

// getPrefix makes a linearizable read, with retries.
func (r *run) getPrefix(client *clientv3.Client, prefix string) (response *clientv3.GetResponse, err error) {
	err = retry(r.ctx, func(ctx context.Context) (err error) {
		response, err = client.Get(ctx, prefix, clientv3.WithPrefix())
		return err
	})
	return response, err
}

// restartMember checks that the only member of a cluster starts again, with the keys that the writers have put.
func restartMember(r *run) error {
	before, err := r.getPrefix(r.admin, writePrefix)
	if err != nil {
		return fmt.Errorf("read before the restart: %w", err)
	}
	restarts := r.addGoal("restarts", 0)
	if err := r.cluster.Members[0].Restart(r.ctx, func() {}); err != nil {
		return err
	}
	after, err := r.getPrefix(r.admin, writePrefix)
	if err != nil {
		return fmt.Errorf("read after the restart: %w", err)
	}
	if !reflect.DeepEqual(before.Kvs, after.Kvs) {
		return errors.New("the keys differ after the restart")
	}
	restarts.Add(1)
	return nil
}
