package main

import (
	"context"
	"fmt"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/types/known/emptypb"

	"quorate.dev/tests/partial_failures/cluster"
)

// newGoClient runs etcd's client in this process. Unlike the quiet clients, it has gRPC's default settings, and nothing
// is retried outside the library.
func (m *matrixRun) newGoClient(c *cell) (client *clientv3.Client, err error) {
	config := clientv3.Config{Endpoints: c.endpoints, DialTimeout: callTimeout, Logger: zap.NewNop()}
	if m.fault.secure {
		config.Username, config.Password = clientUser, clientPassword
		if config.TLS, err = cluster.LoadCertificates(m.cluster.Dir(), "client"); err != nil {
			return nil, err
		}
	}
	if client, err = clientv3.New(config); err == nil {
		context.AfterFunc(m.quiet.ctx, func() { client.Close() })
	}
	return client, err
}

func startGoClient(m *matrixRun, c *cell) error {
	ctx := m.quiet.ctx
	client, err := m.newGoClient(c)
	if err != nil {
		return err
	}
	session, err := concurrency.NewSession(client, concurrency.WithTTL(int(matrixTTL.Seconds())))
	if err != nil {
		return err
	}
	if _, err := client.Put(ctx, c.keys[assetLease], "", clientv3.WithLease(session.Lease())); err != nil {
		return err
	}
	m.quiet.Go(func() {
		<-session.Done()
		for _, a := range []asset{assetLease, assetLock, assetQueue} {
			c.lose(a, "the session ended")
		}
	})
	m.quiet.Go(func() { c.endWait(concurrency.NewMutex(session, c.queue()).Lock(ctx)) })
	m.quiet.Go(func() { c.lose(assetWatch, watchValues(ctx, client, watchedKey, c.onEvent)) })
	m.quiet.Go(func() { c.lose(assetIdleWatch, watchValues(ctx, client, c.idleKey(), c.onIdleEvent)) })
	c.call = func() {
		ctx, cancel := context.WithTimeout(ctx, callTimeout)
		defer cancel()
		if _, err := client.Put(ctx, "/puts/"+c.name, "value"); err != nil {
			c.endCall(fmt.Errorf("put: %w", err))
			return
		}
		_, err := client.Get(ctx, pagePrefix, clientv3.WithPrefix())
		c.endCall(err)
	}
	c.longCall = func() {
		ctx, cancel := context.WithTimeout(ctx, longTimeout)
		defer cancel()
		_, err := client.Get(ctx, pagePrefix, clientv3.WithPrefix())
		c.end(assetLongCall, err)
	}
	return concurrency.NewMutex(session, c.keys[assetLock]).Lock(ctx)
}

// watchValues returns when the watch has ended.
func watchValues(ctx context.Context, client *clientv3.Client, key string, onValue func(string)) error {
	var response clientv3.WatchResponse
	for response = range client.Watch(ctx, key) {
		for _, event := range response.Events {
			onValue(string(event.Kv.Value))
		}
	}
	return response.Err()
}

// startGoLeases renews three short leases, which the library puts on one stream. The lease is lost if any of them is.
func startGoLeases(m *matrixRun, c *cell) error {
	ctx := m.quiet.ctx
	client, err := m.newGoClient(c)
	if err != nil {
		return err
	}
	for i := range 3 {
		lease, err := client.Grant(ctx, int64(leaseTTL.Seconds()))
		if err != nil {
			return err
		}
		if _, err := client.Put(ctx, fmt.Sprint(c.keys[assetLease], "/", i), "", clientv3.WithLease(lease.ID)); err != nil {
			return err
		}
		renewals, err := client.KeepAlive(ctx, lease.ID)
		if err != nil {
			return err
		}
		m.quiet.Go(func() {
			for range renewals {
				c.logf("lease %d was renewed", i)
			}
			c.lose(assetLease, fmt.Sprintf("KeepAlive ended for lease %d of 3", i+1))
		})
		sleep(ctx, leaseTTL/9) // so one of them is due soon after any moment
	}
	return nil
}

// startGoLockRetry waits in the server's Lock service. In the fault it cancels that call, and asks a healthy member
// with the same lease, which takes the key over. The first member must not delete that key when it returns.
func startGoLockRetry(m *matrixRun, c *cell) error {
	client, err := m.newGoClient(c)
	if err != nil {
		return err
	}
	session, err := concurrency.NewSession(m.admin, concurrency.WithTTL(int(matrixTTL.Seconds())), concurrency.WithContext(m.quiet.ctx))
	if err != nil {
		return err
	}
	first, cancel := context.WithCancel(m.quiet.ctx)
	c.beforeFault = func() error {
		time.AfterFunc(5*time.Second, cancel)
		return nil
	}
	m.quiet.Go(func() {
		c.logf("the first call has ended: %v", callLock(first, client, c.queue(), session.Lease()))
		c.endWait(callLock(m.quiet.ctx, m.admin, c.queue(), session.Lease()))
	})
	return nil
}

// Only the module of etcd's server has the messages of this service. The first two fields of a KeyValue have
// the numbers and types of a LockRequest's name and lease.
func callLock(ctx context.Context, client *clientv3.Client, name string, lease clientv3.LeaseID) error {
	request := &mvccpb.KeyValue{Key: []byte(name), CreateRevision: int64(lease)}
	return client.ActiveConnection().Invoke(ctx, "/v3lockpb.Lock/Lock", request, &emptypb.Empty{}, grpc.WaitForReady(true))
}
