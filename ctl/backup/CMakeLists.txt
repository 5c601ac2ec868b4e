quorate_room(backup
  HEADERS archive_catalog.h archive_copier.h archive_history.h archive_object.h archive_orphans.h archive_position.h
    archive_report.h archive_segment.h archive_survey.h archive_time.h archive_trim.h archiver.h catalog.h
    change_stream.h cluster_lineage.h copy.h copy_archive.h fetch.h followed_member.h hex_text.h inflater.h
    inventory_questions.h key_command.h keys.h leftovers.h manifest.h object_names.h pace.h put_back.h read_ahead.h
    report.h restore.h restore_route.h room.h save.h seal.h segment_fetcher.h store_contents.h store_pool.h
    timeline.h write_once.h zstd_stream.h
  SOURCES archive_catalog.cc archive_copier.cc archive_history.cc archive_object.cc archive_orphans.cc
    archive_position.cc archive_report.cc archive_segment.cc archive_survey.cc archive_time.cc archive_trim.cc
    archiver.cc catalog.cc change_stream.cc cluster_lineage.cc copy.cc copy_archive.cc fetch.cc followed_member.cc
    inflater.cc inventory_questions.cc key_command.cc keys.cc leftovers.cc manifest.cc object_names.cc pace.cc
    put_back.cc read_ahead.cc report.cc restore.cc restore_route.cc room.cc save.cc seal.cc segment_fetcher.cc
    store_contents.cc store_pool.cc timeline.cc zstd_stream.cc
  USES base io etcdclient ctl_objectstore ctl_offline
  LINKS vendor::json vendor::openssl vendor::zlib vendor::zstd)
