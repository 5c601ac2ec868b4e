#include "backup/archive/store_query.h"

#include <algorithm>
#include <iterator>
#include <set>

#include "backup/archive/inherited_history.h"
#include "backup/archive/segment_keys.h"
#include "backup/contract/failure.h"
#include "backup/legacy/ancestor_search.h"
#include "backup/snapshot/object_names.h"

namespace quorate::backup::archive {
namespace {

// Whether the contents have the record of a timeline, and of those between it and `ancestor`.
bool HasRecordsSince(const StoreContents& contents, std::string id, const std::string& ancestor) {
  for (std::size_t left = contents.timelines.size(); left > 0; --left) {
    const auto found = std::ranges::find(contents.timelines, id, &snapshot::StoredTimeline::id);
    if (found == contents.timelines.end()) return false;
    const backup_contract::Timeline& record = found->record;
    id = record.source_timeline.empty() ? record.parent : record.source_timeline;
    if (id.empty() || id == ancestor || id == backup_contract::kInitialTimeline) return true;
  }
  return false;
}

// Of clusters that have diverged, the one that asks is on a timeline that it knows.
std::string FolderOfCaller(const StoreContents& contents, const QueryOptions& options) {
  const NewestStates newest = ResolveNewest(contents, options.now);
  std::vector<std::string> folders = newest.sides;
  folders.insert(folders.end(), newest.idle_copies.begin(), newest.idle_copies.end());
  std::vector<std::string> known = {backup_contract::kInitialTimeline};
  for (const backup_contract::Timeline& record : options.timelines) known.push_back(record.id);
  std::string own = newest.folder;
  if (contents.OriginOf(options.origin.folder) != nullptr) return options.origin.folder;
  for (const std::string& id : known) {
    for (const std::string& folder : folders) {
      if (snapshot::LiveTimeline(contents.timelines, folder).id == id) own = folder;
    }
  }
  return own;
}

// A record that the store lacks belongs to the folder that the cluster wrote to last.
Status AddGivenTimelines(const std::string& folder, const QueryOptions& options,
                         StoreContents& contents) {
  if (options.timelines.empty()) return {};
  std::string own = FolderOfCaller(contents, options);
  if (own.empty())
    own = options.uids.empty() || folder.ends_with(options.uids.back())
              ? folder
              : snapshot::PrefixOf(folder) + options.uids.back();
  for (const backup_contract::Timeline& record : options.timelines) {
    for (snapshot::StoredTimeline& stored : contents.timelines) {
      if (stored.id != record.id || StartRevisionOf(stored.record) != 0) continue;
      stored.record = record;
      stored.bytes = 0;
    }
    if (contents.HasRecord(record.id)) continue;
    const auto start = TRY(snapshot::ParseArchiveTime(record.start));
    contents.timelines.push_back({own, start, record.id, 0, record});
  }
  AssignTimelines(contents.entries, contents.timelines);
  contents.lines = SplitByTimeline(MergeLines(std::move(contents.lines)), contents.timelines);
  return {};
}

// Adds the folders below `folder` that the contents do not have yet, as foreign ones.
Status AddForeign(objectstore::ObjectStore& store, const std::string& folder,
                  StoreContents& contents) {
  auto more = ReadContents(store, folder);
  // The credentials need not cover other clusters.
  if (!more.ok()) return failure::IsTransient(more.error()) ? Status(more.error()) : Status();
  std::set<std::string> added = FoldersOf(*more);
  for (const std::string& known : FoldersOf(contents)) added.erase(known);
  for (snapshot::Entry& entry : more->entries) {
    if (added.contains(snapshot::FolderAbove(entry.location)))
      contents.entries.push_back(std::move(entry));
  }
  for (ArchiveLine& line : more->lines) {
    if (added.contains(line.folder)) contents.lines.push_back(std::move(line));
  }
  for (snapshot::StoredTimeline& timeline : more->timelines) {
    if (added.contains(timeline.folder)) contents.timelines.push_back(std::move(timeline));
  }
  contents.origins.merge(more->origins);
  std::ranges::move(more->closings, std::back_inserter(contents.closings));
  contents.foreign.merge(added);
  return {};
}

// Follows the origins. Only a folder without one needs a search.
Status AddAncestors(objectstore::ObjectStore& store, const std::string& folder,
                    StoreContents& contents) {
  std::set<std::string> listed = {folder};
  const auto add = [&](const std::string& other) {
    const bool known = (other + "/").starts_with(snapshot::PrefixOf(folder));
    return known || !objectstore::CheckKey(other).ok() || !listed.insert(other).second
               ? Status()
               : AddForeign(store, other, contents);
  };
  bool is_recorded = true;
  for (std::size_t known = 0; known != listed.size();) {
    known = listed.size();
    for (const auto& [own, origin] : snapshot::FolderOrigins(contents.origins)) {
      is_recorded &= !IsNamedIn(origin.ancestors, "");
      for (const backup_contract::FolderPosition& entry : origin.ancestors) TRY(add(entry.folder));
    }
  }
  const std::set<std::string> folders = FoldersOf(contents);
  const auto has_origin = [&](const std::string& one) { return contents.OriginOf(one) != nullptr; };
  is_recorded &= folders.empty() ? std::ranges::count(folder, '/') != 2
                                 : std::ranges::all_of(folders, has_origin);
  return is_recorded ? Status() : SearchAncestors(store, folder, contents, add);
}

// Until a re-created cluster has stored data, its timeline ends in the folder of an earlier UID.
void AddAdoptedFolders(const QueryOptions& options, StoreContents& contents) {
  const std::vector<Trace> heads = FindHeads(contents, options.now);
  std::set<std::string> timelines;
  if (heads.empty() && !options.timelines.empty()) timelines.insert(options.timelines.back().id);
  for (const Trace& head : heads) {
    if (head.is_only_record()) timelines.insert(head.timeline);
  }
  std::erase_if(contents.foreign, [&](const std::string& other) {
    return timelines.contains(snapshot::LiveTimeline(contents.timelines, other).id) &&
           (heads.empty() ||
            snapshot::FolderAbove(other) == snapshot::FolderAbove(heads.front().folder));
  });
}

// A manifest that has moved a cluster still names the old folder when it is applied again.
Status AddMovedCluster(objectstore::ObjectStore& store, const std::string& folder,
                       const QueryOptions& options, StoreContents& contents) {
  const std::string& name = options.new_cluster;
  if (name.empty() || name == folder || std::ranges::count(folder, '/') != 1) return {};
  StoreContents both = contents;
  TRY(AddForeign(store, name, both));
  const auto is_moved = [&](const std::string& other) {
    return snapshot::FolderAbove(other) == name;
  };
  const auto is_in_source = [&](const backup_contract::FolderPosition& entry) {
    return snapshot::FolderAbove(entry.folder) == folder;
  };
  const bool descends = std::ranges::any_of(both.timelines, [&](const auto& timeline) {
    const backup_contract::FolderOrigin* const origin = both.OriginOf(timeline.folder);
    if (is_moved(timeline.folder) && origin != nullptr &&
        std::ranges::any_of(origin->ancestors, is_in_source))
      return true;
    return is_moved(timeline.folder) &&
           (timeline.record.source.starts_with(snapshot::PrefixOf(folder)) ||
            std::ranges::any_of(contents.timelines, [&](const auto& parent) {
              return parent.id == timeline.record.source_timeline &&
                     !contents.foreign.contains(parent.folder);
            }));
  });
  if (!descends) return {};
  std::erase_if(both.foreign, is_moved);
  both.moved_to = name;
  contents = std::move(both);
  TRY(AddAncestors(store, folder, contents));
  if (options.is_usable) TRY(ExcludeUnusableKeys(store, options.is_usable, contents));
  return {};
}

Result<StoreContents> ReadAround(objectstore::ObjectStore& store, const std::string& folder,
                                 const snapshot::Entry& backup, const QueryOptions& options) {
  StoreContents contents = TRY(ReadContents(store, folder, {.with_backups = false}));
  contents.entries = {backup};
  AssignTimelines(contents.entries, contents.timelines);
  TRY(AddGivenTimelines(folder, options, contents));
  return contents;
}

Result<RestorePlan> PlanNewestFrom(objectstore::ObjectStore& store, const snapshot::Entry& backup,
                                   const QueryOptions& options) {
  StoreContents contents =
      TRY(ReadAround(store, snapshot::FolderAbove(backup.location), backup, options));
  const snapshot::ArchiveTime created = snapshot::CreatedAt(backup);
  RestorePlan plan{contents.entries.front(), {{}, backup.manifest.last(), created}};
  plan.timeline = plan.backup.timeline;
  if (options.is_usable) TRY(ExcludeUnusableKeys(store, options.is_usable, contents));
  const NewestStates newest = ResolveNewest(contents, options.now);
  if (!newest.ends.empty() && !newest.ends.front().abandoned())
    plan = TRY(PlanForEnd(std::move(contents), newest.ends.front().range));
  plan.obstacle = newest.obstacle;
  return plan;
}

// A later timeline may belong to a cluster with another UID, name or namespace, so the search
// widens until it has the records that lead there. The backup's own timeline may continue under
// another UID.
Result<RestorePlan> PlanFromBackup(objectstore::ObjectStore& store, const snapshot::Entry& backup,
                                   const RestoreTarget& target, const QueryOptions& options) {
  std::string folder = snapshot::FolderAbove(backup.location);
  const StoreContents own = TRY(ReadAround(store, folder, backup, options));
  Result<RestorePlan> plan = ChoosePlanFromBackup(own, target);
  if (!plan.ok() && plan.error().code == Code::kNotFound && std::ranges::count(folder, '/') == 2) {
    const auto name = ReadAround(store, snapshot::FolderAbove(folder), backup, {});
    if (!name.ok() && failure::IsTransient(name.error())) return name.error();
    auto continued = name.ok() ? ChoosePlanFromBackup(*name, target) : plan;
    if (continued.ok()) return continued;
  }
  bool found = target.timeline.empty() || target.timeline == backup_contract::kInitialTimeline ||
               target.timeline == own.entries.front().timeline;
  while (!plan.ok() && !found && !folder.empty()) {
    folder = snapshot::FolderAbove(folder);
    const auto contents = ReadAround(store, folder, backup, {});
    if (!contents.ok())
      return failure::IsTransient(contents.error()) ? contents.error() : plan.error();
    found = HasRecordsSince(*contents, target.timeline, own.entries.front().timeline);
    if (contents->HasRecord(target.timeline)) plan = ChoosePlanFromBackup(*contents, target);
  }
  return plan;
}

Result<RestorePlan> PlanInFolder(objectstore::ObjectStore& store, const std::string& folder,
                                 const RestoreTarget& target, const QueryOptions& options) {
  StoreContents contents = TRY(ReadCatalogFor(store, folder, target, options));
  if (contents.entries.empty() || FoldersOf(contents) == contents.foreign)
    return snapshot::NoBackupBelow(store, folder);
  if (!target.newest) {
    auto plan = ChoosePlanInHistory(contents, target, options.now);
    if (plan.ok() || plan.error().code != Code::kNotFound) return plan;
    return failure::NotFound(plan.error().message +
                             DescribeNearest(WithInheritedHistory(contents, options.now), target));
  }
  const NewestStates newest = ResolveNewest(contents, options.now);
  if (newest.ends.empty()) return newest.obstacle.value_or(snapshot::NoBackupBelow(store, folder));
  const RangeEnd& best = newest.ends.front();
  if (!newest.obstacle) return PlanForEnd(std::move(contents), best.range);
  Error refusal = *newest.obstacle;
  if (!newest.sides.empty()) return refusal;
  refusal.message += "; the newest restore point is " +
                     DescribePoint(best.range.last, best.range.timeline, best.range.until) +
                     (best.abandoned() ? ", which the cluster has abandoned" : "");
  return refusal;
}

}  // namespace

Result<StoreContents> ReadCatalog(objectstore::ObjectStore& store, const std::string& folder,
                                  const QueryOptions& options) {
  StoreContents contents = TRY(ReadContents(store, folder));
  const bool is_own_name = options.origin.folder.starts_with(snapshot::PrefixOf(folder));
  if (options.origin.known() && is_own_name && !options.timelines.empty())
    contents.origins.emplace(options.origin.folder, options.origin);
  for (const std::string& other : FoldersOf(contents)) {
    const bool own = options.uids.empty() ||
                     std::ranges::find(options.uids, snapshot::NameIn(other)) != options.uids.end();
    if (!own) contents.foreign.insert(other);
    if (!options.uids.empty() && snapshot::NameIn(other) == options.uids.back())
      contents.current = other;
  }
  TRY(AddGivenTimelines(folder, options, contents));
  TRY(AddAncestors(store, folder, contents));
  AddAdoptedFolders(options, contents);
  if (options.is_usable) TRY(ExcludeUnusableKeys(store, options.is_usable, contents));
  return contents;
}

Result<StoreContents> ReadCatalogFor(objectstore::ObjectStore& store, const std::string& folder,
                                     const RestoreTarget& target, const QueryOptions& options) {
  StoreContents contents = TRY(ReadCatalog(store, folder, options));
  if (target.revision != 0 || !target.timeline.empty()) return contents;
  if (target.time) {
    // Their heartbeats would offer old data for any later time.
    contents.foreign.merge(ResolveNewest(contents, options.now).idle_copies);
  } else {
    TRY(AddMovedCluster(store, folder, options, contents));
  }
  return contents;
}

Result<RestorePlan> PlanRestore(objectstore::ObjectStore& store, const std::string& location,
                                const RestoreTarget& target, const QueryOptions& options) {
  if (location.empty()) return PlanInFolder(store, location, target, options);
  const auto backup = snapshot::Find(store, location);
  if (!backup.ok()) {
    if (backup.error().code != Code::kNotFound) return backup.error();
    return PlanInFolder(store, location, target, options);
  }
  if (backup->plain && target.newest) return RestorePlan{*backup, {}};
  if (backup->plain) {
    return failure::BadArguments(
        store.AddressOf(location) +
        " is a snapshot file, which has no archive: omit --time and --revision");
  }
  return target.newest ? PlanNewestFrom(store, *backup, options)
                       : PlanFromBackup(store, *backup, target, options);
}

}  // namespace quorate::backup::archive
