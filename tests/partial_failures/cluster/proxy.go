package cluster

import (
	"io"
	"net"
)

// NewProxyAddress returns an address that refuses connections until it is passed to StartProxy.
func (c *Cluster) NewProxyAddress() string { return address(proxyPort + int(c.proxies.Add(1))) }

// StartProxy forwards each client connection to the first of the candidates that accepts it, or else closes it.
func StartProxy(address string, candidates func() []*Member) (io.Closer, error) {
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return nil, err
	}
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			go proxy(client, candidates())
		}
	}()
	return listener, nil
}

func proxy(client net.Conn, candidates []*Member) {
	defer client.Close()
	for _, member := range candidates {
		server, err := net.Dial("tcp", member.Address)
		if err != nil {
			continue
		}
		go func() {
			defer server.Close()
			_, _ = io.Copy(server, client) // an error ends the connection, like its end
		}()
		_, _ = io.Copy(client, server)
		return
	}
}
