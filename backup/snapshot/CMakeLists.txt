quorate_library(backup_snapshot
  SOURCES archive_time.cc catalog.cc closings.cc earlier_cluster.cc copy.cc damage.cc fetch.cc inventory_collector.cc incomplete_backups.cc
    deleted_backups.cc manifest.cc object_names.cc origin_records.cc recency.cc report.cc save.cc timeline.cc
    keep_marker.cc ../legacy/cluster_lineage.cc ../legacy/unrecorded_history.cc
  USES base etcdclient io backup_codec backup_contract backup_retention backup_objectstore backup_offline
  LINKS vendor::json)
