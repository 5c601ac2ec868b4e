quorate_test(operator_observe SOURCES facts_test.cc generated_names_test.cc member_nodes_test.cc network_policy_test.cc foreign_members_test.cc
    restore_source_test.cc server_facts_test.cc stored_objects_test.cc trimmed_objects_test.cc volume_node_test.cc
  USES operator_observe operator_pki operator_plan operator_api operator_kube operator_runtime etcdclient sim_kube sim io base
  LINKS vendor::json LABELS unit)
