quorate_library(mvcc
  SOURCES compaction.cc hash_task.cc maintenance.cc row_digests.cc
    entry_arena.cc index_checkpoint.cc key_index.cc key_tree.cc range.cc record.cc record_cache.cc
    restore.cc revision_id.cc store.cc write_txn.cc
  USES base proto storage)
