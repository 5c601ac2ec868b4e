#include "backup/legacy/ancestor_search.h"

#include <algorithm>
#include <set>

#include "backup/contract/failure.h"
#include "backup/legacy/use_count.h"
#include "backup/snapshot/object_names.h"

namespace quorate::backup::archive {
namespace {

// The credentials need not cover other clusters.
template <typename Listing>
Result<Listing> EmptyIfRefused(Result<Listing> listed) {
  return listed.ok() || failure::IsTransient(listed.error()) ? std::move(listed) : Listing();
}

Result<std::vector<std::string>> ListSubfolders(objectstore::ObjectStore& store,
                                                const std::string& folder) {
  std::vector<std::string> folders = TRY(EmptyIfRefused(store.ListFolders(folder)));
  for (std::string& name : folders) name.insert(0, snapshot::PrefixOf(folder));
  return folders;
}

// The first NAMESPACE/NAME with a record of this timeline; empty: none that the credentials may
// list. It lists no backups or segments.
Result<std::string> FindNameWithTimeline(objectstore::ObjectStore& store, const std::string& id,
                                         const std::string& first_namespace) {
  std::vector<std::string> namespaces = TRY(ListSubfolders(store, ""));
  std::erase(namespaces, first_namespace);
  namespaces.insert(namespaces.begin(), first_namespace);
  for (const std::string& name_space : namespaces) {
    for (const std::string& name : TRY(ListSubfolders(store, name_space))) {
      for (const std::string& folder : TRY(ListSubfolders(store, name))) {
        const auto timelines = TRY(EmptyIfRefused(snapshot::ListTimelines(store, folder)));
        if (std::ranges::count(timelines, id, &snapshot::StoredTimeline::id) != 0) return name;
      }
    }
  }
  return std::string();
}

// Whether the restored backup is there, but not the later timeline that the restore has replayed.
bool LacksReplayedTimeline(const StoreContents& contents, const backup_contract::Timeline& record) {
  const auto backup =
      std::ranges::find(contents.entries, record.source, &snapshot::Entry::location);
  return backup != contents.entries.end() && backup->timeline != record.source_timeline &&
         !contents.HasRecord(record.source_timeline);
}

}  // namespace

Result<std::vector<std::string>> ListSiblings(objectstore::ObjectStore& store,
                                              const std::string& folder) {
  if (std::ranges::count(folder, '/') != 2) return std::vector<std::string>();
  legacy::NoteUse();
  std::vector<std::string> siblings = TRY(ListSubfolders(store, snapshot::FolderAbove(folder)));
  std::erase(siblings, folder);
  return siblings;
}

// A cluster that was re-created continues a folder of its name. A parent timeline is usually in the
// restored backup's folder, or in that of another UID. If the parent had no backup of its own yet,
// it can have any name.
Status SearchAncestors(objectstore::ObjectStore& store, const std::string& folder,
                       const StoreContents& contents,
                       const std::function<Status(const std::string&)>& add) {
  legacy::NoteUse();
  std::set<std::string> names = {folder};
  std::set<std::string> sought;
  const auto add_siblings = [&](const std::string& other) -> Status {
    if (!names.insert(snapshot::FolderAbove(other)).second) return {};
    for (const std::string& sibling : TRY(ListSiblings(store, other))) TRY(add(sibling));
    return {};
  };
  TRY(add_siblings(folder));
  for (std::size_t next = 0; next < contents.timelines.size();) {
    const snapshot::StoredTimeline timeline = contents.timelines[next++];  // `add` moves them
    const backup_contract::Timeline& record = timeline.record;
    if (snapshot::ForkPointOf(record).empty() || !objectstore::CheckKey(record.source).ok())
      continue;
    const std::string source = snapshot::FolderAbove(record.source);
    TRY(add(source));
    TRY(add_siblings(source));
    if (record.source_timeline == backup_contract::kInitialTimeline ||
        contents.HasRecord(record.source_timeline))
      continue;
    TRY(add(snapshot::FolderAbove(source)));
    TRY(add(snapshot::FolderAbove(timeline.folder)));
    if (!LacksReplayedTimeline(contents, record) || !sought.insert(record.source_timeline).second)
      continue;
    const std::string name_space = timeline.folder.substr(0, timeline.folder.find('/'));
    const std::string parent = TRY(FindNameWithTimeline(store, record.source_timeline, name_space));
    TRY(add(parent));
  }
  return {};
}

}  // namespace quorate::backup::archive
