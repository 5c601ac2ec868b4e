quorate_library(discovery
  SOURCES discovery.cc dns_cluster.cc grpc_call.cc join.cc key_registry.cc url_registry.cc
  USES base proto io tls net http membership
  LINKS vendor::nghttp2 vendor::json)
