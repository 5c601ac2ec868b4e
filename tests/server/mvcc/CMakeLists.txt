quorate_test(mvcc
  SOURCES compaction_steps_test.cc
    compaction_test.cc fixture.cc index_checkpoint_test.cc key_index_test.cc key_tree_test.cc record_test.cc
    history_cursor_test.cc reader_pool_test.cc range_task_test.cc record_cache_test.cc store_property_test.cc store_test.cc
  USES base mvcc proto storage LABELS unit)
