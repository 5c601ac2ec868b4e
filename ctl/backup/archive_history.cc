#include "backup/archive_history.h"

#include <algorithm>
#include <utility>

#include "base/check.h"

namespace quorate::backup {
namespace {

Error Unclear(std::int64_t revision, ArchiveTime from, ArchiveTime until) {
  return {Code::kOutOfRange, "nothing was archived from " + ToText(from) + " to " + ToText(until) +
                                 ", so it is not known which changes had been made then; restore "
                                 "one of these two times, or a revision from " +
                                 std::to_string(revision) + " on"};
}

Error Gap(std::int64_t expected, const RevisionChanges& changes) {
  return {Code::kDataLoss, "the archive has a gap: revision " + std::to_string(changes.revision) +
                               " follows where " + std::to_string(expected) + " is expected"};
}

}  // namespace

ArchivedHistory::ArchivedHistory(objectstore::ObjectStore& store, Route route, FindKey find_key,
                                 Stage& stage, std::unique_ptr<StorePool> pool)
    : store_(store),
      route_(std::move(route)),
      fetcher_(store, route_.run.segments, std::move(pool)),
      find_key_(std::move(find_key)),
      stage_(stage),
      created_(CreatedAt(route_.backup)) {}

Result<std::unique_ptr<ArchivedHistory>> ArchivedHistory::Open(objectstore::ObjectStore& store,
                                                               Route route, const Moment& moment,
                                                               FindKey find_key, Stage& stage,
                                                               std::unique_ptr<StorePool> pool) {
  CHECK(moment.given());
  std::unique_ptr<ArchivedHistory> history(
      new ArchivedHistory(store, std::move(route), std::move(find_key), stage, std::move(pool)));
  const Run& run = history->route_.run;
  if (moment.time && (run.segments.empty() || run.segments.back().until < *moment.time)) {
    history->newest_auth_revision_ = run.auth_revision;
  }
  history->last_ = moment.revision;
  if (moment.revision == 0) TRY(history->FindRevisionAt(*moment.time));
  return history;
}

// The newest revision that had been made by then. Nearly always it is in the last segment; only
// those that were written late may all be of a later time.
Status ArchivedHistory::FindRevisionAt(ArchiveTime time) {
  const std::int64_t base = route_.backup.manifest.revision;
  last_ = base;
  for (std::size_t i = route_.run.segments.size(); i-- > 0;) {
    const std::optional<Segment> read = TRY(Read(i));
    if (!read) break;
    const Segment& segment = *read;
    const SegmentHead& head = segment.head();
    std::optional<RevisionChanges> next;  // the first one after `time`
    TRY(segment.ForEach([&](const RevisionChanges& changes) -> Status {
      if (changes.revision > base && changes.at > time) {
        if (!next) next = changes;
        return {};
      }
      last_ = std::max(last_, changes.revision);
      if (changes.revision > base) at_ = changes.at;
      return {};
    }));
    if (next && next->revision <= head.late) {
      const ArchiveTime from = std::max(head.from, created_);
      if (from < time && next->at - from > kTimeTolerance) {
        stage_ = Stage::kArguments;
        return Unclear(next->revision - 1, from, next->at);
      }
    }
    if (last_ >= head.first) return {};
  }
  return {};
}

Result<std::optional<Segment>> ArchivedHistory::Read(std::size_t index) {
  const StoredSegment& stored = route_.run.segments[index];
  const auto object = fetcher_.Fetch(index);
  if (!object.ok()) {
    stage_ = object.error().code == Code::kNotFound ? Stage::kBackup : Stage::kStore;
    return object.error();
  }
  auto segment =
      ParseStoredSegment(store_, stored.key(), **object, find_key_, route_.backup.sealed_only);
  if (segment.ok()) {
    newest_auth_revision_ = std::max(newest_auth_revision_, segment->head().auth_revision);
    return std::optional(std::move(segment).value());
  }
  const bool key_is_gone = segment.error().code == Code::kFailedPrecondition;
  if (key_is_gone && stored.last <= route_.backup.manifest.revision) {
    return std::optional<Segment>();
  }
  stage_ = Stage::kBackup;
  return std::move(segment).error();
}

Status ArchivedHistory::Replay(std::int64_t revision,
                               const std::function<Status(const offline::LaterRow&)>& visit) {
  // The backup has everything up to its own revision.
  const std::int64_t begin = route_.backup.manifest.revision + 1;
  std::int64_t next = revision;
  for (std::size_t i = 0; i < route_.run.segments.size(); ++i) {
    const StoredSegment& stored = route_.run.segments[i];
    if (stored.last < next || stored.first > last_) continue;
    const std::optional<Segment> read = TRY(Read(i));
    if (!read) continue;
    const Segment& segment = *read;
    for (const auto& [id, ttl] : segment.leases()) {
      if (ttl != 0 || !leases_.contains(id)) leases_[id] = ttl;
    }
    const Status passed = segment.ForEach([&](const RevisionChanges& changes) -> Status {
      if (changes.revision < next || changes.revision > last_) return {};
      if (changes.revision > std::max(next, begin)) return Gap(std::max(next, begin), changes);
      next = changes.revision + 1;
      at_ = changes.at;
      std::int64_t sub = 0;
      for (const Change& change : changes.changes) {
        TRY(visit({changes.revision, sub++, change.deleted, change.record}));
      }
      return {};
    });
    if (!passed.ok()) return passed;
  }
  return {};
}

}  // namespace quorate::backup
