package main

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"quorate.dev/tests/partial_failures/cluster"
)

// A route is a way to connect. On each, the client's first connections reach the target, so no client escapes the
// fault by luck.
type route string

const oneEndpoint, allEndpoints, balanced route = "one", "all", "balancer"

var routes = []route{oneEndpoint, allEndpoints, balanced}

func (m *matrixRun) endpointsFor(way route) []string {
	if way == balanced {
		return []string{m.balancer}
	}
	endpoints := []string{m.target.Address}
	if way == allEndpoints {
		for range m.others {
			endpoints = append(endpoints, m.cluster.NewProxyAddress())
		}
	}
	return endpoints
}

// openOtherEndpoints is called when the client has its streams. Until then, all endpoints but the first refuse it.
func (m *matrixRun) openOtherEndpoints(c *cell) error {
	for i, address := range c.endpoints[1:] {
		err := m.startProxy(address, func() []*cluster.Member {
			time.Sleep(400 * time.Millisecond) // a new etcdctl takes the endpoint that answers first
			return m.others[i : i+1]
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func (m *matrixRun) startProxy(address string, candidates func() []*cluster.Member) error {
	proxy, err := cluster.StartProxy(address, candidates)
	if err == nil {
		m.quiet.Go(func() {
			<-m.quiet.ctx.Done()
			proxy.Close()
		})
	}
	return err
}

// startBalancer works like a Kubernetes Service: open connections stay, and new ones go only to ready members. It
// prefers the target. Only a member with a fault can fail its probes, so that a busy machine does not empty the pool.
func (m *matrixRun) startBalancer() error {
	members := slices.Concat([]*cluster.Member{m.target}, m.others)
	failures := make([]atomic.Int64, len(members))
	client := m.newHTTPClient(quietHost)
	client.Timeout = time.Second
	for i, member := range members {
		m.quiet.repeat(250*time.Millisecond, func(context.Context) {
			if !m.faultBegun.Load() || (member != m.target && !m.fault.hitsAll) {
				return
			}
			if _, err := readResponse(client.Get(member.ClientURL + "/readyz")); err != nil {
				failures[i].Add(1)
			} else {
				failures[i].Store(0)
			}
		})
	}
	m.balancer = m.cluster.NewProxyAddress()
	return m.startProxy(m.balancer, func() (ready []*cluster.Member) {
		for i, member := range members {
			if failures[i].Load() < 2 {
				ready = append(ready, member)
			}
		}
		return ready
	})
}
