#include "backup/archive/restore_plan.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "backup/contract/failure.h"
#include "foundation/base/bytes.h"
#include "foundation/base/strings.h"

namespace quorate::backup::archive {
namespace {

std::string DescribeTarget(const RestoreTarget& target) {
  if (target.revision != 0) return "revision " + std::to_string(target.revision);
  return snapshot::ToText(target.time.value_or(snapshot::ArchiveTime{}));
}

SegmentChain ChainOf(const snapshot::Entry& entry, const ArchiveLine* line) {
  const snapshot::ArchiveTime created = snapshot::CreatedAt(entry);
  if (line != nullptr) return ChainFrom(*line, entry.manifest.revision, created);
  return {{}, entry.manifest.revision, created};
}

// A line starts with the revision that the cluster already had, and does not know when that was
// made. So if the line continues a backup of the revision before, the times between that backup and
// the line's first segment cannot be restored.
std::optional<UntimedSpan> SpanBeforeLine(const snapshot::Entry& base, const ArchiveLine* line) {
  if (line == nullptr || line->segments.empty()) return std::nullopt;
  const StoredSegment& first = line->segments.front();
  const snapshot::ArchiveTime created = snapshot::CreatedAt(base);
  if (first.first != base.manifest.revision + 1 || first.from <= created) return std::nullopt;
  // If the line is older than this segment, the archiver was running and saw no change.
  const auto since = line->heartbeat ? line->heartbeat->since : std::nullopt;
  if (since && *since < first.from) return std::nullopt;
  return UntimedSpan{first.first, created, first.until};
}

// History: the backups of one cluster ID and timeline, and the line that continues them. Within a
// history, a revision is unambiguous.
struct History {
  std::string folder;
  std::string cluster_id;
  std::string timeline;
  const ArchiveLine* line = nullptr;      // null: there is no archive
  const snapshot::Entry* base = nullptr;  // the newest backup at or before the point; null: none
  SegmentChain chain{};                   // from the base
  bool reaches = false;
};

// Whether `entry` is a better base backup for the target than `base`.
bool IsBetterBase(const snapshot::Entry& entry, const snapshot::Entry* base,
                  const RestoreTarget& target) {
  const std::int64_t revision = entry.manifest.revision;
  if (target.revision == 0) {
    return snapshot::CreatedAt(entry) <= target.time &&
           (base == nullptr || snapshot::CreatedAt(*base) <= snapshot::CreatedAt(entry));
  }
  return revision <= target.revision && (base == nullptr || base->manifest.revision <= revision);
}

std::vector<History> HistoriesOf(const StoreContents& contents, const RestoreTarget& target) {
  std::vector<History> histories;
  for (const snapshot::Entry& entry : contents.entries) {
    if (!entry.problem.empty()) continue;
    if (!target.timeline.empty() && entry.timeline != target.timeline) continue;
    const std::string folder = snapshot::FolderAbove(entry.location);
    const ArchiveLine* const line = LineOf(contents.lines, entry);
    auto history = std::ranges::find_if(histories, [&](const History& known) {
      return known.folder == folder && known.cluster_id == entry.manifest.cluster_id &&
             known.timeline == entry.timeline && known.line == line;
    });
    if (history == histories.end()) {
      histories.push_back({folder, entry.manifest.cluster_id, entry.timeline, line});
      history = std::prev(histories.end());
    }
    if (IsBetterBase(entry, history->base, target)) history->base = &entry;
  }
  for (History& history : histories) {
    if (history.base == nullptr) continue;
    history.chain = ChainOf(*history.base, history.line);
    history.reaches = target.revision != 0 ? history.chain.last >= target.revision
                                           : history.chain.until >= target.time;
  }
  return histories;
}

Error Several(const std::set<std::string>& names, const std::string& which) {
  return failure::BadArguments("there are several clusters" + which + ": " +
                               strings::Join(names, ", ") + "; specify the folder of one of them");
}

// A re-created cluster has the same name, but its own folder.
Status CheckOneName(const std::vector<History>& histories) {
  std::set<std::string> names;
  for (const History& history : histories) names.insert(snapshot::FolderAbove(history.folder));
  return names.size() > 1 ? Status(Several(names, "")) : Status();
}

// A timeline whose record is missing may have been live at any time.
bool MayBeLive(const snapshot::Timelines& timelines, const std::string& folder,
               const std::string& timeline, snapshot::ArchiveTime time) {
  const bool known = timeline == backup_contract::kInitialTimeline ||
                     std::ranges::any_of(timelines, [&](const snapshot::StoredTimeline& record) {
                       return record.folder == folder && record.id == timeline;
                     });
  return !known || snapshot::LiveTimeline(timelines, folder, time).id == timeline;
}

// Whether the target is more likely on `history` than on `other`. At a given time, the cluster was
// on the history that started last. If neither reaches a revision, the closer one gives the better
// error message.
bool IsBetterHistory(const History& history, const History& other, const RestoreTarget& target) {
  if (target.revision == 0)
    return snapshot::CreatedAt(*other.base) <= snapshot::CreatedAt(*history.base);
  return std::pair(other.reaches, other.chain.last) <=
         std::pair(history.reaches, history.chain.last);
}

// Refuses a revision that another history of the cluster has too, restorable or not.
Status CheckUnambiguous(const StoreContents& contents, const std::vector<History>& histories,
                        const History& chosen, const RestoreTarget& target) {
  std::set<std::string> candidates;
  std::set<const ArchiveLine*> listed;
  for (const History& history : histories) {
    if (!history.reaches) continue;
    candidates.insert("timeline " + history.timeline + " (from backup " + history.base->location +
                      ")");
    listed.insert(history.line);
  }
  const auto has_it = [&](const StoredSegment& segment) {
    return segment.first <= target.revision && target.revision <= segment.last;
  };
  for (const ArchiveLine& line : contents.lines) {
    if (line.folder != chosen.folder || listed.contains(&line)) continue;
    if (!target.timeline.empty() && line.timeline != target.timeline) continue;
    if (std::ranges::none_of(line.segments, has_it)) continue;
    candidates.insert("timeline " + line.timeline + " (in " + line.path() + ", without a backup)");
  }
  if (candidates.size() == 1) return {};
  return failure::Ambiguous(
      DescribeTarget(target) + " exists in several histories: " + strings::Join(candidates, ", ") +
      "; specify a backup instead of the folder, or choose a timeline with --timeline");
}

Error NoBase(const StoreContents& contents, const std::vector<History>& histories,
             const RestoreTarget& target) {
  std::string where = target.timeline.empty() ? "" : " on timeline " + target.timeline;
  if (target.revision == 0 && where.empty() && !histories.empty()) {
    const snapshot::StoredTimeline live =
        snapshot::LiveTimeline(contents.timelines, histories.back().folder, *target.time);
    if (live.id != backup_contract::kInitialTimeline) {
      where = " on timeline " + live.id + ", which began at " + snapshot::ToText(live.start) + ",";
    }
  }
  return failure::NotFound("no complete backup" + where + " is as old as " +
                           DescribeTarget(target) +
                           "; \"backup moments\" lists the restorable ranges");
}

Error NotReached(const History& history, const RestoreTarget& target) {
  if (history.line == nullptr) {
    return failure::NotFound(
        "this store has no archive that continues backup " + history.base->location +
        " (revision " + std::to_string(history.chain.last) + "), so " + DescribeTarget(target) +
        " cannot be restored from it; if the archive is in another store, use a backup in "
        "that store");
  }
  return failure::NotFound("the archive does not reach " + DescribeTarget(target) +
                           ": after backup " + history.base->location +
                           " it is complete up to revision " + std::to_string(history.chain.last) +
                           " at " + snapshot::ToText(history.chain.until) +
                           "; choose that point or an earlier one");
}

Status CheckTimeIsKnown(const History& history, snapshot::ArchiveTime time) {
  const std::optional<UntimedSpan> span = SpanBeforeLine(*history.base, history.line);
  if (!span || time <= span->from || time >= span->until) return {};
  return failure::NotFound("the archive has no exact times from " + snapshot::ToText(span->from) +
                           " to " + snapshot::ToText(span->until) +
                           ", because the archiver started after backup " + history.base->location +
                           "; restore to one of these two times, or to revision " +
                           std::to_string(span->revision - 1) + " or a later one");
}

RestorePlan PlanOf(const History& history, const RestoreTarget& target) {
  RestorePlan plan{*history.base, history.chain};
  std::vector<StoredSegment>& segments = plan.chain.segments;
  if (segments.empty()) return plan;
  // Only the backup covers this time. The archive may have higher revisions from a lost history.
  if (target.revision == 0 && target.time > history.line->end()) segments.clear();
  // Trim only from the end: if a clock was set back, a later segment has an earlier time and still
  // needs its predecessors. The segment with the backup's own revision is kept, because the restore
  // compares the two to check that they share one history.
  const auto is_later = [&](const StoredSegment& segment) {
    if (segment.first <= plan.backup.manifest.revision) return false;
    return target.revision != 0 ? segment.first > target.revision : segment.from > target.time;
  };
  while (!segments.empty() && is_later(segments.back())) segments.pop_back();
  return plan;
}

void AddUntimed(const ArchiveLine& line, RecoveryRange& range) {
  for (const UntimedSpan& span : line.untimed) {
    if (span.revision <= range.first || span.until <= range.from || span.from >= range.until) {
      continue;
    }
    range.untimed.push_back(span);
    if (range.until < span.until) range.until = std::max(span.from, range.from);
  }
}

// Whether a backup that cannot be read now could be the base instead, judging by its name.
bool CouldBeBase(const snapshot::Entry& entry, const Result<RestorePlan>& plan,
                 const RestoreTarget& target) {
  snapshot::Entry named{entry.location};
  named.manifest.revision = snapshot::RevisionInName(entry.location);
  const auto created = snapshot::TimeInName(entry.location);
  if (!created) return true;
  named.manifest.created = snapshot::ToText(*created);
  return IsBetterBase(named, plan.ok() ? &plan->backup : nullptr, target);
}

Result<RestorePlan> PlanFromBackup(objectstore::ObjectStore& store, const snapshot::Entry& named,
                                   const RestoreTarget& target) {
  const std::string folder = snapshot::FolderAbove(named.location);
  StoreContents contents = TRY(ReadContents(store, folder, {.with_backups = false}));
  contents.entries = {named};
  AssignTimelines(contents.entries, contents.timelines);
  const snapshot::Entry& entry = contents.entries.front();
  const std::string is = "backup " + entry.location + " is on timeline " + entry.timeline;
  if (!target.timeline.empty() && target.timeline != entry.timeline) {
    return failure::Mismatch(is + ", not on " + target.timeline);
  }
  if (target.revision == 0 && target.time >= snapshot::CreatedAt(entry) &&
      !MayBeLive(contents.timelines, folder, entry.timeline, *target.time)) {
    return failure::Mismatch(is + ", but at " + DescribeTarget(target) +
                             " the cluster was on timeline " +
                             snapshot::LiveTimeline(contents.timelines, folder, *target.time).id +
                             "; specify a backup of that timeline, or the folder " + folder);
  }
  // The specified backup determines the history.
  std::vector<ArchiveLine> own;
  if (const ArchiveLine* const line = LineOf(contents.lines, entry)) own.push_back(*line);
  contents.lines = std::move(own);
  return ChooseRestorePlan(contents, target);
}

// If no backup of the history has a usable key, returns `first`, whose restore names that key.
RestorePlan AvoidMissingKeys(StoreContents contents, const RestorePlan& first,
                             const RestoreTarget& target, const KeyCheck& is_usable) {
  const auto history_of = [&](const snapshot::Entry& entry) {
    return std::tuple(snapshot::FolderAbove(entry.location), entry.manifest.cluster_id,
                      entry.timeline, LineOf(contents.lines, entry));
  };
  RestorePlan plan = first;
  while (!is_usable(KeyRefOf(plan.backup))) {
    std::erase_if(contents.entries, [&](const snapshot::Entry& entry) {
      return entry.problem.empty() && KeyRefOf(entry) == KeyRefOf(plan.backup) &&
             history_of(entry) == history_of(first.backup);
    });
    Result<RestorePlan> older = ChooseRestorePlan(contents, target);
    if (!older.ok() || history_of(older->backup) != history_of(first.backup)) return first;
    plan = std::move(older).value();
  }
  return plan;
}

// No plan uses a damaged backup, which may be why none reaches the target.
Error WithDamagedBase(const Error& refusal, const objectstore::ObjectStore& store,
                      const StoreContents& contents, const RestoreTarget& target) {
  if (refusal.code != Code::kNotFound) return refusal;
  for (const snapshot::Entry& entry : contents.entries) {
    if (entry.problem.empty() || !CouldBeBase(entry, refusal, target)) continue;
    const Error damage = snapshot::DamagedBackup(store, entry, entry.problem);
    return {refusal.code, refusal.message + "; " + damage.message};
  }
  return refusal;
}

Result<RestorePlan> PlanInFolder(objectstore::ObjectStore& store, const std::string& folder,
                                 const RestoreTarget& target, const KeyCheck& is_usable) {
  StoreContents contents = TRY(ReadContents(store, folder));
  Result<RestorePlan> plan = ChooseRestorePlan(contents, target);
  for (const snapshot::Entry& entry : contents.entries) {
    if (entry.unreadable() && CouldBeBase(entry, plan, target)) return snapshot::ErrorOf(entry);
  }
  if (contents.entries.empty()) return snapshot::NoBackupBelow(store, folder);
  if (!plan.ok()) return WithDamagedBase(plan.error(), store, contents, target);
  if (!is_usable) return plan;
  return AvoidMissingKeys(std::move(contents), *plan, target, is_usable);
}

}  // namespace

SegmentChain ChainFrom(const ArchiveLine& line, std::int64_t revision, snapshot::ArchiveTime at) {
  SegmentChain chain{{}, revision - 1, at};
  const StoredSegment* best = nullptr;
  const auto take_best = [&] {
    if (best == nullptr || best->last <= chain.last) return false;
    if (best->key_missing && best->last > revision) return false;
    const bool follows_missing_key = !chain.segments.empty() && chain.segments.back().key_missing;
    if (follows_missing_key && !line.CanVerifyAfter(revision)) return false;
    chain.segments.push_back(*best);
    chain.last = best->last;
    chain.until = std::max(chain.until, best->until);
    return true;
  };
  for (const StoredSegment& segment : line.segments) {
    // No later segment can close the gap, because they are sorted by their first revision.
    if (segment.first > chain.last + 1 && !take_best()) {
      // The archive may start immediately after the revision.
      if (!chain.segments.empty() || segment.first > revision + 1) break;
      chain.last = revision;
    }
    if (segment.first > chain.last + 1) break;
    if (best == nullptr || segment.last > best->last) best = &segment;
  }
  take_best();
  chain.last = std::max(chain.last, revision);
  if (line.heartbeat && line.heartbeat->revision == chain.last) {
    chain.until = std::max(chain.until, line.heartbeat->at);
    chain.auth_revision = line.heartbeat->auth_revision;
  }
  return chain;
}

std::vector<RecoveryRange> FindRecoveryRanges(const StoreContents& contents) {
  std::vector<RecoveryRange> ranges;
  std::map<const ArchiveLine*, std::size_t> newest;  // the last range of a line
  for (const snapshot::Entry& entry : contents.entries) {
    if (!entry.problem.empty()) continue;
    const snapshot::Manifest& manifest = entry.manifest;
    const ArchiveLine* const line = LineOf(contents.lines, entry);
    if (const auto known = newest.find(line); known != newest.end()) {
      RecoveryRange& range = ranges[known->second];
      if (range.first <= manifest.revision && manifest.revision <= range.last) {
        ++range.backups;
        range.last_backup = entry.location;
        continue;
      }
    }
    const SegmentChain chain = ChainOf(entry, line);
    ranges.push_back({snapshot::FolderAbove(entry.location), manifest.cluster_id, entry.timeline,
                      manifest.revision, chain.last, snapshot::CreatedAt(entry), chain.until, 1,
                      entry.location});
    if (line == nullptr) continue;
    newest[line] = ranges.size() - 1;
    const std::optional<UntimedSpan> before = SpanBeforeLine(entry, line);
    if (before && before->revision <= chain.last) ranges.back().untimed.push_back(*before);
    AddUntimed(*line, ranges.back());
  }
  std::ranges::stable_sort(ranges, {}, &RecoveryRange::from);
  return ranges;
}

Result<RestorePlan> ChooseRestorePlan(const StoreContents& contents, const RestoreTarget& target) {
  const std::vector<History> histories = HistoriesOf(contents, target);
  TRY(CheckOneName(histories));
  const History* chosen = nullptr;
  std::set<std::string> reached_in;  // folders
  for (const History& history : histories) {
    if (history.base == nullptr) continue;
    if (target.revision == 0 &&
        !MayBeLive(contents.timelines, history.folder, history.timeline, *target.time)) {
      continue;
    }
    if (history.reaches) reached_in.insert(history.folder);
    if (chosen == nullptr || IsBetterHistory(history, *chosen, target)) chosen = &history;
  }
  if (chosen == nullptr) return NoBase(contents, histories, target);
  if (reached_in.size() > 1) return Several(reached_in, " with " + DescribeTarget(target));
  if (!chosen->reaches) return NotReached(*chosen, target);
  if (target.revision != 0) TRY(CheckUnambiguous(contents, histories, *chosen, target));
  if (target.revision == 0) TRY(CheckTimeIsKnown(*chosen, *target.time));
  return PlanOf(*chosen, target);
}

Result<RestorePlan> PlanRestore(objectstore::ObjectStore& store, const std::string& location,
                                const RestoreTarget& target, const KeyCheck& is_usable) {
  std::optional<snapshot::Entry> named;
  if (!location.empty()) {
    auto found = snapshot::Find(store, location);
    if (found.ok()) {
      named = std::move(found).value();
    } else if (found.error().code != Code::kNotFound) {
      return std::move(found).error();
    }
  }
  if (named && named->plain) {
    return failure::BadArguments(
        store.AddressOf(location) +
        " is a snapshot file, which has no archive: omit --time and --revision");
  }
  return named ? PlanFromBackup(store, *named, target)
               : PlanInFolder(store, location, target, is_usable);
}

std::optional<RecoveryRange> NewerThan(const RestorePoint& point,
                                       const std::vector<RecoveryRange>& ranges) {
  const auto newest = std::ranges::max_element(ranges, {}, [](const RecoveryRange& range) {
    return std::tuple(range.until, range.from, range.last);
  });
  if (newest == ranges.end()) return std::nullopt;
  const bool same_history =
      newest->cluster_id == point.cluster_id && newest->timeline == point.timeline;
  const bool newer = same_history ? newest->last > point.revision : newest->until > point.at;
  return newer ? std::optional(*newest) : std::nullopt;
}

}  // namespace quorate::backup::archive
