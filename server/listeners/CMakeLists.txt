quorate_library(listeners
  SOURCES client_tracker.cc member_tls.cc peer_port.cc plaintext_peers.cc ports.cc tls_status.cc
  USES base tls net http membership rpc api config guard process boot peer
  LINKS vendor::json)
