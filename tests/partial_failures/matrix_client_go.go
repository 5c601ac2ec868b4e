package main

import (
	"context"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.uber.org/zap"
)

// startGoClient runs etcd's client in this process. Unlike the quiet clients, it has gRPC's default settings, and
// nothing is retried outside the library.
func startGoClient(m *matrixRun, c *cell) error {
	ctx := m.quiet.ctx
	client, err := clientv3.New(clientv3.Config{Endpoints: c.endpoints, DialTimeout: callTimeout, Logger: zap.NewNop()})
	if err != nil {
		return err
	}
	context.AfterFunc(ctx, func() { client.Close() })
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
	m.quiet.Go(func() {
		if err := concurrency.NewMutex(session, c.queue()).Lock(ctx); err != nil {
			c.lose(assetQueue, err)
		} else {
			c.acquired.Store(true)
		}
	})
	m.quiet.Go(func() {
		var response clientv3.WatchResponse
		for response = range client.Watch(ctx, watchedKey) {
			for _, event := range response.Events {
				c.onEvent(string(event.Kv.Value))
			}
		}
		c.lose(assetWatch, response.Err())
	})
	c.call = func() {
		ctx, cancel := context.WithTimeout(ctx, callTimeout)
		defer cancel()
		_, err := client.Put(ctx, "/puts/"+c.name, "value")
		if err == nil {
			_, err = client.Get(ctx, pagePrefix, clientv3.WithPrefix())
		}
		c.endCall(err)
	}
	return concurrency.NewMutex(session, c.keys[assetLock]).Lock(ctx)
}
