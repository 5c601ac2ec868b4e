quorate_room(base
  HEADERS backup_contract.h bounded_queue.h bytes.h check.h content_md5.h crc32c.h digest.h duration.h etcd_errors.h exit_code.h fields.h ids.h json_nesting.h json_text.h line_limit.h log.h mutex.h replace.h restored_hash.h result.h signature.h site.h strong_id.h wake_batch.h
  SOURCES backup_contract.cc bytes.cc check.cc content_md5.cc crc32c.cc digest.cc duration.cc json_nesting.cc json_text.cc line_limit.cc log.cc result.cc signature.cc wake_batch.cc
  LINKS vendor::json vendor::spdlog vendor::openssl)
