quorate_test(backup_engine SOURCES archive_catalog_test.cc archive_copier_test.cc archive_history_test.cc archive_orphans_test.cc archive_segment_test.cc catalog_test.cc copy_test.cc damage_test.cc encryption_downgrade_test.cc fetch_test.cc keys_test.cc incomplete_backups_test.cc manifest_test.cc pipeline_stage_test.cc rate_limiter_test.cc snapshot_file_test.cc read_ahead_test.cc save_test.cc seal_test.cc zstd_stream_test.cc
  USES backup_snapshot test_peers backup_restore LINKS vendor::zlib LABELS unit)
quorate_test(backup_databases SOURCES direct_restore_test.cc inventory_test.cc random_databases_test.cc disk_space_test.cc samples_test.cc crash_test.cc tampered_test.cc in_process_member.cc
  USES backup_snapshot apply snapshot storage mvcc wal sim test_peers backup_restore LABELS unit)
quorate_test(backup_histories SOURCES archiver_faults_test.cc backup_world.cc fork_search_test.cc histories_test.cc
    model_cluster.cc lineage_test.cc long_archive_test.cc missing_keys_test.cc position_test.cc resolver_test.cc
    origin_test.cc store_errors_test.cc timelines_test.cc untracked_test.cc
  USES backup_snapshot bolt mvcc sim test_peers backup_restore ctl_backup_commands LABELS unit COST 40)
quorate_test(backup_faults APART SOURCES store_faults_test.cc in_process_member.cc
  USES backup_snapshot apply snapshot storage mvcc wal sim test_peers backup_restore LABELS conformance TIMEOUT 120)
quorate_test(backup_handover SOURCES handover_records_test.cc handover_test.cc model_cluster.cc
  USES backup_snapshot bolt mvcc sim test_peers backup_restore ctl_backup_commands LABELS unit)
quorate_test(backup_undelete SOURCES undelete_test.cc unreadable_folders_test.cc backup_world.cc model_cluster.cc
  USES backup_snapshot bolt mvcc sim test_peers backup_restore ctl_backup_commands LABELS unit)
quorate_test(backup_locked_bucket APART SOURCES locked_bucket_test.cc USES base test_peers LABELS conformance TIMEOUT 300 COST 15)
add_dependencies(backup_locked_bucket_test quoratectl)
quorate_test(backup_live APART SOURCES backup_test.cc USES base test_peers LABELS conformance TIMEOUT 120)
add_dependencies(backup_live_test quoratectl quorate-server)
quorate_test(backup_inventory APART SOURCES live_inventory_test.cc USES backup_snapshot test_peers backup_restore LABELS conformance)
add_dependencies(backup_inventory_test quorate-server)
quorate_test(backup_archiver APART SOURCES archive_test.cc USES backup_snapshot test_peers backup_restore LABELS conformance TIMEOUT 120)
add_dependencies(backup_archiver_test quorate-server)
quorate_test(backup_kill APART SOURCES kill_test.cc USES backup_snapshot test_peers LABELS conformance TIMEOUT 300)
add_dependencies(backup_kill_test quoratectl quorate-server)
quorate_test(backup_key_restore SOURCES key_restore_test.cc USES backup_snapshot test_peers backup_restore LINKS vendor::json LABELS conformance)
add_dependencies(backup_key_restore_test quorate-server quoratectl)
