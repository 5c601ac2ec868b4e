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
      fetcher_(store, segments_, std::move(pool)),
      find_key_(std::move(find_key)),
      created_(plan_.inherited.empty() ? snapshot::CreatedAt(plan_.backup) : plan_.from) {
  std::int64_t base = plan_.backup.manifest.revision;
  std::string fork_point;
  const auto add = [&](const std::string& timeline,
                       const std::vector<archive::StoredSegment>& segments, std::int64_t last) {
    if (!legs_.empty() && legs_.back().timeline == timeline) fork_point = legs_.back().fork_point;
    legs_.push_back(
        {timeline, segments_.size(), segments_.size() + segments.size(), base, last, fork_point});
    segments_.insert(segments_.end(), segments.begin(), segments.end());
  };
  for (const archive::InheritedChanges& changes : plan_.inherited) {
    add(changes.timeline, changes.segments, changes.branch);
    base = changes.start;
    fork_point = snapshot::ForkPointOf({.branch_revision = changes.branch,
                                        .source_timeline = changes.timeline,
                                        .start_revision = base});
  }
  add(plan_.timeline, plan_.chain.segments, plan_.chain.last);
}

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
  if (target.revision != 0) history->legs_.back().last = target.revision;
  if (history->last() == chain.last) history->complete_until_ = target.time.value_or(chain.until);
  if (target.time) TRY(history->FindRevisionAt(*target.time));
  return history;
}

Result<snapshot::ArchiveTime> ArchivedHistory::FindCompleteUntil() {
  if (complete_until_) return *complete_until_;
  const Leg& leg = legs_.back();
  snapshot::ArchiveTime until = created_;
  if (leg.last == leg.base || leg.begin == leg.end) return until;
  const archive::Segment segment = TRY(Download(leg.end - 1));
  TRY(segment.ForEach([&](const archive::RevisionChanges& changes) -> Status {
    const archive::SegmentHead& head = segment.head();
    if (changes.revision == leg.last)
      until = std::max(until, leg.last < head.late ? head.from : std::min(changes.at, head.until));
    return {};
  }));
  return until;
}

// Finds the newest revision that existed at `time`. It is almost always in the last segment. Only a
// segment that was written late can consist entirely of later timestamps.
Status ArchivedHistory::FindRevisionAt(snapshot::ArchiveTime time) {
  Leg& leg = legs_.back();
  const std::int64_t base = leg.base;
  leg.last = base;
  for (std::size_t i = leg.end; i-- > leg.begin;) {
    const archive::StoredSegment& stored = segments_[i];
    const bool needed = stored.last > base && time > std::max(stored.from, created_);
    const std::optional<archive::Segment> read = TRY(Read(leg, i, needed));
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
      leg.last = std::max(leg.last, changes.revision);
      if (changes.revision > base) at_ = changes.at;
      return {};
    }));
    if (next && next->revision <= head.late) {
      const snapshot::ArchiveTime from = std::max(head.from, created_);
      if (from < time && next->at - from > archive::kTimeTolerance) {
        return UntimedError(next->revision - 1, from, next->at);
      }
    }
    if (leg.last >= head.first) return {};
  }
  return {};
}

Result<archive::Segment> ArchivedHistory::Download(std::size_t index) {
  const archive::StoredSegment& stored = segments_[index];
  const std::string key = stored.key();
  const std::string folder = snapshot::FolderAbove(snapshot::FolderAbove(*stored.line_folder));
  const auto object = failure::Attribute(fetcher_.Fetch(index), failure::StoreReason);
  if (!object.ok())
    return object.error().code == Code::kNotFound ? failure::NotFound(object.error().message)
                                                  : object.error();
  const auto parse = [&](std::string_view bytes) {
    return archive::ParseStoredSegment(store_, key, bytes, find_key_, plan_.backup.sealed_only);
  };
  auto segment = parse(**object);
  if (segment.ok() && stored.damaged) snapshot::ClearDamage(store_, folder, key);
  if (segment.ok() || !failure::IsDamage(segment.error())) return segment;
  const std::string again =
      TRY(failure::Attribute(archive::GetSegment(store_, key), failure::StoreReason));
  if (again == **object) snapshot::RecordDamage(store_, folder, key);
  return parse(again);
}

Result<std::optional<archive::Segment>> ArchivedHistory::Read(const Leg& leg, std::size_t index,
                                                              bool needed) {
  auto segment = Download(index);
  if (segment.ok()) {
    newest_auth_revision_ = std::max(newest_auth_revision_, segment->head().auth_revision);
    return std::optional(std::move(segment).value());
  }
  Error error = std::move(segment).error();
  const bool unusable = failure::IsDamage(error) ||
                        error.reason == backup_contract::kReasonKeyMissing ||
                        error.reason == backup_contract::kReasonNotEncrypted;
  if (!unusable) return failure::Attribute(std::move(error), failure::StoreReason);
  if (!needed) {
    skipped_ = std::move(error);
    return std::optional<archive::Segment>();
  }
  const std::int64_t before = std::max(leg.base, index > leg.begin ? segments_[index - 1].last : 0);
  error.message += "; the last revision that can be restored before it is " +
                   std::to_string(before) + " of timeline " + leg.timeline;
  return error;
}

Status ArchivedHistory::Replay(std::int64_t revision,
                               const std::function<Status(const offline::LaterRow&)>& visit) {
  Cursor cursor{revision, revision};
  base_digest_ = {};
  std::int64_t branch = legs_.front().base;
  for (const Leg& leg : legs_) {
    if (leg.base > branch) {
      TRY(visit({leg.base, 0, false, ""}));
      cursor = {revision, leg.base + 1};
      at_.reset();
    }
    TRY(ReplayLeg(leg, cursor, visit));
    const std::int64_t reached = std::max({cursor.next - 1, revision, leg.base});
    if (reached < leg.last)
      return failure::Damaged("the archive ends at revision " + std::to_string(reached));
    branch = leg.last;
  }
  return {};
}

Status ArchivedHistory::ReplayLeg(const Leg& leg, Cursor& cursor, const Visit& visit) {
  const std::int64_t begin = std::max(leg.base, cursor.snapshot) + 1;
  std::int64_t& next = cursor.next;
  archive::RevisionDigest& replayed = cursor.replayed;
  skipped_.reset();
  for (std::size_t i = leg.begin; i < leg.end; ++i) {
    const archive::StoredSegment& stored = segments_[i];
    if (stored.last < next || stored.first > leg.last) continue;
    const std::optional<archive::Segment> read =
        TRY(Read(leg, i, std::min(stored.last, leg.last) >= begin));
    if (!read) continue;
    const archive::Segment& segment = *read;
    const archive::SegmentHead& head = segment.head();
    if (skipped_ && head.first >= begin && head.previous.empty()) {
      return Unverifiable(begin - 1, *skipped_);
    }
    skipped_.reset();
    // Unlike a timeline's record, a segment has a checksum and may be authenticated.
    if (head.timeline == leg.timeline && !head.fork_point.empty() && !leg.fork_point.empty() &&
        head.fork_point != leg.fork_point) {
      return failure::Mismatch("timeline " + leg.timeline + " was forked at " + head.fork_point +
                               ", but its record says " + leg.fork_point +
                               "; use a backup of that timeline");
    }
    if (head.first == cursor.snapshot + 1) base_digest_ = head.previous;
    if (head.first == next && !head.previous.Matches(replayed)) return Diverged(next - 1);
    for (const auto& [id, ttl] : segment.leases()) {
      if (ttl != 0 || !leases_.contains(id)) leases_[id] = ttl;
    }
    const Status passed = segment.ForEach([&](const archive::RevisionChanges& changes) -> Status {
      // The segments of two concurrent archivers overlap.
      if (changes.revision == next - 1 && !DigestOf(changes).Matches(replayed)) {
        return Diverged(changes.revision);
      }
      if (changes.revision < next || changes.revision > leg.last) return {};
      if (changes.revision > std::max(next, begin)) return Gap(std::max(next, begin), changes);
      next = changes.revision + 1;
      if (changes.revision == std::min(head.last, leg.last)) replayed = DigestOf(changes);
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

bool ArchivedHistory::Follows(const std::vector<offline::LaterRow>& rows, bool compacted) const {
  if (base_digest_.empty()) return true;
  archive::RevisionDigest digest;
  for (const offline::LaterRow& row : rows) digest.Add(row.deleted, row.record);
  if (compacted) digest.MarkIncomplete();
  return digest.Matches(base_digest_);
}

}  // namespace quorate::backup::restore
