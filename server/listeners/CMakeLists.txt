quorate_library(listeners
  SOURCES client_tracker.cc fitness_route.cc member_tls.cc peer_port.cc plaintext_peers.cc ports.cc tls_status.cc
  USES base tls net http membership fitness rpc api api_monitoring api_coordination api_admin config guard process boot
    peer
  LINKS vendor::json)
