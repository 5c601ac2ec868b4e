package main

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"sync"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
)

const listPrefix, listBytes = "/greedy/list/", 100 * MB

// listers each list all of listPrefix, again and again.
type listers struct {
	count   int
	minimum int // how many of them must finish a list
}

func (l listers) start(r *run) error {
	lists, served := r.addGoal("lists", 0), r.addGoal("clients served", l.minimum)
	for i := range l.count {
		client := r.newListClient(i, MiB)
		countServed := sync.OnceFunc(func() { served.Add(1) })
		list := func(ctx context.Context) error {
			size, err := client.list(ctx)
			if err == nil && size < listBytes {
				r.failures.add("a list returned only %d bytes", size)
			}
			return err
		}
		r.greedy.repeat(0, func(context.Context) {
			if r.retryGreedy("a list", list) == nil {
				lists.Add(1)
				countServed()
			}
		})
	}
	return nil
}

// sortedListers get small responses, for which the member must hold all values.
func sortedListers(r *run) error {
	lists := r.addGoal("lists", 10)
	client := r.newClient(greedyHost, r.cluster.Members...)
	list := func(ctx context.Context) error {
		byValue := clientv3.WithSort(clientv3.SortByValue, clientv3.SortDescend)
		_, err := client.Get(ctx, listPrefix, clientv3.WithPrefix(), clientv3.WithKeysOnly(), byValue)
		return err
	}
	for range 60 {
		r.greedy.repeat(0, func(context.Context) {
			if r.retryGreedy("a list", list) == nil {
				lists.Add(1)
			}
		})
	}
	return nil
}

// stuckListers each request one list, and read only its headers. The server may delay the lists, and end them later.
func stuckListers(count int) step {
	return func(r *run) error {
		started := r.addGoal("lists started", 1)
		for i := range count {
			client := r.newListClient(i, stuckWindowBytes)
			request := func(ctx context.Context) error {
				_, err := client.request(ctx) // the response is closed when the context ends
				return err
			}
			r.greedy.Go(func() {
				if r.retryGreedy("a list", request) == nil {
					started.Add(1)
				}
			})
		}
		return nil
	}
}

// A listClient calls Range through a plain HTTP/2 connection, and discards the response as it arrives. gRPC's library
// holds whole messages, which would take 20 GB for 200 lists.
type listClient struct {
	transport *http.Transport
	url       string
}

// The number chooses the member.
func (r *run) newListClient(number, windowBytes int) listClient {
	var protocols http.Protocols
	protocols.SetHTTP2(true)
	protocols.SetUnencryptedHTTP2(true)
	transport := &http.Transport{
		DialContext:        greedyHost.DialContext,
		TLSClientConfig:    r.cluster.TLS.Clone(),
		Protocols:          &protocols,
		HTTP2:              &http.HTTP2Config{MaxReceiveBufferPerStream: windowBytes, MaxReadFrameSize: 16 << 10},
		DisableCompression: true,
	}
	member := r.cluster.Members[number%len(r.cluster.Members)]
	return listClient{transport, member.ClientURL + "/etcdserverpb.KV/Range"}
}

// request returns when the response begins.
func (c listClient) request(ctx context.Context) (*http.Response, error) {
	all := pb.RangeRequest{Key: []byte(listPrefix), RangeEnd: []byte(clientv3.GetPrefixRangeEnd(listPrefix))}
	message, err := proto.Marshal(&all)
	if err != nil {
		return nil, err
	}
	const uncompressed = 0
	body := append(binary.BigEndian.AppendUint32([]byte{uncompressed}, uint32(len(message))), message...)
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, c.url, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	request.Header = http.Header{"Content-Type": {"application/grpc"}, "Te": {"trailers"}}
	response, err := c.transport.RoundTrip(request)
	if err != nil {
		return nil, err
	}
	if response.Header.Get("Grpc-Status") != "" { // an error without a message comes in the headers
		if err := parseStatus(response.Header); err != nil {
			response.Body.Close()
			return nil, err
		}
	}
	return response, nil
}

func (c listClient) list(ctx context.Context) (size int64, err error) {
	response, err := c.request(ctx)
	if err != nil {
		return 0, err
	}
	defer response.Body.Close()
	// Large reads send few window updates. The wrapper hides Discard's ReadFrom, which has a small buffer.
	if size, err = io.CopyBuffer(struct{ io.Writer }{io.Discard}, response.Body, make([]byte, 256<<10)); err != nil {
		return size, err
	}
	return size, parseStatus(response.Trailer)
}

func parseStatus(fields http.Header) error {
	code, err := strconv.Atoi(fields.Get("Grpc-Status"))
	if err != nil {
		return fmt.Errorf("read grpc-status: %w", err)
	}
	return status.Error(codes.Code(code), fields.Get("Grpc-Message"))
}
