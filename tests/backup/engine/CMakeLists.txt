quorate_test(ctl_backup SOURCES archive_catalog_test.cc archive_copier_test.cc archive_history_test.cc archive_orphans_test.cc archive_segment_test.cc catalog_test.cc copy_test.cc damage_test.cc downgrade_test.cc fetch_test.cc keys_test.cc incomplete_backups_test.cc manifest_test.cc rate_limiter_test.cc plain_test.cc read_ahead_test.cc save_test.cc seal_test.cc zstd_stream_test.cc
  USES backup_snapshot test_peers backup_restore LINKS vendor::zlib LABELS unit)
quorate_test(ctl_backup_stores SOURCES inventory_test.cc random_stores_test.cc disk_space_test.cc samples_test.cc stopped_test.cc tampered_test.cc in_process_member.cc
  USES backup_snapshot apply snapshot storage mvcc wal sim test_peers backup_restore LABELS unit)
quorate_test(ctl_backup_histories SOURCES archiver_faults_test.cc backup_world.cc histories_test.cc model_cluster.cc
    missing_keys_test.cc store_errors_test.cc timelines_test.cc
  USES backup_snapshot bolt mvcc sim backup_restore LABELS unit)
quorate_test(ctl_backup_faults APART SOURCES store_faults_test.cc in_process_member.cc
  USES backup_snapshot apply snapshot storage mvcc wal sim test_peers backup_restore LABELS conformance TIMEOUT 120)
quorate_test(ctl_backup_live APART SOURCES backup_test.cc USES base test_peers LABELS conformance TIMEOUT 120)
add_dependencies(ctl_backup_live_test quoratectl)
quorate_test(ctl_backup_inventory APART SOURCES live_inventory_test.cc USES backup_snapshot test_peers backup_restore LABELS conformance)
add_dependencies(ctl_backup_inventory_test quorate-server)
quorate_test(ctl_archive APART SOURCES archive_test.cc USES backup_snapshot test_peers backup_restore LABELS conformance TIMEOUT 120)
add_dependencies(ctl_archive_test quorate-server)
quorate_test(ctl_backup_killed APART SOURCES killed_test.cc USES backup_snapshot test_peers LABELS conformance TIMEOUT 300)
add_dependencies(ctl_backup_killed_test quoratectl quorate-server)
quorate_test(ctl_put_back SOURCES key_restore_test.cc USES backup_snapshot test_peers backup_restore LINKS vendor::json LABELS conformance)
add_dependencies(ctl_put_back_test quorate-server quoratectl)
