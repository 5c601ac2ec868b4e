package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"net"
	"net/http"
	"sync/atomic"
	"syscall"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"

	"quorate.dev/tests/partial_failures/cluster"
)

// Without authentication, the server tells clients apart by their source addresses.
var (
	quietHost  = &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)}}
	greedyHost = &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 2)}}
)

// crowdedHost is greedyHost with small send buffers. Hundreds of large requests that wait in the kernel would exhaust
// its TCP memory, and it would drop the packets of members and quiet clients too.
var crowdedHost = &net.Dialer{LocalAddr: greedyHost.LocalAddr, Control: func(_, _ string, conn syscall.RawConn) error {
	var err error
	controlErr := conn.Control(func(fd uintptr) { err = syscall.SetsockoptInt(int(fd), syscall.SOL_SOCKET, syscall.SO_SNDBUF, 128<<10) })
	return errors.Join(controlErr, err)
}}

// The HTTP/2 window of a stream that is not read. The rest of its data stays with the server.
const stuckWindowBytes = 64 << 10

var reconnectQuickly = grpc.WithConnectParams(grpc.ConnectParams{
	Backoff:           backoff.Config{BaseDelay: 100 * time.Millisecond, Multiplier: 1.6, MaxDelay: time.Second},
	MinConnectTimeout: time.Minute,
})

// newClient makes etcd's client, which connects in the background. The run closes it.
func (r *run) newClient(from *net.Dialer, members ...*cluster.Member) *clientv3.Client {
	return r.newClientWith(func(ctx context.Context, address string) (net.Conn, error) {
		return from.DialContext(ctx, "tcp", address)
	}, members...)
}

// newServiceClient has one address, like the client of a Kubernetes Service. Its first connection goes to this member,
// and each later one to any running member, as if readiness had no effect yet.
func (r *run) newServiceClient(first *cluster.Member) *clientv3.Client {
	var connected atomic.Bool
	return r.newClientWith(func(ctx context.Context, address string) (conn net.Conn, err error) {
		if !connected.Swap(true) {
			return quietHost.DialContext(ctx, "tcp", address)
		}
		r.reconnects.Add(1)
		for _, i := range rand.Perm(len(r.cluster.Members)) {
			if conn, err = quietHost.DialContext(ctx, "tcp", r.cluster.Members[i].Address); err == nil {
				break
			}
		}
		return conn, err
	}, first)
}

type dialer = func(ctx context.Context, address string) (net.Conn, error)

func (r *run) newClientWith(dial dialer, members ...*cluster.Member) *clientv3.Client {
	config := clientv3.Config{
		TLS:         r.cluster.TLS,
		DialTimeout: leaseTTL, // also limits the wait for a lease's first renewal
		DialOptions: []grpc.DialOption{grpc.WithContextDialer(dial), reconnectQuickly},
		Logger:      zap.NewNop(),
	}
	for _, member := range members {
		config.Endpoints = append(config.Endpoints, member.ClientURL)
	}
	client, err := clientv3.New(config)
	if err != nil {
		log.Panicf("invalid client configuration: %v", err)
	}
	r.closers = append(r.closers, client)
	return client
}

func (r *run) newHTTPClient(from *net.Dialer) *http.Client {
	return &http.Client{Transport: &http.Transport{DialContext: from.DialContext, TLSClientConfig: r.cluster.TLS.Clone()}}
}

// readResponse returns the body also with the error for a status other than 200.
func readResponse(response *http.Response, err error) (string, error) {
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %s", response.Status, body)
	}
	return string(body), err
}

// A greedyConn is for raw gRPC stubs. Unlike etcd's client, they neither retry nor read ahead.
type greedyConn struct {
	*grpc.ClientConn
	dials atomic.Int64
}

func (r *run) newGreedyConn(member *cluster.Member, options ...grpc.DialOption) *greedyConn {
	conn := &greedyConn{}
	dial := grpc.WithContextDialer(func(ctx context.Context, address string) (net.Conn, error) {
		conn.dials.Add(1)
		return greedyHost.DialContext(ctx, "tcp", address)
	})
	security := insecure.NewCredentials()
	if r.cluster.TLS != nil {
		security = credentials.NewTLS(r.cluster.TLS)
	}
	options = append(options, dial, reconnectQuickly, grpc.WithTransportCredentials(security))
	var err error
	if conn.ClientConn, err = grpc.NewClient("passthrough:///"+member.Address, options...); err != nil {
		log.Panicf("invalid client configuration: %v", err)
	}
	r.closers = append(r.closers, conn)
	return conn
}

// isRefusal also compares the text, because a stream can end with "too many requests" and the code Unknown.
func isRefusal(err error) bool {
	s := status.Convert(err)
	return s.Code() == codes.ResourceExhausted || s.Message() == rpctypes.ErrTooManyRequests.Error()
}
