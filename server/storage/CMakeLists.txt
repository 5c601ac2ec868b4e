quorate_library(storage
  SOURCES backend.cc batch.cc compaction_space.cc held_writes.cc history_loader.cc memory_backend.cc options.cc
    reclaimer.cc rocks_backend.cc rocks_cursor.cc rocks_engine.cc rocks_options.cc
  SIM_SOURCES backend.cc batch.cc memory_backend.cc options.cc  # no RocksDB in the simulator
  USES base
  LINKS vendor::rocksdb)
