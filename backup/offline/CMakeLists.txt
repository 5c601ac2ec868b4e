quorate_library(backup_offline
  SOURCES completeness.cc directory_snapshot.cc
    etcd_directory.cc hash_kv.cc history_audit.cc history_rows.cc inventory.cc key_space.cc
    live_keys.cc newest_changes.cc past_keys.cc receive_snapshot.cc restore.cc restored_database.cc root_login.cc
    snapshot_status.cc store_writer.cc verify.cc verify_store.cc
  USES base proto io storage auth mvcc lease raft membership apply wire wal load bolt snapshot)
