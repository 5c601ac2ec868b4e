quorate_test(wal SOURCES crash_test.cc damage_test.cc purge_test.cc record_test.cc wal_test.cc
  USES wal raft io base sim LABELS unit sim)
quorate_test(wal_conformance SOURCES etcd_test.cc
  USES wal raft io base test_peers LABELS conformance)
