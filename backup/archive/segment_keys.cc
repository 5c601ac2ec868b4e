#include "backup/archive/segment_keys.h"

#include <algorithm>
#include <memory>
#include <span>

#include "backup/contract/failure.h"

namespace quorate::backup::archive {
namespace {

Status ReadKeyInto(objectstore::ObjectStore& store, StoredSegment& segment) {
  auto key = ReadSegmentKey(store, segment.key());
  if (key.ok()) {
    segment.encryption_key = std::make_shared<const KeyRef>(std::move(key).value());
    return {};
  }
  return failure::IsTransient(key.error()) ? Status(key.error()) : Status();
}

// REQUIRES: the first and the last segment have been read.
Status FillKeysBetween(objectstore::ObjectStore& store, std::span<StoredSegment> segments) {
  if (segments.size() <= 2) return {};
  if (segments.front().HasSameKey(segments.back())) {
    const auto key = segments.front().encryption_key;
    for (StoredSegment& segment : segments) segment.encryption_key = key;
    return {};
  }
  const std::size_t middle = segments.size() / 2;
  TRY(ReadKeyInto(store, segments[middle]));
  TRY(FillKeysBetween(store, segments.first(middle + 1)));
  return FillKeysBetween(store, segments.subspan(middle));
}

Status ReadKeysOfLine(objectstore::ObjectStore& store, ArchiveLine& line) {
  const std::span<StoredSegment> segments(line.segments);
  if (segments.empty()) return {};
  std::set<std::size_t> samples = {0, segments.size() - 1};
  for (const std::int64_t revision : line.key_changes) {
    const auto found = std::ranges::lower_bound(segments, revision, {}, &StoredSegment::first);
    const auto index = static_cast<std::size_t>(found - segments.begin());
    if (index > 0 && index < segments.size()) samples.insert({index - 1, index});
  }
  std::size_t previous = 0;
  for (const std::size_t index : samples) {
    TRY(ReadKeyInto(store, segments[index]));
    TRY(FillKeysBetween(store, segments.subspan(previous, index - previous + 1)));
    previous = index;
  }
  return {};
}

}  // namespace

Status ReadSegmentKeys(objectstore::ObjectStore& store, std::vector<ArchiveLine>& lines) {
  for (ArchiveLine& line : lines) TRY(ReadKeysOfLine(store, line));
  return {};
}

std::set<KeyRef> KeysOf(const StoreContents& contents) {
  std::set<KeyRef> keys;
  for (const snapshot::Entry& entry : contents.entries) {
    if (entry.problem.empty()) keys.insert(KeyRefOf(entry));
  }
  for (const ArchiveLine& line : contents.lines) {
    for (const StoredSegment& segment : line.segments) {
      if (segment.encryption_key != nullptr) keys.insert(*segment.encryption_key);
    }
  }
  return keys;
}

Error UnusableKey(const KeyRef& key) {
  if (key.id.empty()) return codec::NotEncrypted("it");
  return failure::KeyMissing("it needs the missing key \"" + key.name + "\" with the id " + key.id);
}

void ExcludeKeys(const std::set<KeyRef>& missing, StoreContents& contents) {
  for (snapshot::Entry& entry : contents.entries) {
    if (!entry.problem.empty() || !missing.contains(KeyRefOf(entry))) continue;
    const Error error = UnusableKey(KeyRefOf(entry));
    entry.problem = error.message;
    entry.problem_code = error.code;
    entry.problem_reason = error.reason;
  }
  for (ArchiveLine& line : contents.lines) {
    for (StoredSegment& segment : line.segments) {
      segment.key_missing =
          segment.encryption_key != nullptr && missing.contains(*segment.encryption_key);
    }
  }
}

Result<std::set<KeyRef>> ExcludeUnusableKeys(objectstore::ObjectStore& store,
                                             const KeyCheck& is_usable, StoreContents& contents) {
  TRY(ReadSegmentKeys(store, contents.lines));
  std::set<KeyRef> missing = KeysOf(contents);
  std::erase_if(missing, is_usable);
  ExcludeKeys(missing, contents);
  return missing;
}

}  // namespace quorate::backup::archive
