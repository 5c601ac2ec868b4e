package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"sync"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
)

const smallKey = "/small"

const leaseCount = 200

// The list and the snapshot have 25 MB.
const listPrefix, listKeys, listValueBytes = "/list/", 2500, 10_000

// Each function stores what its request needs.
var requests = map[string]func(context.Context, target) (sender, error){
	"put":              preparePut,
	"get":              prepareGet(),
	"serializable-get": prepareGet(clientv3.WithSerializable()),
	"renewal":          prepareRenewal,
	"renewal-burst":    prepareRenewalBurst,
	"ttl":              prepareTimeToLive,
	"list":             prepareList,
	"snapshot":         prepareSnapshot,
}

func randomValue(size int) string {
	value := make([]byte, size)
	rand.Read(value)
	return string(value)
}

func preparePut(ctx context.Context, t target) (sender, error) {
	value := randomValue(*valueBytes)
	return func(number int) error {
		_, err := t.Put(ctx, fmt.Sprint("/puts/", number), value)
		return err
	}, nil
}

func prepareGet(options ...clientv3.OpOption) func(context.Context, target) (sender, error) {
	return func(ctx context.Context, t target) (sender, error) {
		_, err := t.Put(ctx, smallKey, randomValue(*valueBytes))
		return func(int) error { return expectKeys(ctx, t, 1, smallKey, options...) }, err
	}
}

func expectKeys(ctx context.Context, t target, count int, key string, options ...clientv3.OpOption) error {
	response, err := t.Get(ctx, key, options...)
	if err == nil && len(response.Kvs) != count {
		err = fmt.Errorf("got %d of %d keys", len(response.Kvs), count)
	}
	return err
}

// The leases have the IDs from 1 to leaseCount.
func grantLeases(ctx context.Context, t target) error {
	leases, errs := pb.NewLeaseClient(t.ActiveConnection()), make([]error, leaseCount)
	var all sync.WaitGroup
	for i := range errs {
		all.Go(func() { _, errs[i] = leases.LeaseGrant(ctx, &pb.LeaseGrantRequest{ID: int64(i + 1), TTL: 3600}) })
	}
	all.Wait()
	return errors.Join(errs...)
}

// Each renewal has its own stream, like those of separate clients. etcd serves one stream's renewals in turn.
func prepareRenewal(ctx context.Context, t target) (sender, error) {
	return func(number int) error {
		_, err := t.KeepAliveOnce(ctx, clientv3.LeaseID(number%leaseCount+1))
		return err
	}, grantLeases(ctx, t)
}

func prepareTimeToLive(ctx context.Context, t target) (sender, error) {
	return func(number int) error {
		response, err := t.TimeToLive(ctx, clientv3.LeaseID(number%leaseCount+1))
		if err == nil && response.TTL <= 0 {
			err = fmt.Errorf("lease %d has expired", response.ID)
		}
		return err
	}, grantLeases(ctx, t)
}

// A burst is what KeepAlive sends for a client whose leases are all due.
func prepareRenewalBurst(ctx context.Context, t target) (sender, error) {
	stream, err := pb.NewLeaseClient(t.ActiveConnection()).LeaseKeepAlive(ctx)
	return func(int) error {
		for id := range int64(leaseCount) {
			if err := stream.Send(&pb.LeaseKeepAliveRequest{ID: id + 1}); err != nil {
				return err
			}
		}
		for range leaseCount {
			if response, err := stream.Recv(); err != nil {
				return err
			} else if response.TTL <= 0 {
				return fmt.Errorf("lease %d has expired", response.ID)
			}
		}
		return nil
	}, errors.Join(err, grantLeases(ctx, t))
}

func fillList(ctx context.Context, t target) error {
	for key := 0; key < listKeys; {
		puts := make([]clientv3.Op, 100)
		for i := range puts {
			puts[i] = clientv3.OpPut(fmt.Sprint(listPrefix, key), randomValue(listValueBytes))
			key++
		}
		if _, err := t.Txn(ctx).Then(puts...).Commit(); err != nil {
			return err
		}
	}
	return nil
}

func prepareList(ctx context.Context, t target) (sender, error) {
	return func(int) error { return expectKeys(ctx, t, listKeys, listPrefix, clientv3.WithPrefix()) }, fillList(ctx, t)
}

func prepareSnapshot(ctx context.Context, t target) (sender, error) {
	return func(int) error {
		snapshot, err := t.Snapshot(ctx)
		if err != nil {
			return err
		}
		defer snapshot.Close()
		size, err := io.Copy(io.Discard, snapshot)
		if err == nil && size < listKeys*listValueBytes {
			err = fmt.Errorf("the snapshot has only %d bytes", size)
		}
		return err
	}, fillList(ctx, t)
}
