#include "backup/snapshot/origin_records.h"

#include <algorithm>

#include "backup/contract/failure.h"
#include "backup/snapshot/catalog.h"
#include "backup/snapshot/object_names.h"
#include "backup/snapshot/timeline.h"
#include "backup/snapshot/write_once.h"
#include "foundation/base/bytes.h"
#include "foundation/base/digest.h"

namespace quorate::backup::snapshot {
namespace {

using backup_contract::FolderOrigin;
using backup_contract::FolderPosition;

// More distant ancestors are contained in these.
constexpr std::size_t kStoredAncestorsMax = 64;

std::string OriginsPrefix(const std::string& folder) {
  return PrefixOf(folder) + kOriginsFolder + "/";
}

void MergeOrigin(const FolderOrigin& record, FolderOrigin& origin) {
  // A record from before the members reported their revision has only a lower bound.
  const bool is_more_exact = !record.ancestors.empty() && !origin.ancestors.empty() &&
                             record.ancestors.front().position.revision_max <
                                 origin.ancestors.front().position.revision_max;
  if (is_more_exact && record.kind == backup_contract::kOriginVolumes)
    origin.ancestors.front() = record.ancestors.front();
  origin.folder = record.folder;
  origin.kind = record.kind;
  AddFolderPositions(record.ancestors, origin.ancestors);
  AddFolderPositions(record.given_up, origin.given_up);
  origin.reopened = std::max(origin.reopened, record.reopened);
}

}  // namespace

bool IsOriginKey(const std::string& key) {
  return key.ends_with(".json") && FolderContaining(FolderAbove(key), kOriginsFolder).has_value();
}

Status ReadOriginRecord(objectstore::ObjectStore& store, const std::string& key,
                        FolderOrigins& origins) {
  const auto text = objectstore::Get(store, key, kRecordBytesMax);
  if (!text.ok()) return failure::IsTransient(text.error()) ? Status(text.error()) : Status();
  const auto record = backup_contract::ParseFolderOrigin(*text);
  if (record.ok() && record->folder == FolderAbove(FolderAbove(key)))
    MergeOrigin(*record, origins[record->folder]);
  return {};
}

Result<FolderOrigin> ReadOrigin(objectstore::ObjectStore& store, const std::string& folder) {
  if (!objectstore::CheckKey(folder).ok()) return FolderOrigin();
  const auto objects = store.List(OriginsPrefix(folder));
  if (!objects.ok() && failure::IsTransient(objects.error())) return objects.error();
  if (!objects.ok()) return FolderOrigin();
  FolderOrigins origins;
  for (const objectstore::ObjectInfo& object : *objects)
    TRY(ReadOriginRecord(store, object.key, origins));
  return std::move(origins[folder]);
}

Result<FolderOrigin> CompleteOrigin(objectstore::ObjectStore& store, FolderOrigin origin) {
  const std::vector<FolderPosition> taken = origin.ancestors;
  for (const FolderPosition& entry : taken) {
    FolderOrigin parent = TRY(ReadOrigin(store, entry.folder));
    const backup_contract::Position position = WithEarlierSpans(entry.position, parent.ancestors);
    // The parent may have restored other data after this cluster had left it.
    std::erase_if(parent.ancestors, [&](const FolderPosition& earlier) {
      const backup_contract::Order order = Compare(position, earlier.position);
      return earlier.folder == origin.folder || order == backup_contract::Order::kContained ||
             order == backup_contract::Order::kDiverged;
    });
    std::erase_if(parent.given_up,
                  [&](const FolderPosition& copy) { return copy.folder == origin.folder; });
    AddFolderPositions(parent.ancestors, origin.ancestors);
    AddFolderPositions(parent.given_up, origin.given_up);
  }
  origin.ancestors.resize(std::min(origin.ancestors.size(), kStoredAncestorsMax));
  return origin;
}

Status StoreOrigin(objectstore::ObjectStore& store, const FolderOrigin& origin) {
  if (!origin.known()) return {};
  const std::string prefix = OriginsPrefix(origin.folder);
  const std::string key =
      prefix + ToHex(Sha256::Of(FormatFolderOrigin(origin)).substr(0, 8)) + ".json";
  const auto listed = store.List(prefix);
  const bool is_blind = !listed.ok() && listed.error().code == Code::kPermissionDenied;
  if (!listed.ok() && !is_blind) return listed.error();
  if (listed.ok() && std::ranges::count(*listed, key, &objectstore::ObjectInfo::key) > 0) return {};
  const FolderOrigin complete = TRY(CompleteOrigin(store, origin));
  Status put = PutOnce(store, key, FormatFolderOrigin(complete) + "\n");
  if (put.ok() || put.error().code == Code::kUnavailable) return put;
  // A write-once bucket refuses the second of two pods, whose record may differ a little.
  return is_blind || store.Head(key).ok() ? Status() : put;
}

Status DeleteOrigin(objectstore::ObjectStore& store, const std::string& folder) {
  for (const objectstore::ObjectInfo& object : TRY(store.List(OriginsPrefix(folder)))) {
    if (FolderAbove(FolderAbove(object.key)) == folder) TRY(store.Delete(object.key));
  }
  return {};
}

}  // namespace quorate::backup::snapshot
