package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"sync/atomic"
	"syscall"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
)

// A list takes 10 s. So the member is still sending when it notices a fault, and the last bytes wait in its buffers
// for over two seconds. The links become fast after a while, because a snapshot can be much larger.
const (
	crowdPrefix, crowdKeys, crowdValueBytes = "/crowd/", 200, 10 * kB

	slowBytesPerSecond = 200 * kB
	slowPeriod         = 15 * time.Second
	crowdTimeout       = 30 * time.Second
)

// startCrowd has two lists and a snapshot under way when the fault begins, each with the Go client on its own link.
func startCrowd(m *matrixRun, c *cell) error {
	c.beforeFault = func() error {
		return forEach(3, 3, func(i int) error {
			if i == 0 {
				return m.beginSlowRead(c, assetSnapshot, readSnapshot)
			}
			return m.beginSlowRead(c, assetLists, listCrowdKeys)
		})
	}
	return nil
}

func listCrowdKeys(ctx context.Context, client *clientv3.Client) error {
	list, err := client.Get(ctx, crowdPrefix, clientv3.WithPrefix())
	if err == nil && len(list.Kvs) != crowdKeys {
		err = fmt.Errorf("the list has %d of %d keys", len(list.Kvs), crowdKeys)
	}
	return err
}

func readSnapshot(ctx context.Context, client *clientv3.Client) error {
	snapshot, err := client.Snapshot(ctx)
	if err != nil {
		return err
	}
	defer snapshot.Close()
	size, err := io.Copy(io.Discard, snapshot)
	if err == nil && size < crowdKeys*crowdValueBytes {
		err = fmt.Errorf("the snapshot has only %d bytes", size)
	}
	return err
}

// beginSlowRead returns when the response has begun. The client has the suite's certificate, which may take snapshots.
func (m *matrixRun) beginSlowRead(c *cell, a asset, read func(context.Context, *clientv3.Client) error) error {
	link := &slowLink{until: time.Now().Add(slowPeriod)}
	client, err := clientv3.New(clientv3.Config{
		Endpoints: c.endpoints, TLS: m.cluster.TLS, Logger: zap.NewNop(),
		DialOptions: []grpc.DialOption{grpc.WithContextDialer(link.dial)},
	})
	if err != nil {
		return err
	}
	c.begin(a)
	m.quiet.Go(func() {
		defer client.Close()
		ctx, cancel := context.WithTimeout(m.quiet.ctx, crowdTimeout)
		defer cancel()
		c.end(a, read(ctx, client))
	})
	return m.await(func() error {
		if link.received.Load() < 10*kB && !c.hasLost(a) {
			return fmt.Errorf("its %s did not begin", a)
		}
		return nil
	})
}

type slowLink struct {
	until    time.Time
	received atomic.Int64
}

// With a small receive buffer, the unread bytes stay with the member, as they do behind a real link.
func (l *slowLink) dial(ctx context.Context, address string) (net.Conn, error) {
	dialer := net.Dialer{LocalAddr: greedyHost.LocalAddr, Control: func(_, _ string, conn syscall.RawConn) (err error) {
		controlErr := conn.Control(func(fd uintptr) { err = syscall.SetsockoptInt(int(fd), syscall.SOL_SOCKET, syscall.SO_RCVBUF, 64<<10) })
		return errors.Join(controlErr, err)
	}}
	conn, err := dialer.DialContext(ctx, "tcp", address)
	return slowConn{conn, l}, err
}

type slowConn struct {
	net.Conn
	link *slowLink
}

func (c slowConn) Read(buffer []byte) (int, error) {
	size, err := c.Conn.Read(buffer[:min(len(buffer), 16*kB)])
	c.link.received.Add(int64(size))
	if time.Now().Before(c.link.until) {
		time.Sleep(time.Duration(size) * time.Second / slowBytesPerSecond)
	}
	return size, err
}
