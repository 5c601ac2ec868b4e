// ChangeSearch: lists the archived changes to a prefix, so that a user can choose a restore point.
//
// Errors: the store's.
// Thread: one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "backup/archive/archive_catalog.h"
#include "backup/archive/archive_object.h"
#include "backup/archive/store_pool.h"

namespace quorate::backup::restore {

struct ChangeQuery {
  std::string prefix;
  snapshot::ArchiveTime from;  // both inclusive
  snapshot::ArchiveTime until;
  bool only_deletions = false;
  std::size_t revisions_max = 1000;
  std::size_t keys_max = 10;  // that are named for each revision
};

struct ChangedKey {
  std::string key;
  bool deleted = false;
  std::size_t value_bytes = 0;
};

struct FoundRevision {
  std::string folder;
  std::string timeline;
  std::int64_t revision = 0;
  snapshot::ArchiveTime at;
  // Set if the archiver was down. The change was then made between this time and `at`.
  std::optional<snapshot::ArchiveTime> after;
  std::size_t puts = 0;
  std::size_t deletions = 0;
  std::string deleted_prefix;  // the longest prefix that all deleted keys share
  std::vector<ChangedKey> keys;
};

// Consecutive revisions that were searched.
struct SearchedSpan {
  std::string timeline;
  std::int64_t first = 0;
  std::int64_t last = 0;
};

struct FoundChanges {
  std::deque<FoundRevision> revisions;  // the newest revisions_max; line by line, oldest first
  // These two cover the whole range. Among equally large deletions, the newest counts.
  std::optional<FoundRevision> largest_deletion;
  std::size_t deleting_revisions = 0;
  std::vector<SearchedSpan> searched;
  std::size_t omitted = 0;       // older revisions that match
  std::optional<Error> skipped;  // why the last unusable segment was not searched
};

struct SegmentAccess {
  objectstore::ObjectStore& store;
  archive::FindKey find_key;
  bool sealed_only = false;
  // Makes a pool for fetching this many segments; it may return null.
  std::function<Result<std::unique_ptr<archive::StorePool>>(std::size_t segments)> make_pool;
};

Result<FoundChanges> SearchChanges(std::vector<archive::ArchiveLine> lines,
                                   const ChangeQuery& query, const SegmentAccess& access);

}  // namespace quorate::backup::restore
