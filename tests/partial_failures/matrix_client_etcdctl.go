package main

import (
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// startEtcdctl runs a long-running command for each asset, and two short ones for each call.
func startEtcdctl(m *matrixRun, c *cell) error {
	etcdctl := func(words ...string) *exec.Cmd {
		cmd := m.command(c, filepath.Join(c.client.dir, "etcdctl"),
			"--endpoints", strings.Join(c.endpoints, ","), "--dial-timeout", callTimeout.String())
		cmd.Args = append(cmd.Args, words...)
		return cmd
	}
	c.call = func() {
		timeout := "--command-timeout=" + callTimeout.String()
		err := runToEnd(etcdctl("put", timeout, "/puts/"+c.name, "value"))
		if err == nil {
			err = runToEnd(etcdctl("get", timeout, "--prefix", pagePrefix))
		}
		c.endCall(err)
	}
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
		m.follow(c, etcdctl("watch", watchedKey), c.onEvent, assetWatch))
}
