// ArchivedHistory: replays the segments of a RestorePlan as the rows that a restore writes after
// the snapshot.
//
//   auto history = TRY(ArchivedHistory::Open(store, plan, target, {}));
//   options.later = history.get();
//   TRY(Restore(store, plan.backup, disk, options, ...));
//
// Each segment is checked against the revision before it. If the backup's revision is in a segment
// that cannot be decrypted, the next segment must have a RevisionDigest, or Replay fails.
//
// A segment that is damaged in two reads gets a marker (snapshot/damage.h).
//
// Only one segment is decompressed at a time. SegmentFetcher prefetches the next ones.
//
// Ownership: borrows the store.
// Thread: one.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "backup/archive/archive_object.h"
#include "backup/archive/restore_plan.h"
#include "backup/archive/segment_fetcher.h"
#include "backup/objectstore/object_store.h"
#include "backup/offline/later_history.h"

namespace quorate::backup::restore {

class ArchivedHistory final : public offline::LaterHistory {
 public:
  // Resolves the target to a revision. `pool` prefetches segments and may be null. Errors: also
  // kOutOfRange for a time within an UntimedSpan.
  static Result<std::unique_ptr<ArchivedHistory>> Open(
      objectstore::ObjectStore& store, archive::RestorePlan plan,
      const archive::RestoreTarget& target, archive::FindKey find_key,
      std::unique_ptr<archive::StorePool> pool = nullptr);

  std::int64_t last() const override { return legs_.back().last; }
  std::int64_t last_of_snapshot() const override { return legs_.front().last; }
  Status Replay(std::int64_t revision,
                const std::function<Status(const offline::LaterRow&)>& visit) override;
  bool Follows(const std::vector<offline::LaterRow>& rows, bool compacted) const override;
  const std::map<std::int64_t, std::int64_t>& leases() const override { return leases_; }
  void NoteAuthRevision(std::int64_t revision) override { auth_revision_ = revision; }

  // The timestamp of the last restored revision; nullopt: it is the backup's revision.
  std::optional<snapshot::ArchiveTime> at() const { return at_; }
  // The time up to which the restored state has every write. It may read one segment.
  Result<snapshot::ArchiveTime> FindCompleteUntil();
  bool crosses_fork() const { return legs_.size() > 1; }
  // After Replay: whether users or roles have changed since the backup. A restore always uses those
  // of the backup.
  bool users_changed() const {
    return auth_revision_ != 0 && newest_auth_revision_ > auth_revision_;
  }

 private:
  using Visit = std::function<Status(const offline::LaterRow&)>;
  // Leg: the part of the replay that is on one timeline.
  struct Leg {
    std::string timeline;
    std::size_t begin = 0;  // in segments_
    std::size_t end = 0;
    std::int64_t base = 0;  // the revision at which it starts
    std::int64_t last = 0;
    std::string fork_point{};  // as in SegmentHead; empty for the first leg
  };
  // Cursor: how far a replay has come.
  struct Cursor {
    std::int64_t snapshot = 0;  // the revision passed to Replay
    std::int64_t next = 0;
    archive::RevisionDigest replayed{};  // of the revision before `next`
  };

  ArchivedHistory(objectstore::ObjectStore& store, archive::RestorePlan plan,
                  archive::FindKey find_key, std::unique_ptr<archive::StorePool> pool);

  // Returns nullopt if the segment is unusable and the restore does not need its changes.
  Result<std::optional<archive::Segment>> Read(const Leg& leg, std::size_t index, bool needed);
  Result<archive::Segment> Download(std::size_t index);
  Status ReplayLeg(const Leg& leg, Cursor& cursor, const Visit& visit);
  Status FindRevisionAt(snapshot::ArchiveTime time);

  objectstore::ObjectStore& store_;
  const archive::RestorePlan plan_;
  std::vector<archive::StoredSegment> segments_;  // of all legs
  std::vector<Leg> legs_;
  archive::SegmentFetcher fetcher_;
  archive::FindKey find_key_;
  snapshot::ArchiveTime created_;                        // the time of the last leg's base
  std::optional<snapshot::ArchiveTime> complete_until_;  // nullopt: a segment must tell
  std::optional<snapshot::ArchiveTime> at_;
  archive::LeaseTtls leases_;
  std::optional<Error> skipped_;           // why Read last returned nullopt
  archive::RevisionDigest base_digest_;    // what the archive expects of the snapshot's revision
  std::int64_t auth_revision_ = 0;         // of the backup
  std::int64_t newest_auth_revision_ = 0;  // the highest one recorded in the archive
};

}  // namespace quorate::backup::restore
