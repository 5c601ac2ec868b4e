quorate_test(snapshot SOURCES file_stream_test.cc snapshot_test.cc
  USES snapshot membership mvcc storage bolt raft io base sim LABELS unit)
quorate_test(snapshot_conformance APART SOURCES etcd_test.cc
  USES snapshot membership mvcc storage bolt raft proto io base test_peers LABELS conformance)
