quorate_room(commands
  HEADERS archive_commands.h archive_page.h backup_run.h check_writes.h command_line.h commands.h completion.h
    completion_scripts.h endpoints.h exit.h numbers.h operations.h program.h progress_line.h restore_flags.h
    restore_receipt.h restore_source.h
    second_store.h secrets.h session.h txn_text.h
  SOURCES archive_commands.cc archive_page.cc auth_commands.cc backup_commands.cc backup_run.cc check_command.cc
    check_store_command.cc check_writes.cc cluster_health_command.cc command_line.cc completion.cc
    completion_scripts.cc copy_command.cc directory_commands.cc endpoint_commands.cc help.cc key_commands.cc
    lease_commands.cc maintenance_commands.cc member_commands.cc mirror_command.cc numbers.cc operations.cc
    program.cc progress_line.cc put_back_command.cc queue_commands.cc restore_commands.cc restore_receipt.cc
    restore_source.cc second_store.cc
    secrets.cc session.cc snapshot_commands.cc
    txn_text.cc verify_command.cc watch_command.cc
  USES base io net proto membership etcdclient ctl_output ctl_objectstore ctl_offline ctl_backup
  LINKS vendor::json)
target_compile_definitions(quorate_ctl_commands PRIVATE QUORATE_VERSION="${PROJECT_VERSION}" QUORATE_ETCD_VERSION="3.6.14")
