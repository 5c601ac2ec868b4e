quorate_room(observe
  HEADERS answers.h authentication.h comeback.h facts.h former_clients.h handshakes.h member_nodes.h network_policy.h observer.h outside.h planned_backup.h
    restore_source.h server_facts.h volume_node.h identity.h
  SOURCES answers.cc authentication.cc comeback.cc facts.cc former_clients.cc handshakes.cc member_nodes.cc network_policy.cc observer.cc outside.cc planned_backup.cc
    restore_source.cc server_facts.cc volume_node.cc identity.cc
  USES base io operator_kube operator_api operator_plan operator_tls etcdclient
  LINKS vendor::json)
