quorate_room(offline
  HEADERS etcd_directory.h hash_kv.h history_rows.h history_seam.h inventory.h later_history.h newest_changes.h past_keys.h restore.h restored_database.h snapshot_status.h verify.h verify_store.h
  SOURCES etcd_directory.cc hash_kv.cc history_rows.cc inventory.cc newest_changes.cc past_keys.cc restore.cc restored_database.cc snapshot_status.cc verify.cc verify_store.cc
  USES base io proto raft wire wal bolt storage snapshot mvcc membership)
