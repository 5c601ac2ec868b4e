quorate_library(mvcc
  SOURCES cached_record.cc compaction.cc compare_task.cc entry_arena.cc hash_task.cc history_count.cc history_cursor.cc
    index_checkpoint.cc key_index.cc key_tree.cc
    digest_job.cc maintenance.cc range.cc range_count.cc range_scan.cc reader_pool.cc rope.cc
    range_task.cc ranking.cc record.cc record_cache.cc record_reader.cc
    restore.cc revision_id.cc row_digests.cc segment_meter.cc store.cc write_txn.cc
  USES base proto storage
  LINKS vendor::lz4)
