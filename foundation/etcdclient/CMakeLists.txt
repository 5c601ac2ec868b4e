quorate_library(etcdclient
  SOURCES connection.cc credentials.cc dialer.cc endpoint.cc grpc_client.cc grpc_stream.cc handshake.cc held_lease.cc
    pipeline.cc queue.cc renewal.cc retry.cc round.cc snapshot.cc typed.cc watch.cc
  USES base proto tls net
  LINKS vendor::grpc)
