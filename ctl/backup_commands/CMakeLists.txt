quorate_library(ctl_backup_commands
  SOURCES archive_commands.cc archive_status_server.cc backup_commands.cc backup_run.cc catalog_command.cc
    changes_command.cc check_store_command.cc closing_commands.cc copy_command.cc kept_report.cc resolve_command.cc
    restore_commands.cc restore_keys_command.cc restore_receipt.cc restore_source.cc save_manifests_command.cc
    owner_commands.cc second_store.cc top_command.cc undelete_command.cc verify_command.cc
  USES base etcdclient io net http process backup_codec backup_contract backup_objectstore backup_offline backup_snapshot
    backup_archive backup_restore ctl_output ctl_cli
  LINKS vendor::json)
target_compile_definitions(quorate_ctl_backup_commands PRIVATE QUORATE_VERSION="${PROJECT_VERSION}")
