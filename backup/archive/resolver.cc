#include "backup/archive/resolver.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>

#include "backup/archive/lineage.h"
#include "backup/contract/failure.h"
#include "backup/legacy/lineage.h"
#include "foundation/base/strings.h"

namespace quorate::backup::archive {
namespace {

bool IsOnTrace(const RecoveryRange& range, const Trace& trace) {
  if (range.folder != trace.folder || range.timeline != trace.timeline) return false;
  return trace.state.cluster.empty() ||
         (range.cluster_id == trace.state.cluster &&
          (range.line == 0 || (trace.line != nullptr && range.line == trace.line->line)));
}

std::int64_t LastKept(const StoreContents& contents, const Trace& tip,
                      const backup_contract::Position& position, const RecoveryRange& range) {
  const backup_contract::FolderOrigin* const origin = contents.OriginOf(tip.folder);
  if (origin != nullptr && range.folder != tip.folder &&
      IsNamedIn(origin->ancestors, range.folder)) {
    std::int64_t taken = 0;
    for (const backup_contract::FolderPosition& entry : origin->ancestors) {
      if (entry.folder == range.folder)
        taken = std::max(taken, LastInherited(entry.position, range.timeline, range.cluster_id));
    }
    // A later restore may have gone back further.
    const std::int64_t kept = LastInherited(position, range.timeline, range.cluster_id);
    return std::min(taken, kept);
  }
  // Only the line shows a recovery that has no record.
  if (range.folder == tip.folder && range.timeline == tip.timeline)
    return IsOnTrace(range, tip) ? tip.state.revision : 0;
  const bool is_relabeled = tip.timeline == backup_contract::kInitialTimeline &&
                            origin == nullptr &&
                            MayHaveLostTimeline(contents, tip.folder, range.timeline);
  if (range.timeline != tip.timeline && !is_relabeled)
    return LastInherited(position, range.timeline, range.cluster_id);
  // A cluster that was re-created on its volumes stays on its timeline, in a new folder. A damaged
  // manifest does not tell its cluster ID.
  if (!IsLive(contents, range.folder, range.timeline)) return 0;
  return LastInherited(position, tip.timeline, tip.state.cluster.empty() ? "" : range.cluster_id);
}

Error WhyNotRestorable(StoreContents contents, const Trace& trace,
                       const std::vector<Trace>& traces) {
  const std::int64_t revision = trace.state.revision;
  if (revision == 0) {
    return failure::NotFound("timeline " + trace.timeline + " began at " +
                             snapshot::ToText(trace.state.time) +
                             ", and the store has neither a backup of it nor its fork");
  }
  for (const Trace& other : traces) {
    if (other.folder != trace.folder) contents.foreign.insert(other.folder);
  }
  const auto plan = ChooseRestorePlan(contents, {revision, std::nullopt, trace.timeline});
  Error cause = plan.ok() ? plan->obstacle.value_or(failure::NotFound("it has no base backup"))
                          : plan.error();
  if (cause.code == Code::kNotFound && trace.backup != nullptr && !trace.backup->problem.empty())
    cause = snapshot::ErrorOf(*trace.backup);
  return Annotate(cause, "the newest state, " +
                             DescribePoint(revision, trace.timeline, trace.state.time) +
                             ", cannot be restored");
}

// A cluster may be backed up long after its data has moved on, so that time is not the data's.
void EndAtDeparture(const StoreContents& contents, const Trace& tip,
                    const backup_contract::Position& position, RecoveryRange& range) {
  if (range.folder == tip.folder) return;
  const backup_contract::FolderOrigin none;
  const backup_contract::FolderOrigin* const origin = contents.OriginOf(tip.folder);
  for (const backup_contract::FolderPosition& entry :
       (origin != nullptr ? *origin : none).ancestors) {
    const auto taken = snapshot::ParseArchiveTime(entry.time);
    if (taken.ok() && range.last <= LastInherited(entry.position, range.timeline, range.cluster_id))
      range.until = std::min(range.until, *taken);
  }
  // A cluster without an origin has recorded only the start of its timeline.
  for (const snapshot::StoredTimeline& later : contents.timelines) {
    if (later.folder != range.folder && later.record.source_timeline == range.timeline &&
        LastInherited(position, later.id, "") != 0 &&
        range.last <= LastInherited(position, range.timeline, range.cluster_id))
      range.until = std::min(range.until, later.start);
  }
}

// A rehearsal without writes of its own may be the only intact copy of a state that its source has
// kept. Returns the revision of that state in the source.
std::optional<std::int64_t> FindCopiedRevision(const StoreContents& contents,
                                               const NewestStates& newest,
                                               const RecoveryRange& range) {
  if (!newest.idle_copies.contains(range.folder)) return std::nullopt;
  const backup_contract::FolderOrigin* const origin = contents.OriginOf(range.folder);
  if (origin == nullptr || origin->ancestors.empty()) return std::nullopt;
  const backup_contract::Position& taken = origin->ancestors.front().position;
  const bool is_kept =
      taken.known() &&
      Compare(taken, MakePosition(newest.records, range.timeline, range.cluster_id, range.last)) ==
          backup_contract::Order::kSame &&
      std::ranges::any_of(newest.position.spans, [&](const backup_contract::Span& span) {
        return span.timeline == taken.spans.front().timeline && span.last >= taken.revision();
      });
  return is_kept ? std::optional(taken.revision()) : std::nullopt;
}

// A member without a leader may lag, so its backup is only as recent as the states that it
// contains.
void DateBackupsWithoutLeader(const StoreContents& contents, std::vector<RangeEnd>& ends) {
  for (RangeEnd& end : ends) {
    RecoveryRange& range = end.range;
    const auto backup =
        std::ranges::find(contents.entries, range.last_backup, &snapshot::Entry::location);
    if (backup == contents.entries.end() || !backup->manifest.without_leader ||
        range.until != snapshot::CreatedAt(*backup))
      continue;
    snapshot::ArchiveTime known =
        snapshot::LiveTimeline(contents.timelines, range.folder, range.until).start;
    for (const RangeEnd& other : ends) {
      if (other.range.timeline == range.timeline && other.range.cluster_id == range.cluster_id &&
          other.range.last <= range.last && other.range.until < range.until)
        known = std::max(known, other.range.until);
    }
    if (known != snapshot::ArchiveTime()) range.until = known;
  }
}

// The sides are in the order of their newest states. After damage, all that is left of one may be a
// state that a later one includes.
void DemoteDamagedSides(const Lineage& lineage, NewestStates& newest) {
  const auto position = [&](const RangeEnd& end) {
    backup_contract::Position kept =
        MakePosition(newest.records, end.range.timeline, end.range.cluster_id, end.range.last);
    kept.replaced.clear();
    return kept;
  };
  const auto sides_end = std::ranges::find(newest.ends, "", &RangeEnd::side);
  for (auto side = sides_end; side != newest.ends.begin();) {
    --side;
    const auto tip = std::ranges::find(lineage.tips, side->side, &Trace::folder);
    if (side->range.last >= tip->state.revision) continue;
    const auto better = std::find_if(side + 1, sides_end, [&](const RangeEnd& other) {
      return Compare(position(other), position(*side)) == backup_contract::Order::kContains;
    });
    if (better != sides_end) std::rotate(side, side + 1, better + 1);
  }
}

// A report has room for only a few points, and the best of each side must be among them.
void OfferSides(const StoreContents& contents, const Lineage& lineage, NewestStates& newest) {
  const auto keeps = [&](const Trace& tip, const RecoveryRange& range) {
    return range.last <= LastKept(contents, tip, PositionOf(newest.records, tip), range);
  };
  // A side without a backup of its own has its best state in the folder of an ancestor.
  const auto is_of = [&](const Trace& tip, const RecoveryRange& range) {
    return range.folder == tip.folder || std::ranges::all_of(lineage.tips, [&](const Trace& one) {
             return range.folder != one.folder && keeps(one, range) == (&one == &tip);
           });
  };
  std::vector<std::string> described;
  auto next = newest.ends.begin();
  for (const Trace& tip : lineage.tips) {
    newest.sides.push_back(tip.folder);
    described.push_back(tip.folder + (tip.folder == newest.original ? " (the original, " : " (") +
                        "revision " + std::to_string(tip.state.revision) + " at " +
                        snapshot::ToText(tip.state.time) + ")");
    const auto best = std::find_if(next, newest.ends.end(),
                                   [&](const RangeEnd& end) { return is_of(tip, end.range); });
    if (best == newest.ends.end()) continue;
    best->side = tip.folder;
    std::rotate(next++, best, best + 1);
  }
  DemoteDamagedSides(lineage, newest);
  if (lineage.tips.size() == 1 && !lineage.is_given_up) {
    newest.obstacle = failure::Ambiguous(
        described.front() +
        " later went back to an earlier revision without a restore, and has other writes since "
        "then; specify a time, or a backup and a revision");
    return;
  }
  const std::string problem =
      lineage.is_given_up ? "a later cluster has given up this data, and has no backup of its own"
                          : "the store has several clusters whose data has diverged, such as an "
                            "original and a restored copy that both kept running";
  newest.obstacle = failure::Ambiguous(problem + "; specify " + strings::Join(described, " or "));
}

}  // namespace

NewestStates ResolveNewest(const StoreContents& contents, snapshot::ArchiveTime now) {
  const std::vector<Trace> heads = FindHeads(contents, now);
  if (heads.empty()) return {};
  std::set<std::string> names;
  for (const Trace& head : heads) names.insert(snapshot::FolderAbove(head.folder));
  if (!contents.moved_to.empty()) names.erase(contents.moved_to);
  if (names.size() > 1) {
    return {.obstacle =
                failure::Ambiguous("there are several clusters: " + strings::Join(names, ", ") +
                                   "; specify the folder of one of them")};
  }
  const Lineage lineage = FindLineage(contents, heads, now);
  const Trace& first = lineage.tips.front();
  NewestStates newest{{}, first.folder};
  newest.idle_copies = lineage.idle_copies;
  newest.original = lineage.original;
  newest.records = CompleteRecords(contents);
  const bool is_ambiguous = lineage.tips.size() > 1 || lineage.is_given_up || first.has_diverged;
  if (!is_ambiguous) {
    newest.timeline = first.timeline;
    newest.revision = first.state.revision;
    newest.position = PositionOf(newest.records, first);
  }
  for (const RecoveryRange& range : FindRecoveryRanges(contents)) newest.ends.push_back({range});
  DateBackupsWithoutLeader(contents, newest.ends);
  for (const Trace& tip : lineage.tips) {
    backup_contract::Copy copy = CopyOf(contents, newest.records, tip);
    // It is a tip although another has its revisions, so those are other writes.
    copy.shares_timeline |= std::ranges::any_of(lineage.tips, [&](const Trace& other) {
      return &other != &tip && Contains(PositionOf(newest.records, other), copy.position);
    });
    if (!lineage.is_given_up) newest.copies.push_back(copy);
    for (RangeEnd& end : newest.ends) {
      // What a side has abandoned is no state of that side, even if a copy still has it.
      const std::string& folder = end.range.folder;
      if (folder != tip.folder && std::ranges::count(lineage.tips, folder, &Trace::folder) > 0)
        continue;
      end.last_kept = std::max(end.last_kept, LastKept(contents, tip, copy.position, end.range));
      EndAtDeparture(contents, tip, copy.position, end.range);
    }
  }
  if (!lineage.is_given_up)
    std::ranges::copy(lineage.parted_ancestors, std::back_inserter(newest.copies));
  for (RangeEnd& end : newest.ends) {
    if (FindCopiedRevision(contents, newest, end.range)) end.last_kept = end.range.last;
  }
  const auto tip_of = [&](const RangeEnd& end) -> const Trace& {
    const auto own = std::ranges::find(lineage.tips, end.range.folder, &Trace::folder);
    return own == lineage.tips.end() ? first : *own;
  };
  const auto is_newest = [&](const RangeEnd& end) {
    return IsOnTrace(end.range, tip_of(end)) && end.range.last == tip_of(end).state.revision;
  };
  // Of two ancestors of one state, that with the higher revision contains the other. Abandoned
  // states have no such order, and are listed by time.
  std::ranges::stable_sort(newest.ends, std::greater(), [&](const RangeEnd& end) {
    const auto revision = FindCopiedRevision(contents, newest, end.range).value_or(end.range.last);
    return std::tuple(is_newest(end), end.abandoned() ? 0 : revision,
                      IsOnTrace(end.range, tip_of(end)), end.range.until, end.range.last);
  });
  if (is_ambiguous) {
    OfferSides(contents, lineage, newest);
  } else if (newest.ends.empty() || !is_newest(newest.ends.front())) {
    newest.obstacle = WhyNotRestorable(contents, first, heads);
  }
  return newest;
}

Result<RestorePlan> PlanForEnd(StoreContents contents, const RecoveryRange& range) {
  std::erase_if(contents.entries,
                [&](const snapshot::Entry& entry) { return entry.location != range.last_backup; });
  for (const ArchiveLine& line : contents.lines) contents.foreign.insert(line.folder);
  contents.foreign.erase(range.folder);
  RestorePlan plan =
      TRY(ChoosePlanFromBackup(contents, {range.last, std::nullopt, range.timeline}));
  plan.chain.last = range.last;
  plan.chain.until = std::max(range.until, plan.from);
  return plan;
}

std::string DescribeNearest(const StoreContents& contents, const RestoreTarget& target) {
  const auto position = [&](std::int64_t revision, snapshot::ArchiveTime time) -> std::int64_t {
    return target.time ? (time - *target.time).count() : revision - target.revision;
  };
  std::map<std::int64_t, std::string> points;  // by their distance from the target
  for (const RecoveryRange& range : FindRecoveryRanges(contents)) {
    if (!target.timeline.empty() && range.timeline != target.timeline) continue;
    points[position(range.first, range.from)] =
        DescribePoint(range.first, range.timeline, range.from);
    points[position(range.last, range.until)] =
        DescribePoint(range.last, range.timeline, range.until);
  }
  std::vector<std::string> nearest;
  const auto after = points.lower_bound(0);
  if (after != points.begin()) nearest.push_back(std::prev(after)->second);
  if (after != points.end()) nearest.push_back(after->second);
  if (nearest.empty()) return "";
  return (nearest.size() == 1 ? "; the nearest restore point is "
                              : "; the nearest restore points are ") +
         strings::Join(nearest, " and ");
}

std::optional<RecoveryRange> NewerThan(const RestorePoint& point, const NewestStates& newest) {
  if (newest.ends.empty()) return std::nullopt;
  const RecoveryRange& range = newest.ends.front().range;
  TimelineRecords records = newest.records;
  records.insert(records.end(), point.records.begin(), point.records.end());
  const auto restored = MakePosition(records, point.timeline, point.cluster_id, point.revision);
  const auto stored = MakePosition(records, range.timeline, range.cluster_id, range.last);
  if (Contains(restored, stored)) return std::nullopt;
  const bool newer = Contains(stored, restored) || range.until > point.at;
  return newer ? std::optional(range) : std::nullopt;
}

std::int64_t HighestRevision(const StoreContents& contents) {
  std::int64_t highest = 0;
  for (const snapshot::Entry& entry : contents.entries) {
    highest = std::max({highest, entry.manifest.last(), snapshot::RevisionInName(entry.location)});
  }
  for (const ArchiveLine& line : contents.lines) highest = std::max(highest, line.last());
  for (const snapshot::StoredTimeline& timeline : contents.timelines)
    highest = std::max(highest, timeline.record.start_revision);
  return highest;
}

}  // namespace quorate::backup::archive
