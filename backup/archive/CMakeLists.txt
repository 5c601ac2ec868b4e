quorate_library(backup_archive
  SOURCES archive_catalog.cc archive_copier.cc archive_object.cc archive_orphans.cc archive_position.cc
    archive_report.cc archive_segment.cc archive_survey.cc archive_trim.cc archiver.cc change_stream.cc
    close_timeline.cc cluster_manifests.cc copy_archive.cc copy_order.cc followed_member.cc
    inherited_history.cc lineage.cc origins.cc recorded_fork.cc reread_revision.cc
    resolver.cc restore_plan.cc revision_digest.cc segment_fetcher.cc
    segment_keys.cc store_contents.cc store_pool.cc store_positions.cc store_query.cc traces.cc undelete.cc
    untracked_backups.cc
    ../legacy/ancestor_search.cc ../legacy/earlier_revision.cc ../legacy/fork_search.cc ../legacy/lineage.cc
  USES base etcdclient io backup_codec backup_contract backup_objectstore backup_snapshot
  LINKS vendor::json vendor::prometheus)
