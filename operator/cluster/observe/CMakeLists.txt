quorate_library(operator_observe
  SOURCES database_usage.cc etcd_responses.cc authentication.cc facts.cc former_clients.cc handshakes.cc login_refusal.cc member_nodes.cc network_policy.cc observer.cc foreign_members.cc planned_backup.cc
    restore_source.cc server_facts.cc volume_node.cc identity.cc quota_usage.cc overlapping_budgets.cc
  USES base proto etcdclient io backup_contract operator_api operator_kube operator_model operator_plan operator_pki
  LINKS vendor::json)
