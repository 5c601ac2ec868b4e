// UndeletePlanner: chooses the deleted objects of a versioned bucket that return, and their order.
//
//   UndeletePlanner planner(since);
//   store.ScanVersions(query, [&](VersionedObject object) { planner.Add(object); return true; });
//   for (const auto& step : planner.Finish().steps) TRY(store.Undelete(step));
//
// Backups, segments and records state facts that stay true, so it does no harm if those return that
// retention has deleted. Harm comes from data that returns without what qualifies it. ARCHIVE.md
// has the rules.
//
// Thread: one. It does no I/O.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "backup/objectstore/versioned_store.h"

namespace quorate::backup::archive {

// UndeleteCount: a number of deleted objects, and when they were deleted.
struct UndeleteCount {
  std::size_t objects = 0;
  std::size_t backups = 0;
  std::size_t segments = 0;
  objectstore::Instant first = objectstore::Instant::max();
  objectstore::Instant last = objectstore::Instant::min();
};

struct UndeletePlan {
  // Records, the archive, snapshots and manifests. Each step must be done before the next begins,
  // so that a backup is not listed before everything that continues it.
  std::array<std::vector<objectstore::VersionedObject>, 4> steps;
  std::map<std::string, UndeleteCount> folders;  // what returns, by the folder of its cluster
  // What stays deleted:
  UndeleteCount earlier;   // it was deleted before `since`
  UndeleteCount expired;   // the bucket has no version of it any more
  UndeleteCount replaced;  // the archiver has numbered its lines from 1 again
};

class UndeletePlanner {
 public:
  // since: nullopt: the time of the deletion does not matter.
  explicit UndeletePlanner(std::optional<objectstore::Instant> since) : since_(since) {}

  // Takes existing objects too. Ignores those that a restore does not need.
  void Add(objectstore::VersionedObject object);
  UndeletePlan Finish();

 private:
  // The index of its step.
  enum class Kind : std::uint8_t { kRecord, kArchive, kSnapshot, kManifest };
  struct Candidate {
    Kind kind;
    std::string folder;  // of its cluster; for handovers and restore receipts, of its name
    objectstore::VersionedObject object;
  };
  // Label: the timeline marker with which a line starts.
  struct Label {
    std::uint32_t line = 0;
    objectstore::Instant written;
    std::optional<objectstore::Instant> deleted;
  };
  // Selection: what was deleted since the given time.
  struct Selection {
    std::set<std::string> folders;  // with all folders above them
    std::set<std::string> backups;
    std::map<std::string, objectstore::Instant> archived_from;  // by folder
  };

  static std::optional<Candidate> Classify(objectstore::VersionedObject object);
  static bool IsNeededBy(const Selection& selection, const Candidate& candidate);
  static void Count(const Candidate& candidate, UndeleteCount& count);
  bool IsRecent(const Candidate& candidate) const;
  bool IsOfReplacedLine(const Candidate& candidate) const;
  Selection Select() const;

  std::optional<objectstore::Instant> since_;
  std::vector<Candidate> candidates_;
  std::map<std::pair<std::string, std::uint64_t>, std::vector<Label>>
      labels_;  // by folder and cluster ID
};

}  // namespace quorate::backup::archive
