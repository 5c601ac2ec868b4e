quorate_library(app
  SOURCES authentication.cc client_api.cc client_snapshots.cc counting_observer.cc etcd_guard.cc make_guard.cc
    node_loop.cc node_network.cc process_services.cc room_options.cc server.cc server_environment.cc
  USES base io tls net storage auth mvcc membership apply wal node budget reads load api api_admission api_monitoring
    api_kv api_coordination api_admin config guard process snapshot statemachine boot peer listeners peerclient duties
    etcd2 gateway)

quorate_program(quorate-server SOURCES main.cc USES app proto tcp_proxy LINKS vendor::jemalloc)
quorate_link_with_lto(quorate-server)
