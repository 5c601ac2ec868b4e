#include "backup/archive/restore_plan.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "backup/archive/segment_keys.h"
#include "backup/archive/store_positions.h"
#include "backup/contract/failure.h"
#include "foundation/base/bytes.h"
#include "foundation/base/strings.h"

namespace quorate::backup::archive {
namespace {

std::string DescribeTarget(const RestoreTarget& target) {
  if (target.revision != 0) return "revision " + std::to_string(target.revision);
  return snapshot::ToText(target.time.value_or(snapshot::ArchiveTime{}));
}

// A line starts with the revision that the cluster already had, and does not know when that was
// made. So if the line continues a backup of the revision before, the times between that backup and
// the line's first segment cannot be restored.
std::optional<UntimedSpan> SpanBeforeLine(const Origin& base) {
  const ArchiveLine* const line = base.line;
  if (line == nullptr || line->segments.empty()) return std::nullopt;
  const StoredSegment& first = line->segments.front();
  const snapshot::ArchiveTime created = base.at;
  if (first.first != base.revision + 1 || first.from <= created) return std::nullopt;
  // If the line is older than this segment, the archiver was running and saw no change.
  const auto since = line->heartbeat ? line->heartbeat->since : std::nullopt;
  if (since && *since < first.from) return std::nullopt;
  return UntimedSpan{first.first, created, first.until};
}

// History: the origins of one cluster ID and timeline, and the line that continues them. Within a
// history, a revision is unambiguous.
struct History {
  std::string folder;
  std::string cluster_id;
  std::string timeline;
  const ArchiveLine* line = nullptr;  // null: there is no archive
  const Origin* base = nullptr;       // the newest one at or before the point; null: none
  SegmentChain chain{};               // from the base
  bool reaches = false;
};

// Whether `origin` is a better base for the target than `base`, which FindOrigins lists earlier.
bool IsBetterBase(const Origin& origin, const Origin* base, const RestoreTarget& target) {
  if (target.revision == 0) {
    return origin.at <= target.time && (base == nullptr || base->forked() || base->at <= origin.at);
  }
  return origin.revision <= target.revision &&
         (base == nullptr || base->revision <= origin.revision);
}

bool IsOnHistory(const Origin& origin, const History& history) {
  return history.folder == origin.folder && history.cluster_id == origin.cluster_id &&
         history.timeline == origin.timeline && history.line == origin.line;
}

std::vector<History> HistoriesOf(const std::vector<Origin>& origins, const RestoreTarget& target,
                                 Usable usable) {
  std::vector<History> histories;
  for (const Origin& origin : origins) {
    if (!target.timeline.empty() && origin.timeline != target.timeline) continue;
    auto history = std::ranges::find_if(
        histories, [&](const History& known) { return IsOnHistory(origin, known); });
    if (history == histories.end()) {
      histories.push_back({origin.folder, origin.cluster_id, origin.timeline, origin.line});
      history = std::prev(histories.end());
    }
    if (IsBetterBase(origin, history->base, target)) history->base = &origin;
  }
  for (History& history : histories) {
    if (history.base == nullptr) continue;
    history.chain = history.base->Chain(usable);
    history.reaches =
        target.revision != 0
            ? std::max(history.chain.last, history.base->last_in_snapshot()) >= target.revision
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
  if (target.revision == 0) return other.base->at <= history.base->at;
  return std::pair(other.reaches, other.chain.last) <=
         std::pair(history.reaches, history.chain.last);
}

// Whether `history` is only the state in which a restore started the cluster of `other`. If that
// timeline ended before its first change, its fork has no line, although its backups may have one.
bool IsOnlyStartOf(const History& history, const History& other) {
  return history.base->forked() && history.line == nullptr && other.line != nullptr &&
         history.timeline == other.timeline && history.cluster_id == other.cluster_id;
}

// Refuses a revision that another history of the cluster has too, restorable or not.
Status CheckUnambiguous(const StoreContents& contents, const std::vector<History>& histories,
                        const History& chosen, const RestoreTarget& target) {
  std::set<std::string> candidates;
  std::set<const ArchiveLine*> listed;
  for (const History& history : histories) {
    if (!history.reaches || IsOnlyStartOf(history, chosen)) continue;
    candidates.insert("timeline " + history.timeline + " (from backup " +
                      history.base->backup->location + ")");
    listed.insert(history.line);
  }
  for (const ArchiveLine& line : contents.lines) {
    if (line.folder != chosen.folder || listed.contains(&line)) continue;
    if (!target.timeline.empty() && line.timeline != target.timeline) continue;
    if (!line.Contains(target.revision)) continue;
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
                           DescribeTarget(target));
}

Error NotReached(const History& history, const RestoreTarget& target) {
  if (history.line == nullptr) {
    return failure::NotFound(
        "this store has no archive that continues backup " + history.base->backup->location +
        " (revision " + std::to_string(history.chain.last) + "), so " + DescribeTarget(target) +
        " cannot be restored from it; if the archive is in another store, use a backup in "
        "that store");
  }
  // Beyond a gap, waiting does not help.
  const char* const advice =
      history.chain.last < history.line->last()
          ? "; choose that point or an earlier one"
          : "; if the cluster is running, its last changes may not be uploaded yet, so try again "
            "in a minute before you choose an earlier point";
  return failure::NotFound("the archive does not reach " + DescribeTarget(target) +
                           ": after backup " + history.base->backup->location +
                           " it is complete up to revision " + std::to_string(history.chain.last) +
                           " at " + snapshot::ToText(history.chain.until) + advice);
}

Status CheckTimeIsKnown(const History& history, snapshot::ArchiveTime time) {
  const std::optional<UntimedSpan> span = SpanBeforeLine(*history.base);
  if (!span || time <= span->from || time >= span->until) return {};
  return failure::NotFound(
      "the archive has no exact times from " + snapshot::ToText(span->from) + " to " +
      snapshot::ToText(span->until) + ", because the archiver started after backup " +
      history.base->backup->location + "; restore to one of these two times, or to revision " +
      std::to_string(span->revision - 1) + " or a later one");
}

RestorePlan PlanOf(const StoreContents& contents, const History& history,
                   const RestoreTarget& target) {
  const Origin& base = *history.base;
  RestorePlan plan{*base.backup, history.chain, base.inherited,
                   base.folder,  base.timeline, base.at};
  plan.cluster_id = base.cluster_id;
  plan.records = CompleteRecords(contents);
  std::vector<StoredSegment>& segments = plan.chain.segments;
  if (segments.empty()) return plan;
  // Only the backup covers this time. The archive may have higher revisions from a lost history.
  if (target.revision == 0 && target.time > history.line->end()) segments.clear();
  // Trim only from the end: if a clock was set back, a later segment has an earlier time and still
  // needs its predecessors. The segment with the backup's own revision is kept, because the restore
  // compares the two to check that they share one history.
  const auto is_later = [&](const StoredSegment& segment) {
    if (segment.first <= base.revision) return false;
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

// Whether an incomplete or unreadable backup could be the base instead, judging by its name.
bool CouldBeBase(const snapshot::Entry& entry, const Result<History>& chosen,
                 const RestoreTarget& target) {
  const auto created = snapshot::TimeInName(entry.location);
  if (!created) return true;
  const Origin named{.revision = snapshot::RevisionInName(entry.location), .at = *created};
  return IsBetterBase(named, chosen.ok() ? chosen->base : nullptr, target);
}

// Whether the archiver of `later` started after that of `earlier` had stopped, and at once found
// all of its revisions. An archiver that has no base backup starts at the fork again.
bool IsArchivedAgain(const ArchiveLine* earlier, const ArchiveLine* later) {
  if (earlier == nullptr || later == nullptr || earlier->cluster != later->cluster) return false;
  const auto caught_up = std::ranges::find(later->segments, false, &StoredSegment::partial);
  return caught_up != later->segments.end() && caught_up->last >= earlier->last() &&
         caught_up->until > earlier->end();
}

// Whether `later` has a backup of exactly this revision, which it has inherited from `earlier`.
bool HasBackupOfInherited(const StoreContents& contents, const History& later,
                          const History& earlier, std::int64_t revision) {
  const backup_contract::FolderOrigin* const origin = contents.OriginOf(later.folder);
  if (origin == nullptr || later.base->forked() || later.base->revision != revision) return false;
  return std::ranges::any_of(origin->ancestors, [&](const backup_contract::FolderPosition& entry) {
    return entry.folder == earlier.folder &&
           LastInherited(entry.position, later.timeline, later.cluster_id) >= revision;
  });
}

// A cluster that is re-created on its volumes records its timelines again in a new folder, so a
// fork may be in several, as is the last revision before the re-creation. The folder in which the
// target was written has its exact time.
void DropRepeatedStates(const StoreContents& contents, const RestoreTarget& target,
                        std::vector<History>& histories) {
  const auto rank = [](const History& history) {
    return std::tuple(!history.reaches, history.base->forked(), history.chain.until,
                      history.folder);
  };
  const auto continues = [&](const History& history, const History& other) {
    return history.line != nullptr && other.line != nullptr &&
           FindContinuedLine(contents.lines, *history.line) == other.line;
  };
  const std::vector<History> all = histories;
  std::erase_if(histories, [&](const History& history) {
    return history.base != nullptr && std::ranges::any_of(all, [&](const History& other) {
             if (!other.reaches || other.timeline != history.timeline ||
                 other.folder == history.folder || continues(other, history))
               return false;
             if (HasBackupOfInherited(contents, other, history, target.revision)) return true;
             if (history.reaches && HasBackupOfInherited(contents, history, other, target.revision))
               return false;
             if (continues(history, other))
               return target.revision != 0 || target.time <= history.line->begin();
             if (target.revision != 0 && history.base->continues() && other.base->continues())
               return IsArchivedAgain(history.line, other.line);
             return history.base->forked() && !history.base->continues() &&
                    rank(other) < rank(history);
           });
  });
}

// With `named`, the user's backup determines the history, unless several clusters continue it.
Result<History> ChooseHistory(const StoreContents& contents, const std::vector<Origin>& origins,
                              const RestoreTarget& target, bool named) {
  std::vector<History> histories = HistoriesOf(origins, target, Usable::kAll);
  if (!named) TRY(CheckOneName(histories));
  DropRepeatedStates(contents, target, histories);
  const History* chosen = nullptr;
  std::set<std::string> reached_in;  // folders
  for (const History& history : histories) {
    if (history.base == nullptr) continue;
    if (target.time &&
        !MayBeLive(contents.timelines, history.folder, history.timeline, *target.time))
      continue;
    if (history.reaches) reached_in.insert(history.folder);
    if (chosen == nullptr || IsBetterHistory(history, *chosen, target)) chosen = &history;
  }
  if (chosen == nullptr) return NoBase(contents, histories, target);
  if ((!named || chosen->base->continues()) && reached_in.size() > 1)
    return Several(reached_in, " with " + DescribeTarget(target));
  if (!chosen->reaches) return NotReached(*chosen, target);
  if (!named && target.revision != 0) TRY(CheckUnambiguous(contents, histories, *chosen, target));
  if (target.time) TRY(CheckTimeIsKnown(*chosen, *target.time));
  return *chosen;
}

std::optional<Error> ObstacleIn(const std::vector<StoredSegment>& segments) {
  for (const StoredSegment& segment : segments) {
    if (segment.damaged) return failure::Damaged("segment " + segment.key() + " is damaged");
    if (segment.key_missing)
      return Annotate(UnusableKey(*segment.encryption_key), "segment " + segment.key());
  }
  return std::nullopt;
}

std::optional<Error> ObstacleOf(const RestorePlan& plan) {
  if (!plan.backup.problem.empty()) return snapshot::ErrorOf(plan.backup);
  for (const InheritedChanges& changes : plan.inherited) {
    if (auto obstacle = ObstacleIn(changes.segments)) return obstacle;
  }
  return ObstacleIn(plan.chain.segments);
}

// The history is chosen as if everything were usable, so that damage or a missing key never leads
// to the data of another one.
Result<RestorePlan> ChoosePlan(const StoreContents& contents, const RestoreTarget& target,
                               bool named) {
  const std::vector<Origin> all = FindOrigins(contents, Usable::kAll);
  const Result<History> chosen = ChooseHistory(contents, all, target, named);
  std::string damage;
  for (const snapshot::Entry& entry : contents.entries) {
    if (entry.is_complete() || contents.foreign.contains(snapshot::FolderAbove(entry.location)) ||
        !CouldBeBase(entry, chosen, target))
      continue;
    if (entry.unreadable()) return snapshot::ErrorOf(entry);
    damage = "; backup " + entry.location + " is damaged: " + entry.problem;
  }
  if (!chosen.ok())
    return Error{chosen.error().code, chosen.error().message + damage, chosen.error().reason};
  RestorePlan plan = PlanOf(contents, *chosen, target);
  plan.obstacle = ObstacleOf(plan);
  if (!plan.obstacle) return plan;
  const std::vector<Origin> intact = FindOrigins(contents);
  for (const History& history : HistoriesOf(intact, target, Usable::kIntact)) {
    if (!history.reaches || !IsOnHistory(*chosen->base, history)) continue;
    if (!target.time || CheckTimeIsKnown(history, *target.time).ok())
      return PlanOf(contents, history, target);
  }
  return plan;
}

}  // namespace

std::vector<RecoveryRange> FindRecoveryRanges(const StoreContents& contents) {
  std::vector<RecoveryRange> ranges;
  // The last range of a line, and the end of its chain. A snapshot may reach further.
  std::map<const ArchiveLine*, std::pair<std::size_t, std::int64_t>> newest;
  for (const Origin& origin : FindOrigins(contents)) {
    const ArchiveLine* const line = origin.line;
    if (const auto known = newest.find(line); known != newest.end()) {
      const auto [index, archived] = known->second;
      RecoveryRange& range = ranges[index];
      if (range.first <= origin.revision && origin.revision <= archived) {
        ++range.backups;
        const std::int64_t last = std::max(archived, origin.last_in_snapshot());
        if (last < range.last) continue;
        range.last = last;
        range.last_backup = origin.backup->location;
        continue;
      }
    }
    const SegmentChain chain = origin.Chain();
    ranges.push_back({origin.folder, origin.cluster_id, origin.timeline, origin.revision,
                      std::max(chain.last, origin.last_in_snapshot()), origin.at, chain.until,
                      origin.forked() ? 0U : 1U, origin.backup->location});
    if (line == nullptr) continue;
    ranges.back().line = line->line;
    if (origin.is_dead_end) continue;
    newest[line] = {ranges.size() - 1, chain.last};
    const std::optional<UntimedSpan> before = SpanBeforeLine(origin);
    if (before && before->revision <= chain.last) ranges.back().untimed.push_back(*before);
    // If the first segment is unusable, a heartbeat can make the chain end within the span.
    if (before && chain.until < before->until) ranges.back().until = before->from;
    AddUntimed(*line, ranges.back());
  }
  std::ranges::stable_sort(ranges, {}, &RecoveryRange::from);
  return ranges;
}

Result<RestorePlan> ChooseRestorePlan(const StoreContents& contents, const RestoreTarget& target) {
  return ChoosePlan(contents, target, /*named=*/false);
}

Result<RestorePlan> ChoosePlanFromBackup(const StoreContents& contents, RestoreTarget target) {
  const snapshot::Entry& entry = contents.entries.front();
  const std::string folder = snapshot::FolderAbove(entry.location);
  const std::vector<Origin> origins = FindOrigins(contents, Usable::kAll);
  const auto descends = [&](const std::string& timeline) {
    return std::ranges::find(origins, timeline, &Origin::timeline) != origins.end();
  };
  const std::string is = "backup " + entry.location + " is on timeline " + entry.timeline;
  if (!target.timeline.empty() && !descends(target.timeline))
    return failure::Mismatch(is + ", not on " + target.timeline);
  if (target.time && *target.time >= snapshot::CreatedAt(entry) &&
      (target.timeline.empty() || target.timeline == entry.timeline) &&
      !MayBeLive(contents.timelines, folder, entry.timeline, *target.time)) {
    const std::string live = snapshot::LiveTimeline(contents.timelines, folder, *target.time).id;
    if (!target.timeline.empty() || !descends(live)) {
      return failure::Mismatch(is + ", but at " + DescribeTarget(target) +
                               " the cluster was on timeline " + live +
                               "; specify a backup of that timeline, or the folder " + folder);
    }
    target.timeline = live;
  }
  if (target.timeline.empty()) target.timeline = entry.timeline;
  return ChoosePlan(contents, target, /*named=*/true);
}

std::string DescribePoint(std::int64_t revision, const std::string& timeline,
                          snapshot::ArchiveTime time) {
  return "revision " + std::to_string(revision) + " of timeline " + timeline + " (" +
         snapshot::ToText(time) + ")";
}

}  // namespace quorate::backup::archive
