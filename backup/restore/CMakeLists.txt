quorate_library(backup_restore
  SOURCES archive_history.cc change_search.cc deleted_accounts.cc key_restore.cc restore.cc disk_space.cc
    deletion_watch.cc handover.cc scratch_disk.cc source.cc stop_history.cc
    ../legacy/stop_guesses.cc
  USES base etcdclient io backup_contract backup_objectstore backup_offline backup_snapshot backup_archive
  LINKS vendor::json)
