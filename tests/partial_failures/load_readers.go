package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"quorate.dev/tests/partial_failures/cluster"
)

// A listOpener requests all of listPrefix, and returns when the response begins.
type listOpener func(*run, *cluster.Member) (*http.Response, error)

func openGRPCList(r *run, member *cluster.Member) (*http.Response, error) {
	return r.newListClient(slices.Index(r.cluster.Members, member), MiB).request(r.greedy.ctx)
}

func openJSONList(r *run, member *cluster.Member) (*http.Response, error) {
	end := clientv3.GetPrefixRangeEnd(listPrefix)
	body, err := json.Marshal(map[string][]byte{"key": []byte(listPrefix), "range_end": []byte(end)})
	if err != nil {
		return nil, err
	}
	url := member.ClientURL + "/v3/kv/range"
	request, err := http.NewRequestWithContext(r.greedy.ctx, http.MethodPost, url, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	response, err := r.newHTTPClient(greedyHost).Do(request)
	if err == nil && response.StatusCode != http.StatusOK {
		_, err = readResponse(response, nil)
	}
	return response, err
}

// besideSlowReader reads a list at 500 kB/s while the bystander runs, and then at full speed. It must be complete.
func besideSlowReader(open listOpener, minimumBytes int64, bystander memberStep) memberStep {
	return func(r *run, member *cluster.Member) error {
		var response *http.Response
		err := r.retryGreedy("a list", func(context.Context) (err error) {
			response, err = open(r, member)
			return err
		})
		if err != nil {
			return fmt.Errorf("start the slow list: %w", err)
		}
		missing, reader := minimumBytes, newGroup(r.ctx)
		reader.repeat(100*time.Millisecond, func(context.Context) {
			size, _ := io.CopyN(io.Discard, response.Body, 50*kB) // finishList gets the same error
			missing -= size
		})
		err = bystander(r, member)
		reader.stop()
		return errors.Join(err, finishList(response, missing))
	}
}

func listWhole(open listOpener, count int, minimumBytes int64) memberStep {
	return func(r *run, member *cluster.Member) error {
		for lists := r.addGoal("lists", count); lists.Load() < lists.minimum; lists.Add(1) {
			response, err := open(r, member)
			if err != nil {
				return fmt.Errorf("start a list: %w", err)
			}
			if err := finishList(response, minimumBytes); err != nil {
				return err
			}
		}
		return nil
	}
}

func finishList(response *http.Response, minimumBytes int64) error {
	defer response.Body.Close()
	size, err := io.Copy(io.Discard, response.Body)
	if err == nil && response.ProtoMajor == 2 {
		err = parseStatus(response.Trailer)
	}
	if err == nil && size < minimumBytes {
		err = fmt.Errorf("at least %d bytes are missing", minimumBytes-size)
	}
	if err != nil {
		return fmt.Errorf("a client that reads lost its list: %w", err)
	}
	return nil
}

// pauseDuringLists starts 20 lists on one connection, and stops reading its socket after the first megabyte.
func pauseDuringLists(from *net.Dialer) memberStep {
	return func(r *run, member *cluster.Member) error {
		var received atomic.Int64
		client := r.newClientWith(func(ctx context.Context, address string) (net.Conn, error) {
			conn, err := from.DialContext(ctx, "tcp", address)
			return pausingConn{conn, &received, r.greedy.ctx.Done()}, err
		}, member)
		for range 20 {
			r.greedy.Go(func() { _, _ = client.Get(r.greedy.ctx, listPrefix, clientv3.WithPrefix()) })
		}
		return r.await(func() error {
			if received.Load() < MB {
				return errors.New("the lists have not begun")
			}
			return nil
		})
	}
}

type pausingConn struct {
	net.Conn
	received *atomic.Int64
	resume   <-chan struct{}
}

func (c pausingConn) Read(buffer []byte) (int, error) {
	if c.received.Load() >= MB {
		<-c.resume
	}
	size, err := c.Conn.Read(buffer)
	c.received.Add(int64(size))
	return size, err
}

func besideSlowReaders(count int, minimumBytes int64, bystander memberStep) memberStep {
	for range count {
		bystander = besideSlowReader(openGRPCList, minimumBytes, bystander)
	}
	return bystander
}

// putLargeListedValue adds a last key of 1 MB to listPrefix.
func putLargeListedValue(r *run) error {
	return retry(r.ctx, func(ctx context.Context) error {
		_, err := r.admin.Put(ctx, listPrefix+"z", string(randomValue(MB)))
		return err
	})
}
