package cluster

import (
	"bytes"
	"net"
	"time"
)

// A relay forwards connections to a port of a member, with the delay and the faults of its links.
type relay struct {
	listener net.Listener
	target   string
	cluster  *Cluster
	member   *Member
}

// Up to 16 MiB are in flight in each direction. Beyond that the sender waits, as it does for a TCP window.
const chunkBytes, chunksInFlight = 32 << 10, 512

type chunk struct {
	data []byte
	due  time.Time
}

func (c *Cluster) usesRelays() bool {
	return c.options.FaultyLinks || c.options.RoundTrip > 0
}

// StartClientRelay returns an address that is one round trip away from the member. It cannot be used with FaultyLinks.
func (c *Cluster) StartClientRelay(member *Member) (string, error) {
	listener, err := net.Listen("tcp", c.NewProxyAddress())
	if err != nil {
		return "", err
	}
	r := &relay{listener, member.Address, c, member}
	c.relays = append(c.relays, r)
	go r.accept()
	return listener.Addr().String(), nil
}

func (r *relay) accept() {
	for {
		caller, err := r.listener.Accept()
		if err != nil {
			return
		}
		go r.connect(caller)
	}
}

func (r *relay) connect(caller net.Conn) {
	in, out := &Link{}, &Link{}
	if r.cluster.options.FaultyLinks { // the search takes long beside thousands of client connections
		from := r.cluster.findCaller(caller)
		if from == nil {
			caller.Close()
			return
		}
		in, out = r.cluster.Link(from, r.member), r.cluster.Link(r.member, from)
	}
	member, err := net.Dial("tcp", r.target)
	if err != nil {
		caller.Close()
		return
	}
	go r.forward(caller, member, in)
	r.forward(member, caller, out)
}

func (r *relay) forward(from, to net.Conn, link *Link) {
	chunks := make(chan chunk, chunksInFlight)
	defer close(chunks)
	go deliver(chunks, to, link)
	buffer := make([]byte, chunkBytes)
	for {
		n, err := from.Read(buffer)
		if err != nil {
			return
		}
		chunks <- chunk{bytes.Clone(buffer[:n]), time.Now().Add(r.cluster.options.RoundTrip / 2)}
	}
}

func deliver(chunks <-chan chunk, to net.Conn, link *Link) {
	defer to.Close()
	defer link.carry(0) // a cut link carries no FIN either
	for chunk := range chunks {
		SleepUntil(chunk.due)
		link.carry(len(chunk.data))
		_, _ = to.Write(chunk.data) // after an error, the opposite direction fails too and closes the sender
	}
}
