quorate_library(rpc
  SOURCES connection_memory.cc cors.cc grpc_wire.cc gzip.cc h2_connection.cc h2_http.cc h2_memory.cc h2_stream.cc handles.cc held_memory.cc host_list.cc loop_context.cc request_headers.cc request_messages.cc router.cc send_queue.cc server.cc
  USES base net http budget
  LINKS vendor::nghttp2)
