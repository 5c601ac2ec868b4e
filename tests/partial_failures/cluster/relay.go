package cluster

import (
	"bytes"
	"net"
	"time"
)

// A relay forwards connections to a member's peer port, and delays the bytes in each direction.
type relay struct {
	listener net.Listener
	target   string
	delay    time.Duration
}

// Up to 16 MiB are in flight in each direction. Beyond that the sender waits, as it does for a TCP window.
const chunkBytes, chunksInFlight = 32 << 10, 512

type chunk struct {
	data []byte
	due  time.Time
}

func startRelay(address, target string, delay time.Duration) (*relay, error) {
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return nil, err
	}
	r := &relay{listener, target, delay}
	go r.accept()
	return r, nil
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
	member, err := net.Dial("tcp", r.target)
	if err != nil {
		caller.Close()
		return
	}
	go r.forward(caller, member)
	r.forward(member, caller)
}

func (r *relay) forward(from, to net.Conn) {
	chunks := make(chan chunk, chunksInFlight)
	defer close(chunks)
	go deliver(chunks, to)
	buffer := make([]byte, chunkBytes)
	for {
		n, err := from.Read(buffer)
		if err != nil {
			return
		}
		chunks <- chunk{bytes.Clone(buffer[:n]), time.Now().Add(r.delay)}
	}
}

func deliver(chunks <-chan chunk, to net.Conn) {
	defer to.Close()
	for chunk := range chunks {
		time.Sleep(time.Until(chunk.due))
		_, _ = to.Write(chunk.data) // after an error, the opposite direction fails too and closes the sender
	}
}
