package main

import (
	"cmp"
	"context"
	"io"
	"strings"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"quorate.dev/tests/partial_failures/cluster"
)

const keyPrefix = "/go-client/"

// A goClient is etcd's client with all endpoints and its default settings.
type goClient struct{ *clientv3.Client }

func endpoints(c *cluster.Cluster) (urls []string) {
	for _, member := range c.Members {
		urls = append(urls, member.ClientURL)
	}
	return urls
}

func newGoClient(c *cluster.Cluster) (*goClient, error) {
	client, err := clientv3.New(clientv3.Config{Endpoints: endpoints(c), TLS: c.TLS, Logger: zap.NewNop()})
	return &goClient{client}, err
}

func (c *goClient) write(ctx context.Context, name string) error {
	_, err := c.Put(ctx, keyPrefix+name, "value")
	return err
}

func (c *goClient) list(ctx context.Context) (names []string, revision int64, err error) {
	ctx, cancel := context.WithTimeout(ctx, waitTimeout)
	defer cancel()
	response, err := c.Get(ctx, keyPrefix, clientv3.WithPrefix(), clientv3.WithKeysOnly())
	if err != nil {
		return nil, 0, err
	}
	for _, kv := range response.Kvs {
		names = append(names, strings.TrimPrefix(string(kv.Key), keyPrefix))
	}
	return names, response.Header.Revision, nil
}

func (c *goClient) watch(ctx context.Context, after int64, onEvent func(string, int64)) error {
	var response clientv3.WatchResponse
	for response = range c.Watch(ctx, keyPrefix, clientv3.WithPrefix(), clientv3.WithRev(after+1)) {
		for _, event := range response.Events {
			onEvent(strings.TrimPrefix(string(event.Kv.Key), keyPrefix), event.Kv.ModRevision)
		}
	}
	return cmp.Or(response.Err(), io.EOF)
}
