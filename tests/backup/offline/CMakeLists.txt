quorate_test(backup_offline SOURCES etcd_directory_test.cc key_space_test.cc restore_test.cc verify_test.cc
  USES backup_offline wal wire bolt membership mvcc storage proto io base sim test_peers LABELS unit)
quorate_test(backup_offline_conformance APART SOURCES etcd_test.cc
  USES backup_offline io base test_peers LABELS conformance)
add_dependencies(backup_offline_conformance_test quoratectl quorate-server)
