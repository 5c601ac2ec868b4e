// The commands that create and list all pods.

package main

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/kubernetes"
)

func runLoad(o *options, client *kubernetes.Client) (results, error) {
	objects, begin, total := newObjects(o, client), time.Now(), o.pods+o.nodes
	var started, retries atomic.Int64
	work := func() error {
		for number := int(started.Add(1) - 1); number < total; {
			r := request{number: number}
			if number >= o.pods {
				r = request{resource: nodeLease, number: number - o.pods}
			}
			// A long load must survive a few stalls of the server, but not a full disk.
			if _, _, err := objects.write(r, clientv3.NoLease); err == nil {
				number = int(started.Add(1) - 1)
			} else if retries.Add(1) > int64(10*o.depth) {
				return fmt.Errorf("create an object: %w", err)
			}
		}
		return nil
	}
	ended := make(chan error, o.depth)
	for range o.depth {
		go func() { ended <- work() }()
	}
	for range o.depth {
		if err := <-ended; err != nil {
			return nil, err
		}
	}
	return results{"ops": total, "retries": retries.Load(), "seconds": time.Since(begin).Seconds()}, objects.save()
}

// runList asks each member in turn.
func runList(o *options, _ *kubernetes.Client) (results, error) {
	var clients []*kubernetes.Client
	for _, endpoint := range o.endpoints {
		client, err := connect(o, endpoint)
		if err != nil {
			return nil, err
		}
		clients = append(clients, client)
	}
	begin := time.Now()
	for i := range o.total {
		pods, err := listPods(o, clients[i%len(clients)])
		if err != nil {
			return nil, err
		}
		if pods != o.pods {
			return nil, fmt.Errorf("%s listed %d pods, but --pods is %d", o.endpoints[i%len(clients)], pods, o.pods)
		}
	}
	return results{"ops": o.total, "seconds": time.Since(begin).Seconds()}, nil
}

// listPods reads all pages at the revision of the first, as kube-apiserver does.
func listPods(o *options, client *kubernetes.Client) (pods int, err error) {
	key, revision := pod.prefix(), int64(0)
	for {
		choices := []clientv3.OpOption{clientv3.WithRange(clientv3.GetPrefixRangeEnd(pod.prefix())), clientv3.WithLimit(o.page),
			clientv3.WithRev(revision)}
		if o.keysOnly {
			choices = append(choices, clientv3.WithKeysOnly())
		}
		if o.countOnly {
			choices = append(choices, clientv3.WithCountOnly())
		}
		ctx, cancel := context.WithTimeout(context.Background(), 10*requestTimeout)
		page, err := client.KV.Get(ctx, key, choices...)
		cancel()
		if err != nil {
			return 0, err
		}
		if o.countOnly {
			return int(page.Count), nil
		}
		pods += len(page.Kvs)
		if !page.More || len(page.Kvs) == 0 {
			return pods, nil
		}
		if revision == 0 {
			revision = page.Header.Revision
		}
		key = string(page.Kvs[len(page.Kvs)-1].Key) + "\x00"
	}
}
