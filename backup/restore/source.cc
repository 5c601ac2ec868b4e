#include "backup/restore/source.h"

#include <algorithm>

#include "backup/archive/inherited_history.h"
#include "backup/archive/lineage.h"
#include "backup/contract/failure.h"
#include "backup/legacy/stop_guesses.h"
#include "backup/restore/confirm_damage.h"
#include "backup/snapshot/deleted_backups.h"
#include "backup/snapshot/object_names.h"
#include "foundation/base/strings.h"

namespace quorate::backup::restore {
namespace {

archive::FindKey FinderOf(const codec::Keys& keys) {
  return [keys](const std::string& name, std::string_view id) { return keys.Find(name, id); };
}

archive::QueryOptions QueryOf(const SourceOptions& options) {
  archive::QueryOptions query = options.query;
  query.is_usable = archive::MakeKeyCheck(FinderOf(options.keys), options.keys.sealed_only());
  return query;
}

Status UnlockOrMark(objectstore::ObjectStore& store, const codec::Keys& keys,
                    snapshot::Entry& entry) {
  return ConfirmDamage(store, entry, [&] { return snapshot::Unlock(store, keys, entry); });
}

// `latest` goes by the clock. Below NAMESPACE/NAME, that may lead to the backup of a rehearsal.
Status CheckLatestOfName(objectstore::ObjectStore& store, const snapshot::Entry& latest,
                         const std::string& location, snapshot::ArchiveTime now) {
  const std::string folder = snapshot::FolderAbove(latest.location);
  if (latest.manifest.cluster_uid.empty() || latest.manifest.cluster_name.empty() ||
      location.starts_with(folder))
    return {};
  const std::string name = snapshot::FolderAbove(folder);
  if (TRY(store.ListFolders(name)).size() < 2) return {};
  const archive::StoreContents contents = TRY(archive::ReadCatalog(store, name, {}));
  const archive::NewestStates newest = archive::ResolveNewest(contents, now);
  if (newest.idle_copies.contains(folder)) {
    return failure::Ambiguous(
        "latest is " + latest.location +
        ", a backup of a restored copy whose original kept running; specify " + newest.folder +
        "/latest or " + folder + "/latest");
  }
  const auto has_backup = [&](const std::string& other) {
    return std::ranges::any_of(contents.entries, [&](const snapshot::Entry& entry) {
      return snapshot::FolderAbove(entry.location) == other;
    });
  };
  const backup_contract::FolderOrigin* const origin = contents.OriginOf(newest.folder);
  if (origin != nullptr && newest.sides.empty() && IsNamedIn(origin->ancestors, folder) &&
      has_backup(newest.folder)) {
    return failure::Ambiguous("latest is " + latest.location + ", but " + newest.folder +
                              " has continued its data; use --newest, or specify " + newest.folder +
                              "/latest");
  }
  std::vector<std::string> choices;
  for (const std::string& side : newest.sides) {
    if (has_backup(side)) choices.push_back(side + "/latest");
  }
  if (choices.size() < 2) return {};
  return failure::Ambiguous(
      "latest is ambiguous, because clusters with this name have diverged; specify " +
      strings::Join(choices, " or "));
}

// The error for `latest` has the advice already.
Result<snapshot::Entry> FindOrAdvise(objectstore::ObjectStore& store, const std::string& location) {
  auto entry = snapshot::Find(store, location);
  if (entry.ok() || entry.error().code != Code::kNotFound || !snapshot::TimeInName(location))
    return entry;
  Error error = entry.error();
  if (const auto advice = snapshot::AdviseUndelete(store, location))
    error.message += "; " + *advice;
  return error;
}

Result<Source> OpenBackup(objectstore::ObjectStore& store, const std::string& location,
                          const SourceOptions& options) {
  snapshot::Entry entry = TRY(FindOrAdvise(store, location));
  if (entry.newer_is_damaged)
    return failure::Damaged(entry.doubt + "; to use the older backup, specify " + entry.location);
  TRY(CheckLatestOfName(store, entry, location, options.query.now));
  TRY(UnlockOrMark(store, options.keys, entry));
  Source source{entry, "", snapshot::CreatedAt(entry), nullptr, entry.doubt};
  if (entry.plain) return source;
  const std::string folder = snapshot::FolderAbove(entry.location);
  const auto listed = snapshot::ListTimelines(store, folder);
  if (!listed.ok() && failure::IsTransient(listed.error())) return listed.error();
  snapshot::Timelines timelines = listed.ok() ? *listed : snapshot::Timelines();
  for (snapshot::StoredTimeline& timeline : timelines) TRY(snapshot::ReadRecord(store, timeline));
  source.records = archive::CompleteRecords({.timelines = timelines});
  source.timeline = snapshot::TimelineOf(timelines, folder, entry.manifest.timeline, source.until);
  const std::string live =
      snapshot::TimelineOf(timelines, folder, source.timeline, snapshot::ArchiveTime::max());
  if (location != entry.location && live != source.timeline) {
    if (source.warning.empty()) source.warning = "latest is " + entry.location;
    source.warning +=
        "; the cluster has since moved to timeline " + live + ", which --newest restores";
  }
  return source;
}

// Without its record, a restore cannot find a timeline. Its fork has the same data as the parent.
void AvoidUnstoredTimelines(const archive::StoreContents& contents,
                            backup_contract::RestorePoint& point) {
  for (auto timeline = contents.timelines.end(); timeline != contents.timelines.begin();) {
    --timeline;
    const backup_contract::Timeline& record = timeline->record;
    if (timeline->bytes != 0 || record.id != point.timeline ||
        record.start_revision != point.revision)
      continue;
    const auto base =
        std::ranges::find(contents.entries, point.location, &snapshot::Entry::location);
    if (base == contents.entries.end() || base->timeline == point.timeline) return;
    point.timeline = record.source_timeline;
    point.revision = record.branch_revision;
  }
}

Status ResolveTarget(objectstore::ObjectStore& store, const archive::StoreContents& contents,
                     const archive::NewestStates& newest, const archive::RestoreTarget& target,
                     const SourceOptions& options, Resolved& resolved) {
  const codec::Keys& keys = options.keys;
  const snapshot::ArchiveTime now = options.query.now;
  auto plan = archive::ChoosePlanInHistory(contents, target, now);
  if (std::optional<Error> refusal = plan.ok() ? plan->obstacle : plan.error()) {
    if (refusal->code != Code::kAlreadyExists)
      refusal->message += archive::DescribeNearest(WithInheritedHistory(contents, now), target);
    return *refusal;
  }
  plan->backup.sealed_only = keys.sealed_only();
  const auto history = TRY(ArchivedHistory::Open(store, *plan, target, FinderOf(keys)));
  const snapshot::ArchiveTime until = TRY(history->FindCompleteUntil());
  const std::int64_t revision = history->last();
  bool kept = std::ranges::any_of(newest.ends, [&](const archive::RangeEnd& end) {
    return end.range.folder == plan->folder && end.range.timeline == plan->timeline &&
           end.range.first <= revision && revision <= std::min(end.range.last, end.last_kept);
  });
  if (contents.foreign.contains(plan->folder))
    kept = revision <= archive::LastInherited(newest.position, plan->timeline, plan->cluster_id);
  resolved.folder = plan->folder;
  resolved.resolution.points = {
      {plan->backup.location, plan->timeline, revision, snapshot::ToText(until), !kept, "",
       MakePosition(plan->records, plan->timeline, plan->cluster_id, revision)}};
  return {};
}

void ListEnds(const archive::NewestStates& newest, const std::string& timeline,
              Resolved& resolved) {
  std::vector<backup_contract::RestorePoint>& points = resolved.resolution.points;
  const archive::RecoveryRange* previous = nullptr;
  for (const archive::RangeEnd& end : newest.ends) {
    const archive::RecoveryRange& range = end.range;
    if (points.size() == backup_contract::kRestorePointsMax) return;
    if (!timeline.empty() && range.timeline != timeline) continue;
    // The backups of an idle cluster all have one state.
    if (end.side.empty() && previous != nullptr && previous->cluster_id == range.cluster_id &&
        previous->timeline == range.timeline && previous->line == range.line &&
        previous->last == range.last)
      continue;
    if (points.empty()) resolved.folder = range.folder;
    points.push_back({range.last_backup, range.timeline, range.last, snapshot::ToText(range.until),
                      end.abandoned(), end.side,
                      MakePosition(newest.records, range.timeline, range.cluster_id, range.last)});
    previous = &range;
  }
}

// A cluster without a usable backup or fork still has the states from before its fork.
std::vector<archive::RangeEnd> FindInheritedEnds(const archive::StoreContents& contents,
                                                 const std::string& folder,
                                                 snapshot::ArchiveTime now) {
  for (const std::string& ancestor : archive::FolderAndAncestors(contents, folder, now)) {
    if (!contents.foreign.contains(ancestor)) continue;
    archive::StoreContents both = contents;
    both.foreign.erase(ancestor);
    both.current = folder;
    both.moved_to = snapshot::FolderAbove(folder);
    std::vector<archive::RangeEnd> ends = archive::ResolveNewest(both, now).ends;
    std::erase_if(ends, [](const archive::RangeEnd& end) { return end.abandoned(); });
    if (!ends.empty()) return ends;
  }
  return {};
}

// nullopt: the folder has no archive. A backup long after its end shows that it was turned off.
std::optional<snapshot::ArchiveTime> ArchiveEnd(const archive::StoreContents& contents,
                                                const std::string& folder) {
  std::optional<snapshot::ArchiveTime> end;
  for (const archive::ArchiveLine& line : contents.lines) {
    if (line.folder == folder) end = std::max(end.value_or(line.end()), line.end());
  }
  const auto is_long_after = [&](const snapshot::Entry& entry) {
    return snapshot::FolderAbove(entry.location) == folder &&
           snapshot::CreatedAt(entry) > *end + backup_contract::kArchiverSilenceMax;
  };
  return end && std::ranges::any_of(contents.entries, is_long_after) ? std::nullopt : end;
}

// Tells what the archives show of the clusters that may still be running.
void DescribeCopies(const archive::StoreContents& contents, const archive::NewestStates& newest,
                    snapshot::ArchiveTime now, backup_contract::Resolution& resolution) {
  resolution.copies = newest.copies;
  for (backup_contract::Copy& copy : *resolution.copies) {
    const auto end = ArchiveEnd(contents, copy.folder);
    if (!end) continue;
    copy.has_stopped = !copy.has_origin && SeemsStopped(*end, now);
    resolution.has_stopped = copy.has_stopped && newest.sides.empty();
    resolution.archive_end += (resolution.archive_end.empty() ? "" : " ") + snapshot::ToText(*end);
  }
}

std::string RecentArchiveTime(const archive::StoreContents& contents, const std::string& folder,
                              snapshot::ArchiveTime now) {
  const auto end = ArchiveEnd(contents, folder);
  return end && *end > now - backup_contract::kArchiverSilenceMax ? snapshot::ToText(*end) : "";
}

}  // namespace

Result<Source> OpenSource(objectstore::ObjectStore& store, const std::string& location,
                          const archive::RestoreTarget& target, const SourceOptions& options) {
  if (!target.given()) return OpenBackup(store, location, options);
  const std::string folder = snapshot::FolderContaining(location, "latest").value_or(location);
  archive::RestorePlan plan = TRY(archive::PlanRestore(store, folder, target, QueryOf(options)));
  TRY(UnlockOrMark(store, options.keys, plan.backup));
  Source source{plan.backup, plan.timeline, plan.chain.until, nullptr,
                "",          plan.folder,   plan.cluster_id,  plan.records};
  if (target.newest) {
    if (plan.obstacle) source.warning = "from this backup, " + plan.obstacle->message;
    if (plan.inherited.empty() && plan.chain.last <= plan.backup.manifest.last()) return source;
  }
  std::size_t segments = plan.chain.segments.size();
  for (const archive::InheritedChanges& changes : plan.inherited)
    segments += changes.segments.size();
  std::unique_ptr<archive::StorePool> pool;
  if (options.make_pool) pool = TRY(options.make_pool(segments));
  source.later = TRY(ArchivedHistory::Open(store, std::move(plan), target, FinderOf(options.keys),
                                           std::move(pool)));
  return source;
}

Result<Resolved> Resolve(objectstore::ObjectStore& store, const std::string& folder,
                         const archive::RestoreTarget& target, const SourceOptions& options) {
  const archive::StoreContents contents =
      TRY(archive::ReadCatalogFor(store, folder, target, QueryOf(options)));
  for (const snapshot::Entry& entry : contents.entries) {
    if (entry.unreadable() && failure::IsTransient(snapshot::ErrorOf(entry)))
      return snapshot::ErrorOf(entry);
  }
  archive::NewestStates newest = archive::ResolveNewest(contents, options.query.now);
  Resolved resolved{{.newest_revision = newest.revision}};
  resolved.resolution.newest = newest.position;
  DescribeCopies(contents, newest, options.query.now, resolved.resolution);
  resolved.original = newest.original;
  std::optional<Error> obstacle;
  if (target.revision == 0 && !target.time) {
    if (newest.ends.empty() && !newest.folder.empty())
      newest.ends = FindInheritedEnds(contents, newest.folder, options.query.now);
    ListEnds(newest, target.timeline, resolved);
    obstacle = newest.obstacle;
  } else if (const Status found = ResolveTarget(store, contents, newest, target, options, resolved);
             !found.ok()) {
    if (failure::IsTransient(found.error())) return found.error();
    obstacle = found.error();
  }
  for (backup_contract::RestorePoint& point : resolved.resolution.points)
    AvoidUnstoredTimelines(contents, point);
  if (obstacle) resolved.resolution.obstacle = {failure::ReasonOf(*obstacle), obstacle->message};
  const bool has_point = !resolved.resolution.points.empty();
  resolved.resolution.archived_at =
      RecentArchiveTime(contents, has_point ? resolved.folder : newest.folder, options.query.now);
  if (has_point)
    resolved.ancestry = archive::FolderAndAncestors(contents, resolved.folder, options.query.now);
  return resolved;
}

snapshot::Manifest Source::Restored() const {
  snapshot::Manifest manifest = entry.manifest;
  if (!entry.plain) manifest.timeline = timeline;
  manifest.revision = later != nullptr ? later->last() : manifest.last();
  manifest.last_revision = 0;
  if (!cluster_id.empty()) manifest.cluster_id = cluster_id;
  return manifest;
}

backup_contract::FolderPosition Source::State() const {
  const snapshot::Manifest restored = Restored();
  return {folder.empty() ? snapshot::FolderAbove(entry.location) : folder,
          MakePosition(records, timeline, restored.cluster_id, restored.revision)};
}

std::string Source::Describe() const {
  if (later == nullptr) return entry.location;
  std::string text =
      entry.location + " and its archive up to revision " + std::to_string(later->last());
  if (later->at()) text += " of " + snapshot::ToText(*later->at());
  if (timeline != backup_contract::kInitialTimeline) text += " on timeline " + timeline;
  if (later->users_changed()) {
    text += " (users and roles have changed since the backup; they are restored as of the backup)";
  }
  return text;
}

}  // namespace quorate::backup::restore
