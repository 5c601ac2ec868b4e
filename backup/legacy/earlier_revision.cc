#include "backup/legacy/earlier_revision.h"

#include <string>

#include "backup/archive/archive_position.h"
#include "backup/archive/store_contents.h"
#include "backup/contract/failure.h"
#include "backup/legacy/ancestor_search.h"
#include "foundation/base/bytes.h"

namespace quorate::backup::archive {

Result<snapshot::StoredRevision> FindEarlierRevision(objectstore::ObjectStore& store,
                                                     const snapshot::Manifest& backup) {
  const std::string folder = snapshot::FolderOf(backup);
  const ClusterState state{ParseHex(backup.cluster_id).value_or(0), 0, backup.revision, {}};
  const EarlierArchive archive = TRY(FindEarlierArchive(store, folder, {}, backup.timeline, state));
  snapshot::StoredRevision highest{archive.last_folder, archive.last, /*is_folder=*/true};
  for (const std::string& sibling : TRY(ListSiblings(store, folder))) {
    const auto found = snapshot::Newest(store, sibling, backup.cluster_id);
    if (!found.ok() && failure::IsTransient(found.error())) return found.error();
    if (!found.ok() || !found->has_value()) continue;
    const snapshot::Entry& newest = **found;
    if (newest.manifest.timeline == backup.timeline && newest.manifest.revision > highest.revision)
      highest = {newest.location, newest.manifest.revision};
  }
  return highest;
}

}  // namespace quorate::backup::archive
