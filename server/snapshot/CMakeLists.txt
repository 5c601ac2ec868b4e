quorate_library(snapshot
  SOURCES conf_state.cc content_hash.cc database_checksums.cc etcd_barrier.cc export.cc file_stream.cc import.cc
    importer.cc member_rows.cc snap_file.cc
  USES base io storage mvcc raft membership wire bolt
  LINKS vendor::json)
