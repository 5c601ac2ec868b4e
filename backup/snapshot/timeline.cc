#include "backup/snapshot/timeline.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "backup/contract/failure.h"
#include "backup/contract/position.h"
#include "backup/snapshot/catalog.h"
#include "backup/snapshot/closings.h"
#include "backup/snapshot/object_names.h"
#include "backup/snapshot/origin_records.h"
#include "backup/snapshot/write_once.h"

namespace quorate::backup::snapshot {
namespace {

constexpr const char* kTimelinesFolder = "timelines";
constexpr std::string_view kRecordSuffix = ".json";

const StoredTimeline* FindRecord(const Timelines& timelines, const std::string& folder,
                                 const std::string& id) {
  const auto found = std::ranges::find_if(timelines, [&](const StoredTimeline& timeline) {
    return timeline.folder == folder && timeline.id == id;
  });
  return found == timelines.end() ? nullptr : &*found;
}

}  // namespace

std::string StoredTimeline::key() const {
  return PrefixOf(folder) + kTimelinesFolder + "/" + TimeText(start) + "-" + id +
         std::string(kRecordSuffix);
}

std::optional<StoredTimeline> ParseTimelineKey(const std::string& key, std::uint64_t bytes) {
  if (!key.ends_with(kRecordSuffix)) return std::nullopt;
  auto folder = FolderContaining(FolderAbove(key), kTimelinesFolder);
  std::string_view name = NameIn(key);
  name.remove_suffix(kRecordSuffix.size());
  const std::size_t dash = name.find('-');
  if (!folder || dash == std::string_view::npos) return std::nullopt;
  const auto start = ReadNumbers(name.substr(0, dash), 1);
  const std::string_view id = name.substr(dash + 1);
  if (!start || !backup_contract::IsTimelineId(id)) return std::nullopt;
  return StoredTimeline{*std::move(folder), TimeOfNumber(start->front()), std::string(id), bytes};
}

Status ReadRecord(objectstore::ObjectStore& store, StoredTimeline& timeline) {
  const auto text = objectstore::Get(store, timeline.key(), kRecordBytesMax);
  if (!text.ok()) return failure::IsTransient(text.error()) ? Status(text.error()) : Status();
  if (auto record = backup_contract::ParseTimeline(*text); record.ok())
    timeline.record = *std::move(record);
  return {};
}

std::string ForkPointOf(const backup_contract::Timeline& record) {
  const bool known = !record.source_timeline.empty() && record.branch_revision > 0 &&
                     record.start_revision >= record.branch_revision;
  return known ? record.source_timeline + "@" + std::to_string(record.branch_revision) : "";
}

Result<Timelines> ListTimelines(objectstore::ObjectStore& store, const std::string& folder) {
  Timelines timelines;
  for (const auto& object : TRY(store.List(PrefixOf(folder) + kTimelinesFolder + "/"))) {
    auto timeline = ParseTimelineKey(object.key, object.size);
    if (timeline && timeline->folder == folder) timelines.push_back(*std::move(timeline));
  }
  return timelines;
}

Result<Timelines> RecordTimelines(objectstore::ObjectStore& store, const std::string& folder,
                                  const std::vector<backup_contract::Timeline>& given) {
  auto listed = ListTimelines(store, folder);
  const bool blind = !listed.ok() && listed.error().code == Code::kPermissionDenied;
  Timelines timelines = blind ? Timelines() : TRY(std::move(listed));
  for (const backup_contract::Timeline& record : given) {
    const std::string text = backup_contract::FormatTimeline(record) + "\n";
    if (const StoredTimeline* const stored = FindRecord(timelines, folder, record.id)) {
      // An earlier release drops the fields that it does not know.
      if (backup_contract::StartRevisionOf(record) != 0 && stored->bytes < text.size())
        static_cast<void>(store.Put(stored->key(), text).ok());
      continue;
    }
    const auto start = TRY(ParseArchiveTime(record.start));
    timelines.push_back({folder, start, record.id});
    const Status put = PutOnce(store, timelines.back().key(), text);
    // Without a listing, a refusal may only mean that a write-once bucket has the record already.
    if (!put.ok() && (!blind || put.error().code == Code::kUnavailable)) return put.error();
  }
  return timelines;
}

Status CopyRecords(objectstore::ObjectStore& from, const std::string& folder,
                   objectstore::ObjectStore& to) {
  for (const char* const name :
       {kOriginsFolder, kTimelinesFolder, kManifestsFolder, kClosingsFolder}) {
    const std::string prefix = PrefixOf(folder) + name + "/";
    const auto objects = TRY(from.List(prefix));
    if (objects.empty()) continue;
    const auto copies = TRY(to.List(prefix));
    for (const objectstore::ObjectInfo& object : objects) {
      const auto copy = std::ranges::find(copies, object.key, &objectstore::ObjectInfo::key);
      if (FolderAbove(object.key) + "/" != prefix ||
          (copy != copies.end() && copy->size >= object.size))
        continue;
      const std::string record = TRY(objectstore::GetComplete(from, object.key, kRecordBytesMax));
      Status put = PutOnce(to, object.key, record);
      if (!put.ok() && copy == copies.end()) return put;
    }
  }
  return {};
}

StoredTimeline LiveTimeline(const Timelines& timelines, const std::string& folder,
                            ArchiveTime time) {
  const StoredTimeline* live = nullptr;
  for (const StoredTimeline& timeline : timelines) {
    if (timeline.start > time || timeline.folder != folder) continue;
    if (live == nullptr ||
        std::tie(live->start, live->id) < std::tie(timeline.start, timeline.id)) {
      live = &timeline;
    }
  }
  return live != nullptr ? *live : StoredTimeline{.folder = folder};
}

std::string TimelineOf(const Timelines& timelines, const std::string& folder,
                       const std::string& label, ArchiveTime time) {
  if (!label.empty() && label != backup_contract::kInitialTimeline) {
    const StoredTimeline* const named = FindRecord(timelines, folder, label);
    if (named == nullptr) return label;
    time = std::max(time, named->start);
  }
  return LiveTimeline(timelines, folder, time).id;
}

backup_contract::Timeline MakeRecoveryTimeline(ArchiveTime recovered_at) {
  return {.id = "recovery-" + TimeText(recovered_at),
          .cause = backup_contract::kCauseQuorumRecovery,
          .start = ToText(recovered_at)};
}

}  // namespace quorate::backup::snapshot
