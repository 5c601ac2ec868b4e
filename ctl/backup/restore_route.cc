#include "backup/restore_route.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "base/bytes.h"

namespace quorate::backup {
namespace {

std::string DescribeMoment(const Moment& moment) {
  if (moment.revision != 0) return "revision " + std::to_string(moment.revision);
  return ToText(moment.time.value_or(ArchiveTime{}));
}

Run RunOf(const Entry& entry, const ArchiveLine* line) {
  const ArchiveTime created = CreatedAt(entry);
  if (line != nullptr) return RunFrom(*line, entry.manifest.revision, created);
  return {{}, entry.manifest.revision, created};
}

// History: the backups of one cluster ID and timeline, and the line that leads on from them. A
// revision means the same in all of it.
struct History {
  std::string folder;
  std::string cluster_id;
  std::string timeline;
  const ArchiveLine* line = nullptr;  // null: there is no archive
  const Entry* base = nullptr;        // the newest backup at or before the point; null: none
  Run run{};                          // from the base
  bool reaches = false;
};

// Whether the restore should rather begin at `entry`.
bool IsBetterBase(const Entry& entry, const Entry* base, const Moment& moment) {
  const std::int64_t revision = entry.manifest.revision;
  if (moment.revision == 0) {
    return CreatedAt(entry) <= moment.time &&
           (base == nullptr || CreatedAt(*base) <= CreatedAt(entry));
  }
  return revision <= moment.revision && (base == nullptr || base->manifest.revision <= revision);
}

std::vector<History> HistoriesOf(const StoreContents& contents, const Moment& moment) {
  std::vector<History> histories;
  for (const Entry& entry : contents.entries) {
    if (!entry.problem.empty()) continue;
    if (!moment.timeline.empty() && entry.timeline != moment.timeline) continue;
    const std::string folder = FolderAbove(entry.location);
    const ArchiveLine* const line = LineOf(contents.lines, entry);
    auto history = std::ranges::find_if(histories, [&](const History& known) {
      return known.folder == folder && known.cluster_id == entry.manifest.cluster_id &&
             known.timeline == entry.timeline && known.line == line;
    });
    if (history == histories.end()) {
      histories.push_back({folder, entry.manifest.cluster_id, entry.timeline, line});
      history = std::prev(histories.end());
    }
    if (IsBetterBase(entry, history->base, moment)) history->base = &entry;
  }
  for (History& history : histories) {
    if (history.base == nullptr) continue;
    history.run = RunOf(*history.base, history.line);
    history.reaches = moment.revision != 0 ? history.run.last >= moment.revision
                                           : history.run.until >= moment.time;
  }
  return histories;
}

std::string Joined(const std::set<std::string>& names) {
  std::string list;
  for (const std::string& name : names) list += (list.empty() ? "" : ", ") + name;
  return list;
}

Error Several(const std::set<std::string>& names, const std::string& which) {
  return {Code::kInvalidArgument, "there are several clusters" + which + ": " + Joined(names) +
                                      "; name the folder of the one that is meant"};
}

// A cluster that was deleted and created again has the same name, and a folder of its own.
Status CheckOneName(const std::vector<History>& histories) {
  std::set<std::string> names;
  for (const History& history : histories) names.insert(FolderAbove(history.folder));
  return names.size() > 1 ? Status(Several(names, "")) : Status();
}

// A timeline whose record is missing may have been live at any time.
bool MayBeLive(const Timelines& timelines, const std::string& folder, const std::string& timeline,
               ArchiveTime time) {
  const bool known = timeline == backup_contract::kInitialTimeline ||
                     std::ranges::any_of(timelines, [&](const StoredTimeline& record) {
                       return record.folder == folder && record.id == timeline;
                     });
  return !known || LiveTimeline(timelines, folder, time).id == timeline;
}

// Whether the restore point is rather on `history` than on `other`. At a time, the cluster had the
// history that began last. For a revision that neither reaches, the closer one explains why.
bool IsMeant(const History& history, const History& other, const Moment& moment) {
  if (moment.revision == 0) return CreatedAt(*other.base) <= CreatedAt(*history.base);
  return std::pair(other.reaches, other.run.last) <= std::pair(history.reaches, history.run.last);
}

// Refuses a revision that another history of the cluster has too, restorable or not.
Status CheckUnambiguous(const StoreContents& contents, const std::vector<History>& histories,
                        const History& chosen, const Moment& moment) {
  std::set<std::string> places;
  std::set<const ArchiveLine*> listed;
  for (const History& history : histories) {
    if (!history.reaches) continue;
    places.insert("timeline " + history.timeline + " (from backup " + history.base->location + ")");
    listed.insert(history.line);
  }
  const auto has_it = [&](const StoredSegment& segment) {
    return segment.first <= moment.revision && moment.revision <= segment.last;
  };
  for (const ArchiveLine& line : contents.lines) {
    if (line.folder != chosen.folder || listed.contains(&line)) continue;
    if (!moment.timeline.empty() && line.timeline != moment.timeline) continue;
    if (std::ranges::none_of(line.segments, has_it)) continue;
    places.insert("timeline " + line.timeline + " (in " + line.path() + ", without a backup)");
  }
  if (places.size() == 1) return {};
  return Error{Code::kAlreadyExists,
               DescribeMoment(moment) + " exists in several histories: " + Joined(places) +
                   "; name the backup in place of the folder, or choose one with --timeline"};
}

Error NoBase(const StoreContents& contents, const std::vector<History>& histories,
             const Moment& moment) {
  std::string where = moment.timeline.empty() ? "" : " on timeline " + moment.timeline;
  if (moment.revision == 0 && where.empty() && !histories.empty()) {
    const StoredTimeline live =
        LiveTimeline(contents.timelines, histories.back().folder, *moment.time);
    if (live.id != backup_contract::kInitialTimeline) {
      where = " on timeline " + live.id + ", which began at " + ToText(live.start) + ",";
    }
  }
  return {Code::kNotFound, "no complete backup" + where + " is as old as " +
                               DescribeMoment(moment) +
                               "; backup moments shows what can be restored"};
}

Error NotReached(const History& history, const Moment& moment) {
  if (history.line == nullptr) {
    return {Code::kNotFound,
            "this store has no archive that continues backup " + history.base->location +
                " (revision " + std::to_string(history.run.last) + "), so " +
                DescribeMoment(moment) +
                " cannot be restored from it; if the archive is in another store, use a backup in "
                "that store"};
  }
  return {Code::kNotFound, "the archive does not reach " + DescribeMoment(moment) +
                               ": after backup " + history.base->location +
                               " it is complete up to revision " +
                               std::to_string(history.run.last) + " at " +
                               ToText(history.run.until) + "; choose that point or an earlier one"};
}

Route RouteOf(const History& history, const Moment& moment) {
  Route route{*history.base, history.run};
  std::vector<StoredSegment>& segments = route.run.segments;
  if (segments.empty()) return route;
  // Only the backup knows this time. The archive may have higher revisions of a lost history.
  if (moment.revision == 0 && moment.time > history.line->end()) segments.clear();
  // Only from the end on: if a clock was set back, a later segment has an earlier time, and needs
  // those before it. The segment with the backup's own revision stays, because the restore compares
  // the two to see that they have one history.
  const auto is_later = [&](const StoredSegment& segment) {
    if (segment.first <= route.backup.manifest.revision) return false;
    return moment.revision != 0 ? segment.first > moment.revision : segment.from > moment.time;
  };
  while (!segments.empty() && is_later(segments.back())) segments.pop_back();
  return route;
}

void AddUntimed(const ArchiveLine& line, Range& range) {
  for (const Untimed& span : line.untimed) {
    if (span.revision <= range.first || span.until <= range.from || span.from >= range.until) {
      continue;
    }
    range.untimed.push_back(span);
    if (range.until < span.until) range.until = std::max(span.from, range.from);
  }
}

// Whether a backup that cannot be read now could be the base instead, judging by its name.
bool CouldBeBase(const Entry& entry, const Result<Route>& route, const Moment& moment) {
  Entry named{entry.location};
  named.manifest.revision = RevisionInName(entry.location);
  const auto created = TimeInName(entry.location);
  if (!created) return true;
  named.manifest.created = ToText(*created);
  return IsBetterBase(named, route.ok() ? &route->backup : nullptr, moment);
}

Result<Route> RouteFromBackup(objectstore::ObjectStore& store, const Entry& named,
                              const Moment& moment, Stage& stage) {
  const std::string folder = FolderAbove(named.location);
  StoreContents contents = TRY(ReadContents(store, folder, {.with_backups = false}));
  contents.entries = {named};
  AssignTimelines(contents.entries, contents.timelines);
  stage = Stage::kBackup;
  const Entry& entry = contents.entries.front();
  const std::string is = "backup " + entry.location + " is on timeline " + entry.timeline;
  if (!moment.timeline.empty() && moment.timeline != entry.timeline) {
    return Error{Code::kAborted, is + ", not on " + moment.timeline};
  }
  if (moment.revision == 0 && moment.time >= CreatedAt(entry) &&
      !MayBeLive(contents.timelines, folder, entry.timeline, *moment.time)) {
    return Error{Code::kAborted, is + ", but at " + DescribeMoment(moment) +
                                     " the cluster was on timeline " +
                                     LiveTimeline(contents.timelines, folder, *moment.time).id +
                                     "; name a backup of that timeline, or the folder " + folder};
  }
  // The backup has chosen the history.
  std::vector<ArchiveLine> own;
  if (const ArchiveLine* const line = LineOf(contents.lines, entry)) own.push_back(*line);
  contents.lines = std::move(own);
  return FindRoute(contents, moment);
}

Result<Route> RouteInFolder(objectstore::ObjectStore& store, const std::string& folder,
                            const Moment& moment, Stage& stage) {
  const StoreContents contents = TRY(ReadContents(store, folder));
  Result<Route> route = FindRoute(contents, moment);
  for (const Entry& entry : contents.entries) {
    if (entry.unreadable() && CouldBeBase(entry, route, moment)) return ErrorOf(entry);
  }
  stage = Stage::kBackup;
  if (contents.entries.empty()) return NoBackupBelow(store, folder);
  return route;
}

}  // namespace

Run RunFrom(const ArchiveLine& line, std::int64_t revision, ArchiveTime at) {
  Run run{{}, revision - 1, at};
  const StoredSegment* best = nullptr;
  const auto take_best = [&] {
    if (best == nullptr || best->last <= run.last) return false;
    run.segments.push_back(*best);
    run.last = best->last;
    run.until = std::max(run.until, best->until);
    return true;
  };
  for (const StoredSegment& segment : line.segments) {
    // Nothing that follows could close the gap, because later segments begin later still.
    if (segment.first > run.last + 1 && !take_best()) {
      // The archive may begin right behind the revision.
      if (!run.segments.empty() || segment.first > revision + 1) break;
      run.last = revision;
    }
    if (segment.first > run.last + 1) break;
    if (best == nullptr || segment.last > best->last) best = &segment;
  }
  take_best();
  run.last = std::max(run.last, revision);
  if (line.confirmed && line.confirmed->revision == run.last) {
    run.until = std::max(run.until, line.confirmed->at);
    run.auth_revision = line.confirmed->auth_revision;
  }
  return run;
}

std::vector<Range> Recoverable(const StoreContents& contents) {
  std::vector<Range> ranges;
  std::map<const ArchiveLine*, std::size_t> newest;  // the last range of a line
  for (const Entry& entry : contents.entries) {
    if (!entry.problem.empty()) continue;
    const Manifest& manifest = entry.manifest;
    const ArchiveLine* const line = LineOf(contents.lines, entry);
    if (const auto known = newest.find(line); known != newest.end()) {
      Range& range = ranges[known->second];
      if (range.first <= manifest.revision && manifest.revision <= range.last) {
        ++range.backups;
        range.last_backup = entry.location;
        continue;
      }
    }
    const Run run = RunOf(entry, line);
    ranges.push_back({FolderAbove(entry.location), manifest.cluster_id, entry.timeline,
                      manifest.revision, run.last, CreatedAt(entry), run.until, 1, entry.location});
    if (line == nullptr) continue;
    newest[line] = ranges.size() - 1;
    AddUntimed(*line, ranges.back());
  }
  std::ranges::stable_sort(ranges, {}, &Range::from);
  return ranges;
}

Result<Route> FindRoute(const StoreContents& contents, const Moment& moment) {
  const std::vector<History> histories = HistoriesOf(contents, moment);
  TRY(CheckOneName(histories));
  const History* chosen = nullptr;
  std::set<std::string> reached_in;  // folders
  for (const History& history : histories) {
    if (history.base == nullptr) continue;
    if (moment.revision == 0 &&
        !MayBeLive(contents.timelines, history.folder, history.timeline, *moment.time)) {
      continue;
    }
    if (history.reaches) reached_in.insert(history.folder);
    if (chosen == nullptr || IsMeant(history, *chosen, moment)) chosen = &history;
  }
  if (chosen == nullptr) return NoBase(contents, histories, moment);
  if (reached_in.size() > 1) return Several(reached_in, " with " + DescribeMoment(moment));
  if (!chosen->reaches) return NotReached(*chosen, moment);
  if (moment.revision != 0) TRY(CheckUnambiguous(contents, histories, *chosen, moment));
  return RouteOf(*chosen, moment);
}

Result<Route> PlanRestore(objectstore::ObjectStore& store, const std::string& location,
                          const Moment& moment, Stage& stage) {
  stage = Stage::kStore;
  std::optional<Entry> named;
  if (!location.empty()) {
    auto found = Find(store, location, stage);
    if (found.ok()) {
      named = std::move(found).value();
    } else if (found.error().code != Code::kNotFound) {
      return std::move(found).error();
    }
    stage = Stage::kStore;
  }
  if (named && named->plain) {
    stage = Stage::kArguments;
    return Error{Code::kInvalidArgument,
                 store.AddressOf(location) +
                     " is a snapshot file, which has no archive: leave out --time and --revision"};
  }
  return named ? RouteFromBackup(store, *named, moment, stage)
               : RouteInFolder(store, location, moment, stage);
}

std::optional<Range> NewerThan(const RestorePoint& point, const std::vector<Range>& ranges) {
  const auto newest = std::ranges::max_element(ranges, {}, [](const Range& range) {
    return std::tuple(range.until, range.from, range.last);
  });
  if (newest == ranges.end()) return std::nullopt;
  const bool same_history =
      newest->cluster_id == point.cluster_id && newest->timeline == point.timeline;
  const bool newer = same_history ? newest->last > point.revision : newest->until > point.at;
  return newer ? std::optional(*newest) : std::nullopt;
}

}  // namespace quorate::backup
