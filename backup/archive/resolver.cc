#include "backup/archive/resolver.h"

#include <algorithm>
#include <map>
#include <set>

#include "backup/contract/failure.h"
#include "backup/snapshot/cluster_lineage.h"
#include "backup/snapshot/recency.h"
#include "foundation/base/bytes.h"
#include "foundation/base/strings.h"

namespace quorate::backup::archive {
namespace {

// Trace: the last state of one history that the store has evidence of.
struct Trace {
  std::string folder;
  std::string timeline;
  snapshot::DatedState state;
  const ArchiveLine* line = nullptr;
  const snapshot::Entry* backup = nullptr;  // the newest of this history
};

bool IsLive(const StoreContents& contents, const std::string& folder, const std::string& timeline) {
  return snapshot::TimelineOf(contents.timelines, folder, timeline, snapshot::ArchiveTime::max()) ==
         timeline;
}

void AddTraceOf(const StoreContents& contents, const snapshot::Entry& entry,
                std::vector<Trace>& traces) {
  const std::string folder = snapshot::FolderAbove(entry.location);
  Trace trace{folder,
              entry.timeline,
              {snapshot::CreatedAt(entry), entry.manifest.revision, entry.manifest.cluster_id},
              LineOf(contents.lines, entry),
              &entry};
  if (!entry.has_manifest()) {
    trace.state = {snapshot::TimeInName(entry.location).value_or(snapshot::ArchiveTime{}),
                   snapshot::RevisionInName(entry.location), ""};
    trace.timeline = snapshot::LiveTimeline(contents.timelines, folder, trace.state.time).id;
  }
  // Within a line, revisions give the order, whatever the clocks said.
  for (Trace& known : traces) {
    if (known.line == nullptr) break;
    const bool on_line = entry.has_manifest()
                             ? known.line == trace.line
                             : known.folder == folder && known.timeline == trace.timeline &&
                                   known.line->begin() <= trace.state.time;
    if (!on_line) continue;
    known.state.time = std::max(known.state.time, trace.state.time);
    known.state.revision = std::max(known.state.revision, trace.state.revision);
    known.backup = &entry;
    return;
  }
  trace.state.revision =
      std::max(trace.state.revision, trace.line == nullptr ? entry.manifest.last_revision : 0);
  traces.push_back(std::move(trace));
}

// The traces of each folder's live timeline.
std::vector<Trace> FindTraces(const StoreContents& contents) {
  std::vector<Trace> traces;
  for (const ArchiveLine& line : contents.lines) {
    if (line.last() == 0) continue;
    traces.push_back(
        {line.folder, line.timeline, {line.end(), line.last(), ToHex(line.cluster)}, &line});
  }
  for (const snapshot::Entry& entry : contents.entries) AddTraceOf(contents, entry, traces);
  for (const snapshot::StoredTimeline& timeline : contents.timelines) {
    const std::int64_t start = timeline.record.start_revision;
    const auto is_on_it = [&](const Trace& trace) {
      return trace.folder == timeline.folder && trace.timeline == timeline.id;
    };
    // The old cluster's last objects may be dated just after a restore.
    std::erase_if(traces, [&](const Trace& trace) {
      return is_on_it(trace) && trace.state.revision < start &&
             trace.state.time < timeline.start + std::chrono::minutes(5);
    });
    if (std::ranges::none_of(traces, is_on_it))
      traces.push_back({timeline.folder, timeline.id, {timeline.start, start, ""}});
  }
  std::erase_if(traces, [&](const Trace& trace) {
    return contents.foreign.contains(trace.folder) ||
           !IsLive(contents, trace.folder, trace.timeline);
  });
  return traces;
}

bool IsOnTrace(const RecoveryRange& range, const Trace& trace) {
  if (range.folder != trace.folder || range.timeline != trace.timeline) return false;
  return trace.state.cluster.empty() ||
         (range.cluster_id == trace.state.cluster &&
          (range.line == 0 || (trace.line != nullptr && range.line == trace.line->line)));
}

std::int64_t LastKept(const StoreContents& contents, const std::vector<Fork>& forks,
                      const Trace& newest, const RecoveryRange& range) {
  if (range.folder == newest.folder && range.timeline == newest.timeline) {
    return IsOnTrace(range, newest) ? newest.state.revision : 0;
  }
  std::int64_t kept = range.last;
  std::string descendant = newest.timeline;
  for (auto fork = forks.end(); fork != forks.begin();) {
    --fork;
    if (fork->timeline->id != descendant) continue;
    kept = std::min(kept, fork->branch);
    if (fork->HasParent(range.folder, range.timeline)) return kept;
    descendant = fork->parent_timeline;
  }
  // A cluster that was re-created on its volumes stays on its timeline, in a new folder.
  const bool same =
      newest.timeline == range.timeline || newest.timeline == backup_contract::kInitialTimeline;
  return same && IsLive(contents, range.folder, range.timeline) ? range.last : 0;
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

// A cluster that was re-created empty has the newest state, but hardly the one that is wanted.
void CheckLineage(const StoreContents& contents, const Trace& trace, NewestStates& newest) {
  if (trace.backup == nullptr) return;
  std::vector<snapshot::Entry> own = contents.entries;
  std::erase_if(own, [&](const snapshot::Entry& entry) {
    return contents.foreign.contains(snapshot::FolderAbove(entry.location));
  });
  const snapshot::Entry* const earlier = snapshot::EarlierCluster(trace.backup->manifest, own);
  if (earlier == nullptr) return;
  const std::string folder = snapshot::FolderAbove(earlier->location);
  newest.obstacle = failure::Ambiguous(
      "two clusters have had this name, and the newer one does not continue the data of the older "
      "one; specify " +
      folder + " or " + trace.folder);
  // A report has room for only a few points, and this one must be among them.
  const auto end = std::ranges::find_if(
      newest.ends, [&](const RangeEnd& one) { return one.range.folder == folder; });
  if (end != newest.ends.end() && end != newest.ends.begin())
    std::rotate(newest.ends.begin() + 1, end, end + 1);
}

}  // namespace

NewestStates ResolveNewest(const StoreContents& contents, snapshot::ArchiveTime now) {
  const std::vector<Trace> traces = FindTraces(contents);
  if (traces.empty()) return {};
  std::vector<snapshot::DatedState> states;
  std::set<std::string> names;
  for (const Trace& trace : traces) {
    states.push_back(trace.state);
    names.insert(snapshot::FolderAbove(trace.folder));
  }
  if (names.size() > 1) {
    return {.obstacle =
                failure::Ambiguous("there are several clusters: " + strings::Join(names, ", ") +
                                   "; specify the folder of one of them")};
  }
  const Trace& trace = traces[snapshot::NewestState(states, now)];
  NewestStates newest{{}, trace.folder, trace.timeline, trace.state.revision};
  const std::vector<Fork> forks = FindForks(contents);
  for (const RecoveryRange& range : FindRecoveryRanges(contents)) {
    newest.ends.push_back({range, LastKept(contents, forks, trace, range)});
  }
  const auto is_newest = [&](const RangeEnd& end) {
    return IsOnTrace(end.range, trace) && end.range.last == newest.revision;
  };
  std::ranges::stable_sort(newest.ends, std::greater(), [&](const RangeEnd& end) {
    return std::tuple(is_newest(end), !end.abandoned(), IsOnTrace(end.range, trace),
                      end.range.until, end.range.last);
  });
  if (newest.ends.empty() || !is_newest(newest.ends.front()))
    newest.obstacle = WhyNotRestorable(contents, trace, traces);
  CheckLineage(contents, trace, newest);
  return newest;
}

Result<RestorePlan> PlanForEnd(StoreContents contents, const RecoveryRange& range) {
  std::erase_if(contents.entries,
                [&](const snapshot::Entry& entry) { return entry.location != range.last_backup; });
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
  const bool same_history =
      range.timeline == point.timeline &&
      (range.cluster_id == point.cluster_id || range.timeline != backup_contract::kInitialTimeline);
  const bool newer = same_history ? range.last > point.revision : range.until > point.at;
  return newer ? std::optional(range) : std::nullopt;
}

std::int64_t HighestRevision(const StoreContents& contents) {
  std::int64_t highest = 0;
  for (const snapshot::Entry& entry : contents.entries) {
    highest =
        std::max({highest, entry.manifest.revision, snapshot::RevisionInName(entry.location)});
  }
  for (const ArchiveLine& line : contents.lines) highest = std::max(highest, line.last());
  for (const snapshot::StoredTimeline& timeline : contents.timelines)
    highest = std::max(highest, timeline.record.start_revision);
  return highest;
}

}  // namespace quorate::backup::archive
