#include "backup/snapshot/timeline.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "backup/snapshot/catalog.h"
#include "backup/snapshot/object_names.h"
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

std::optional<StoredTimeline> ParseTimelineKey(const std::string& key) {
  if (!key.ends_with(kRecordSuffix)) return std::nullopt;
  auto folder = FolderContaining(FolderAbove(key), kTimelinesFolder);
  std::string_view name = NameIn(key);
  name.remove_suffix(kRecordSuffix.size());
  const std::size_t dash = name.find('-');
  if (!folder || dash == std::string_view::npos) return std::nullopt;
  const auto start = ReadNumbers(name.substr(0, dash), 1);
  const std::string_view id = name.substr(dash + 1);
  if (!start || !backup_contract::IsTimelineId(id)) return std::nullopt;
  return StoredTimeline{*std::move(folder), TimeOfNumber(start->front()), std::string(id)};
}

Result<Timelines> ListTimelines(objectstore::ObjectStore& store, const std::string& folder) {
  Timelines timelines;
  for (const auto& object : TRY(store.List(PrefixOf(folder) + kTimelinesFolder + "/"))) {
    auto timeline = ParseTimelineKey(object.key);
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
    if (FindRecord(timelines, folder, record.id) != nullptr) continue;
    const auto start = TRY(ParseArchiveTime(record.start));
    timelines.push_back({folder, start, record.id});
    const Status put =
        PutOnce(store, timelines.back().key(), backup_contract::FormatTimeline(record) + "\n");
    // Without a listing, a refusal may only mean that a write-once bucket has the record already.
    if (!put.ok() && (!blind || put.error().code == Code::kUnavailable)) return put.error();
  }
  return timelines;
}

Status CopyTimelines(objectstore::ObjectStore& from, const std::string& folder,
                     objectstore::ObjectStore& to) {
  const Timelines timelines = TRY(ListTimelines(from, folder));
  if (timelines.empty()) return {};
  const Timelines copied = TRY(ListTimelines(to, folder));
  for (const StoredTimeline& timeline : timelines) {
    if (FindRecord(copied, folder, timeline.id) != nullptr) continue;
    const std::string key = timeline.key();
    const std::string record = TRY(objectstore::GetComplete(from, key, kTimelineBytesMax));
    TRY(PutOnce(to, key, record));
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
