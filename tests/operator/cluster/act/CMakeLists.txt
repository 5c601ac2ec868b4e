# One cluster under the operator's loop beside a simulated Kubernetes; its members are simulated, or real processes.
quorate_test_library(operated_cluster SOURCES operated_cluster.cc
  USES operator_act operator_controllers operator_runtime operator_observe operator_status operator_plan operator_api operator_kube
    etcdclient sim_cluster sim_kube sim io base proto operator_controllers_cluster
  LINKS vendor::json)
quorate_test_library(real_members SOURCES real_members.cc USES operated_cluster test_peers proto LINKS vendor::json)

quorate_test(operator_act SOURCES admission_test.cc self_healing_test.cc etcd_pod_test.cc last_backup_test.cc loop_test.cc
    pod_revision_test.cc pod_template_test.cc pod_test.cc rebuild_test.cc restore_test.cc spec_change_test.cc total_loss_test.cc update_test.cc
    warnings_test.cc bad_spec_test.cc managed_source_test.cc upkeep_test.cc
  USES operated_cluster operator_controllers_cluster operator_controllers_restore LINKS vendor::json vendor::mimalloc LABELS unit sim COST 150)
quorate_test(operator_planned_stop SOURCES planned_stop_test.cc
  USES operated_cluster operator_controllers_cluster LINKS vendor::json vendor::mimalloc LABELS unit sim)
quorate_test(operator_migration SOURCES checked_writer.cc migration_test.cc server_change_test.cc
  USES real_members operator_controllers_cluster LINKS vendor::json LABELS slow)
add_dependencies(operator_migration_test quorate-server)
quorate_test(operator_encryption APART SOURCES encryption_test.cc
  USES real_members net operator_controllers_cluster LINKS vendor::json LABELS conformance TIMEOUT 400)
add_dependencies(operator_encryption_test quorate-server)
