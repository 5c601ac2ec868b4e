quorate_room(etcdclient
  HEADERS client.h connection.h endpoint.h grpc_client.h grpc_stream.h handshake.h held_lease.h key_range.h method.h pipeline.h queue.h renewal.h
    retry.h snapshot.h watch.h
  SOURCES connection.cc endpoint.cc grpc_client.cc grpc_stream.cc handshake.cc held_lease.cc pipeline.cc queue.cc renewal.cc retry.cc
    snapshot.cc typed.cc watch.cc
  USES base proto
  LINKS vendor::grpc)
