// A bucket whose objects have any names and contents, as the catalog and the resolver read it. Each
// line of the input is one object: its key below the cluster's name, a space, and its content.
#include "backup/archive/cluster_manifests.h"
#include "backup/archive/resolver.h"
#include "backup/archive/segment_keys.h"
#include "backup/contract/revision_range.h"
#include "backup/snapshot/keep_marker.h"
#include "foundation/base/check.h"
#include "foundation/base/strings.h"
#include "tests/backup/engine/memory_store.h"
#include "tests/fuzz/target.h"

namespace quorate::backup::archive {
namespace {

constexpr const char* kName = "ns/db";
constexpr const char* kFolder = "ns/db/u1";
constexpr snapshot::ArchiveTime kNow{std::chrono::sys_days(std::chrono::year(2027) / 1 / 1)};

Result<codec::SealKey> FindTestKey(const std::string& name, std::string_view) {
  if (name != "k") return Error{Code::kFailedPrecondition, "no such key"};
  return codec::SealKey{name, std::string(codec::kSealKeyBytes, 'k')};
}

void ReadRecords(MemoryStore& store) {
  (void)snapshot::ReadHandovers(store, kName);
  (void)snapshot::ListKept(store, kFolder);
  (void)snapshot::Find(store, std::string(kFolder) + "/latest", kNow);
  (void)ReadManifests(store, {kFolder}, kNow, FindTestKey, /*sealed_only=*/false);
  (void)StoreManifests(store, kFolder, R"({"final":true,"items":[]})", std::nullopt, kNow);
}

// The resolver computes with them, and only UBSan would notice an overflow there.
void CheckRanges(const StoreContents& contents) {
  using backup_contract::IsRevision;
  for (const snapshot::Entry& entry : contents.entries) CHECK(IsRevision(entry.manifest.revision));
  for (const ArchiveLine& line : contents.lines) {
    CHECK(IsRevision(line.last()) && line.end() <= snapshot::kArchiveTimeMax);
  }
  for (const snapshot::StoredTimeline& timeline : contents.timelines) {
    CHECK(timeline.start <= snapshot::kArchiveTimeMax);
  }
  for (const auto& stored : contents.closings) CHECK(IsRevision(stored.closing.revision));
}

void Resolve(const StoreContents& contents) {
  (void)HighestRevision(contents);
  (void)snapshot::Expired(contents.entries, {.keep_last = 1, .max_age = std::chrono::days(1)},
                          kNow);
  for (const RangeEnd& end : ResolveNewest(contents, kNow).ends) {
    CHECK(end.range.first <= end.range.last);
    (void)PlanForEnd(contents, end.range);
  }
  const RestoreTarget by_time{.time = kNow - std::chrono::seconds(30)};
  for (const RestoreTarget& target : {RestoreTarget{.revision = 15}, by_time}) {
    if (!ChooseRestorePlan(contents, target).ok()) (void)DescribeNearest(contents, target);
  }
}

FUZZ_TARGET(bucket_contents) {
  Bucket bucket;
  for (const std::string& line : strings::Split(input, '\n')) {
    const std::size_t space = line.find(' ');
    if (space == std::string::npos) continue;
    bucket.objects[std::string(kName) + "/" + line.substr(0, space)] = line.substr(space + 1);
  }
  MemoryStore store(bucket);
  ReadRecords(store);
  auto contents = ReadContents(store, kName);
  if (!contents.ok()) return;
  CheckRanges(*contents);
  for (const ArchiveLine& line : contents->lines) {
    if (!line.segments.empty()) (void)ReadSegment(store, line.segments.front().key(), FindTestKey);
  }
  CHECK(ExcludeUnusableKeys(store, MakeKeyCheck(FindTestKey, false), *contents).ok());
  Resolve(*contents);
}

}  // namespace
}  // namespace quorate::backup::archive
