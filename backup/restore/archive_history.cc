#include "backup/restore/archive_history.h"

#include <algorithm>
#include <utility>

#include "backup/contract/failure.h"
#include "foundation/base/check.h"

namespace quorate::backup::restore {
namespace {

Error UntimedError(std::int64_t revision, snapshot::ArchiveTime from, snapshot::ArchiveTime until) {
  return {Code::kOutOfRange,
          "the archiver was not running from " + snapshot::ToText(from) + " to " +
              snapshot::ToText(until) +
              ", so the changes in between have no exact times; restore to one "
              "of these two times, or to revision " +
              std::to_string(revision) + " or a later one",
          backup_contract::kReasonInvalidArguments};
}

Error Gap(std::int64_t expected, const archive::RevisionChanges& changes) {
  return failure::Damaged("the archive has a gap: revision " + std::to_string(changes.revision) +
                          " follows where " + std::to_string(expected) + " is expected");
}

Error Diverged(std::int64_t revision) {
  return failure::Mismatch("the archive's segments belong to different histories: at revision " +
                           std::to_string(revision) +
                           " their changes differ, as after a recovery that lost changes; "
                           "restore to an earlier revision, or use a later backup");
}

Error Unverifiable(std::int64_t revision, const Error& cause) {
  return {cause.code,
          "cannot verify that the archive continues the backup at revision " +
              std::to_string(revision) +
              "; restore the backup alone, use a later backup, or make this segment "
              "readable: " +
              cause.message,
          cause.reason};
}

archive::RevisionDigest DigestOf(const archive::RevisionChanges& changes) {
  archive::RevisionDigest digest;
  for (const archive::Change& change : changes.changes) digest.Add(change.deleted, change.record);
  return digest;
}

}  // namespace

ArchivedHistory::ArchivedHistory(objectstore::ObjectStore& store, archive::RestorePlan plan,
                                 archive::FindKey find_key,
                                 std::unique_ptr<archive::StorePool> pool)
    : store_(store),
      plan_(std::move(plan)),
      fetcher_(store, plan_.chain.segments, std::move(pool)),
      find_key_(std::move(find_key)),
      created_(snapshot::CreatedAt(plan_.backup)) {}

Result<std::unique_ptr<ArchivedHistory>> ArchivedHistory::Open(
    objectstore::ObjectStore& store, archive::RestorePlan plan,
    const archive::RestoreTarget& target, archive::FindKey find_key,
    std::unique_ptr<archive::StorePool> pool) {
  CHECK(target.given());
  std::unique_ptr<ArchivedHistory> history(
      new ArchivedHistory(store, std::move(plan), std::move(find_key), std::move(pool)));
  const archive::SegmentChain& chain = history->plan_.chain;
  if (target.time && (chain.segments.empty() || chain.segments.back().until < *target.time)) {
    history->newest_auth_revision_ = chain.auth_revision;
  }
  history->last_ = target.revision;
  if (target.revision == 0) TRY(history->FindRevisionAt(*target.time));
  return history;
}

// Finds the newest revision that existed at `time`. It is almost always in the last segment. Only a
// segment that was written late can consist entirely of later timestamps.
Status ArchivedHistory::FindRevisionAt(snapshot::ArchiveTime time) {
  const std::int64_t base = plan_.backup.manifest.revision;
  last_ = base;
  for (std::size_t i = plan_.chain.segments.size(); i-- > 0;) {
    const archive::StoredSegment& stored = plan_.chain.segments[i];
    const bool needed = stored.last > base && time > std::max(stored.from, created_);
    const std::optional<archive::Segment> read = TRY(Read(i, needed));
    if (!read && stored.last <= base) break;
    if (!read) continue;
    const archive::Segment& segment = *read;
    const archive::SegmentHead& head = segment.head();
    std::optional<archive::RevisionChanges> next;  // the first one after `time`
    TRY(segment.ForEach([&](const archive::RevisionChanges& changes) -> Status {
      if (changes.revision > base && changes.at > time) {
        if (!next) next = changes;
        return {};
      }
      last_ = std::max(last_, changes.revision);
      if (changes.revision > base) at_ = changes.at;
      return {};
    }));
    if (next && next->revision <= head.late) {
      const snapshot::ArchiveTime from = std::max(head.from, created_);
      if (from < time && next->at - from > archive::kTimeTolerance) {
        return UntimedError(next->revision - 1, from, next->at);
      }
    }
    if (last_ >= head.first) return {};
  }
  return {};
}

Result<std::optional<archive::Segment>> ArchivedHistory::Read(std::size_t index, bool needed) {
  const archive::StoredSegment& stored = plan_.chain.segments[index];
  const auto object = fetcher_.Fetch(index);
  if (!object.ok()) {
    if (object.error().code == Code::kNotFound) return failure::NotFound(object.error().message);
    return failure::Attribute(object.error(), failure::StoreReason);
  }
  auto segment = archive::ParseStoredSegment(store_, stored.key(), **object, find_key_,
                                             plan_.backup.sealed_only);
  if (segment.ok()) {
    newest_auth_revision_ = std::max(newest_auth_revision_, segment->head().auth_revision);
    return std::optional(std::move(segment).value());
  }
  const Code code = segment.error().code;
  const bool lacks_key = code == Code::kFailedPrecondition || code == Code::kUnauthenticated;
  if (lacks_key && !needed) {
    skipped_ = segment.error();
    return std::optional<archive::Segment>();
  }
  return std::move(segment).error();
}

Status ArchivedHistory::Replay(std::int64_t revision,
                               const std::function<Status(const offline::LaterRow&)>& visit) {
  // The backup has everything up to its own revision.
  const std::int64_t begin = plan_.backup.manifest.revision + 1;
  std::int64_t next = revision;
  archive::RevisionDigest replayed;  // of the revision before `next`, from the previous segment
  skipped_.reset();
  base_digest_ = {};
  for (std::size_t i = 0; i < plan_.chain.segments.size(); ++i) {
    const archive::StoredSegment& stored = plan_.chain.segments[i];
    if (stored.last < next || stored.first > last_) continue;
    const std::optional<archive::Segment> read =
        TRY(Read(i, std::min(stored.last, last_) >= begin));
    if (!read) continue;
    const archive::Segment& segment = *read;
    const archive::SegmentHead& head = segment.head();
    if (skipped_ && head.first >= begin && head.previous.empty()) {
      return Unverifiable(begin - 1, *skipped_);
    }
    skipped_.reset();
    if (head.first == revision + 1) base_digest_ = head.previous;
    if (head.first == next && !head.previous.Matches(replayed)) return Diverged(next - 1);
    for (const auto& [id, ttl] : segment.leases()) {
      if (ttl != 0 || !leases_.contains(id)) leases_[id] = ttl;
    }
    const Status passed = segment.ForEach([&](const archive::RevisionChanges& changes) -> Status {
      // The segments of two concurrent archivers overlap.
      if (changes.revision == next - 1 && !DigestOf(changes).Matches(replayed)) {
        return Diverged(changes.revision);
      }
      if (changes.revision < next || changes.revision > last_) return {};
      if (changes.revision > std::max(next, begin)) return Gap(std::max(next, begin), changes);
      next = changes.revision + 1;
      if (changes.revision == std::min(head.last, last_)) replayed = DigestOf(changes);
      at_ = changes.at;
      std::int64_t sub = 0;
      for (const archive::Change& change : changes.changes) {
        TRY(visit({changes.revision, sub++, change.deleted, change.record}));
      }
      return {};
    });
    if (!passed.ok()) return passed;
  }
  return {};
}

bool ArchivedHistory::Follows(const std::vector<offline::LaterRow>& rows) const {
  if (base_digest_.empty()) return true;
  archive::RevisionDigest digest;
  for (const offline::LaterRow& row : rows) digest.Add(row.deleted, row.record);
  return digest.Matches(base_digest_);
}

}  // namespace quorate::backup::restore
