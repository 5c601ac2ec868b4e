#include "backup/archive/traces.h"

#include <algorithm>
#include <map>

#include "foundation/base/bytes.h"

namespace quorate::backup::archive {
namespace {

void AddTraceOf(const StoreContents& contents, const snapshot::Entry& entry,
                std::vector<Trace>& traces) {
  const std::string folder = snapshot::FolderAbove(entry.location);
  Trace trace{folder,
              entry.timeline,
              {snapshot::CreatedAt(entry), entry.manifest.last(), entry.manifest.cluster_id},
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
      traces.push_back(
          {timeline.folder, timeline.id, {timeline.start, StartRevisionOf(timeline.record), ""}});
  }
  std::erase_if(traces, [&](const Trace& trace) {
    return contents.foreign.contains(trace.folder) ||
           !IsLive(contents, trace.folder, trace.timeline);
  });
  return traces;
}

// A new line starts by storing the cluster's last revision again.
bool HasOwnWrites(const Trace& trace) {
  const std::vector<StoredSegment>& segments = trace.line->segments;
  return !segments.empty() && trace.state.revision > segments.front().first;
}

// The operator records a timeline whenever the user decides to go back. A line that has gone back
// without one is of older volumes, such as an archive pod stores if it is restored with them.
Trace KeepLongerHistory(const std::vector<Trace>& traces, const Trace& latest) {
  if (latest.line == nullptr) return latest;
  Trace longest = latest;
  for (const Trace& trace : traces) {
    if (trace.state.cluster != latest.state.cluster ||
        trace.state.revision <= longest.state.revision)
      continue;
    longest = trace;
    longest.has_diverged = HasOwnWrites(latest);
  }
  return longest;
}

}  // namespace

bool IsLive(const StoreContents& contents, const std::string& folder, const std::string& timeline) {
  return snapshot::TimelineOf(contents.timelines, folder, timeline, snapshot::ArchiveTime::max()) ==
         timeline;
}

std::vector<Trace> FindHeads(const StoreContents& contents, snapshot::ArchiveTime now) {
  std::map<std::string, std::vector<Trace>> folders;
  for (const Trace& trace : FindTraces(contents)) folders[trace.folder].push_back(trace);
  std::vector<Trace> heads;
  for (const auto& [folder, traces] : folders) {
    std::vector<snapshot::DatedState> states(traces.size());
    std::ranges::transform(traces, states.begin(), &Trace::state);
    const Trace& latest = traces[snapshot::NewestState(states, now)];
    const bool is_recorded = contents.OriginOf(folder) != nullptr && folder != contents.current;
    heads.push_back(is_recorded ? KeepLongerHistory(traces, latest) : latest);
  }
  const std::vector<Trace> all = heads;
  std::erase_if(heads, [&](const Trace& head) {
    return head.is_only_record() && std::ranges::any_of(all, [&](const Trace& other) {
             return other.timeline == head.timeline && !other.is_only_record();
           });
  });
  return heads;
}

}  // namespace quorate::backup::archive
