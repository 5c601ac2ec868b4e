package main

import (
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// startEtcdctl runs a long-running command for each asset, and two short ones for each call.
func startEtcdctl(m *matrixRun, c *cell) error {
	etcdctl := func(words ...string) *exec.Cmd {
		cmd := m.command(c, filepath.Join(c.client.dir, "etcdctl"),
			"--endpoints", strings.Join(c.endpoints, ","), "--dial-timeout", callTimeout.String())
		for name, value := range m.credentials() {
			cmd.Args = append(cmd.Args, "--"+name, value)
		}
		cmd.Args = append(cmd.Args, words...)
		return cmd
	}
	call := func(timeout time.Duration, words ...string) error {
		if err := runToEnd(etcdctl(append(words, "--command-timeout="+timeout.String())...)); err != nil {
			return fmt.Errorf("%s: %w", words[0], err)
		}
		return nil
	}
	c.call = func() {
		err := call(callTimeout, "put", "/puts/"+c.name, "value")
		if err == nil {
			err = call(callTimeout, "get", "--prefix", pagePrefix)
		}
		c.endCall(err)
	}
	c.longCall = func() { c.end(assetLongCall, call(longTimeout, "get", "--prefix", pagePrefix)) }
	lease, err := m.admin.Grant(m.ctx, int64(matrixTTL.Seconds()))
	if err != nil {
		return err
	}
	ignore := func(string) {}
	onQueueLine := func(line string) {
		if strings.HasPrefix(line, c.queue()) {
			c.acquired.Store(true)
		}
	}
	ttl := fmt.Sprint("--ttl=", matrixTTL.Seconds())
	return errors.Join(
		m.do(clientv3.OpPut(c.keys[assetLease], "", clientv3.WithLease(lease.ID))),
		m.follow(c, etcdctl("lease", "keep-alive", fmt.Sprintf("%x", lease.ID)), ignore, assetLease),
		m.follow(c, etcdctl("lock", ttl, c.keys[assetLock]), ignore, assetLock),
		m.follow(c, etcdctl("lock", ttl, c.queue()), onQueueLine, assetQueue),
		m.follow(c, etcdctl("watch", watchedKey), c.onEvent, assetWatch),
		m.follow(c, etcdctl("watch", c.idleKey()), c.onIdleEvent, assetIdleWatch))
}
