quorate_library(ctl_etcd_commands
  SOURCES auth_commands.cc check_command.cc check_writes.cc cluster_health_command.cc directory_commands.cc
    endpoint_commands.cc key_commands.cc lease_commands.cc maintenance_commands.cc member_commands.cc
    mirror_command.cc operations.cc queue_commands.cc snapshot_commands.cc txn_text.cc watch_command.cc
  USES base proto etcdclient membership backup_objectstore backup_offline ctl_output ctl_cli)
target_compile_definitions(quorate_ctl_etcd_commands PRIVATE QUORATE_VERSION="${PROJECT_VERSION}")
target_compile_definitions(quorate_ctl_etcd_commands PRIVATE QUORATE_ETCD_VERSION="3.6.14")
