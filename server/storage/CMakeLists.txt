quorate_library(storage
  SOURCES batch.cc compaction_space.cc memory_backend.cc options.cc reclaimer.cc rocks_backend.cc rocks_engine.cc
  SIM_SOURCES batch.cc memory_backend.cc options.cc  # no RocksDB in the simulator
  USES base
  LINKS vendor::rocksdb)
