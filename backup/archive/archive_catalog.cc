#include "backup/archive/archive_catalog.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <tuple>
#include <utility>

#include "backup/contract/revision_range.h"
#include "backup/snapshot/object_names.h"
#include "backup/snapshot/write_once.h"
#include "foundation/base/bytes.h"
#include "foundation/base/json_field.h"
#include "foundation/base/json_text.h"

namespace quorate::backup::archive {
namespace {

constexpr const char* kArchiveFolder = "archive";
constexpr const char* kHeartbeatName = "current.json";
constexpr std::string_view kMarkPrefix = "current-";
constexpr std::string_view kUntimedPrefix = "untimed-";
constexpr std::string_view kKeyChangePrefix = "key-";
constexpr std::string_view kForkPrefix = "fork-";
constexpr std::string_view kLabelPrefix = "timeline-";
constexpr std::uint64_t kHeartbeatBytesMax = 4096;

std::string SegmentName(std::int64_t first, std::int64_t last, snapshot::ArchiveTime from,
                        snapshot::ArchiveTime until) {
  return snapshot::RevisionText(first) + "-" + snapshot::RevisionText(last) + "-" +
         snapshot::TimeText(from) + "-" + snapshot::TimeText(until);
}

std::optional<std::vector<std::int64_t>> NumbersAfter(std::string_view prefix,
                                                      std::string_view name, std::size_t count) {
  if (!name.starts_with(prefix)) return std::nullopt;
  return snapshot::ReadNumbers(name.substr(prefix.size()), count);
}

// "current-<revision>-<time>-<since>-<auth revision>"
std::optional<Heartbeat> ParseMarkName(std::string_view name) {
  const auto numbers = NumbersAfter(kMarkPrefix, name, 4);
  if (!numbers) return std::nullopt;
  Heartbeat mark{numbers->at(0), snapshot::TimeOfNumber(numbers->at(1)), std::nullopt,
                 numbers->at(3)};
  if (numbers->at(2) != 0) mark.since = snapshot::TimeOfNumber(numbers->at(2));
  return mark;
}

std::optional<Heartbeat> ParseHeartbeat(std::string_view text) {
  const nlohmann::json json = ParseJson(text);
  if (!json.is_object()) return std::nullopt;
  const auto number = [&](const char* name) -> std::optional<std::int64_t> {
    const auto found = json.find(name);
    if (found == json.end() || !backup_contract::HoldsRevision(*found)) return std::nullopt;
    return found->get<std::int64_t>();
  };
  const auto time = [&](const char* name) -> std::optional<snapshot::ArchiveTime> {
    const auto parsed = snapshot::ParseArchiveTime(StringField(json, name));
    return parsed.ok() ? std::optional(*parsed) : std::nullopt;
  };
  const auto revision = number("revision");
  const auto at = time("time");
  if (!revision || !at) return std::nullopt;
  return Heartbeat{*revision, *at, time("since"), number("authRevision").value_or(0)};
}

void KeepNewer(std::optional<Heartbeat>& kept, const std::optional<Heartbeat>& other) {
  if (!other) return;
  if (!kept || std::tie(kept->revision, kept->at) < std::tie(other->revision, other->at)) {
    kept = other;
  }
}

template <typename T, typename Projection>
void SortUnique(std::vector<T>& items, const Projection& order) {
  std::ranges::sort(items, {}, order);
  items.erase(std::ranges::unique(items, {}, order).begin(), items.end());
}

template <typename T>
void AppendAll(std::vector<T>& to, const std::vector<T>& more) {
  to.insert(to.end(), more.begin(), more.end());
}

}  // namespace

std::string StoredSegment::key() const {
  return *line_folder + "/" + SegmentName(first, last, from, until);
}

bool StoredSegment::HasSameKey(const StoredSegment& other) const {
  if (encryption_key == other.encryption_key) return true;
  return encryption_key && other.encryption_key && *encryption_key == *other.encryption_key;
}

std::string ArchiveLine::path() const {
  return FolderOfLine(folder, cluster, line);
}

std::optional<snapshot::ArchiveTime> ArchiveLine::begin() const {
  std::optional<snapshot::ArchiveTime> begin;
  if (heartbeat) begin = heartbeat->since.value_or(heartbeat->at);
  if (segments.empty()) return begin;
  // The first change may have come long after the line started.
  const bool known = heartbeat && heartbeat->since;
  return known ? std::min(*begin, segments.front().from) : segments.front().from;
}

snapshot::ArchiveTime ArchiveLine::end() const {
  snapshot::ArchiveTime end = heartbeat ? heartbeat->at : snapshot::ArchiveTime{};
  for (const StoredSegment& segment : segments) end = std::max(end, segment.until);
  return end;
}

std::int64_t ArchiveLine::last() const {
  std::int64_t last = heartbeat ? heartbeat->revision : 0;
  for (const StoredSegment& segment : segments) last = std::max(last, segment.last);
  return last;
}

bool ArchiveLine::Contains(std::int64_t revision) const {
  return std::ranges::any_of(segments, [&](const StoredSegment& segment) {
    return segment.first <= revision && revision <= segment.last;
  });
}

bool ArchiveLine::CanVerifyAfter(std::int64_t revision) const {
  return std::ranges::binary_search(key_changes, revision + 1) ||
         std::ranges::none_of(segments, [&](const StoredSegment& segment) {
           return segment.key_missing && segment.last == revision;
         });
}

std::string FolderOfArchive(const std::string& folder) {
  return snapshot::PrefixOf(folder) + kArchiveFolder;
}

std::string FolderOfLine(const std::string& folder, std::uint64_t cluster, std::uint32_t line) {
  return FolderOfArchive(folder) + "/" + ToHex(cluster) + "-" + std::to_string(line);
}

std::optional<ArchiveLine> ParseLineFolder(const std::string& path) {
  auto folder = snapshot::FolderContaining(snapshot::FolderAbove(path), kArchiveFolder);
  const std::string_view name = snapshot::NameIn(path);
  const std::size_t dash = name.find('-');
  if (!folder || dash == std::string_view::npos) return std::nullopt;
  const auto cluster = ParseHex(name.substr(0, dash));
  const auto number = snapshot::ReadNumbers(name.substr(dash + 1), 1);
  if (!cluster || !number || number->front() < 1 || number->front() > 0x7fffffff) {
    return std::nullopt;
  }
  ArchiveLine line;
  line.folder = *std::move(folder);
  line.cluster = *cluster;
  line.line = static_cast<std::uint32_t>(number->front());
  return line;
}

std::string KeyOf(const std::string& folder, const SegmentHead& head) {
  return FolderOfLine(folder, head.cluster, head.line) + "/" +
         SegmentName(head.first, head.last, head.from, head.until);
}

std::string KeyOfHeartbeat(const std::string& path) {
  return path + "/" + kHeartbeatName;
}

std::string KeyOfMark(const std::string& path, const Heartbeat& mark) {
  return path + "/" + std::string(kMarkPrefix) + snapshot::RevisionText(mark.revision) + "-" +
         snapshot::TimeText(mark.at) + "-" +
         snapshot::TimeText(mark.since.value_or(snapshot::ArchiveTime{})) + "-" +
         std::to_string(mark.auth_revision);
}

std::string KeyOfUntimed(const std::string& path, const UntimedSpan& span) {
  return path + "/" + std::string(kUntimedPrefix) + snapshot::RevisionText(span.revision) + "-" +
         snapshot::TimeText(span.from) + "-" + snapshot::TimeText(span.until);
}

std::string KeyOfKeyChange(const std::string& path, std::int64_t revision) {
  return path + "/" + std::string(kKeyChangePrefix) + snapshot::RevisionText(revision);
}

std::string KeyOfFork(const std::string& path, const ForkMarker& fork) {
  return path + "/" + std::string(kForkPrefix) + snapshot::RevisionText(fork.revision) + "-" +
         std::to_string(fork.line) + "-" + snapshot::TimeText(fork.at);
}

std::string KeyOfLabel(const std::string& path, const std::string& timeline) {
  return path + "/" + std::string(kLabelPrefix) + timeline;
}

std::optional<StoredSegment> ParseSegmentName(std::string_view name) {
  const auto numbers = snapshot::ReadNumbers(name, 4);
  if (!numbers) return std::nullopt;
  StoredSegment segment{nullptr, numbers->at(0), numbers->at(1),
                        snapshot::TimeOfNumber(numbers->at(2)),
                        snapshot::TimeOfNumber(numbers->at(3))};
  const bool valid = segment.first >= 1 && segment.first <= segment.last &&
                     segment.from <= segment.until &&
                     name == SegmentName(segment.first, segment.last, segment.from, segment.until);
  if (!valid) return std::nullopt;
  return segment;
}

std::string ToJson(const Heartbeat& heartbeat) {
  nlohmann::ordered_json json{{"revision", heartbeat.revision},
                              {"time", snapshot::ToText(heartbeat.at)}};
  if (heartbeat.since) json["since"] = snapshot::ToText(*heartbeat.since);
  if (heartbeat.auth_revision != 0) json["authRevision"] = heartbeat.auth_revision;
  return DumpJson(json) + "\n";
}

Result<std::string> PutHeartbeat(objectstore::ObjectStore& store, const std::string& path,
                                 const Heartbeat& heartbeat) {
  const Status replaced = store.Put(KeyOfHeartbeat(path), ToJson(heartbeat));
  if (replaced.ok()) return KeyOfHeartbeat(path);
  if (replaced.error().code == Code::kUnavailable) return replaced.error();
  std::string key = KeyOfMark(path, heartbeat);
  TRY(PutMarker(store, key));
  return key;
}

Result<std::optional<Heartbeat>> ReadHeartbeat(objectstore::ObjectStore& store,
                                               const std::string& key) {
  if (snapshot::NameIn(key) != kHeartbeatName) return ParseMarkName(snapshot::NameIn(key));
  const auto text = objectstore::Get(store, key, kHeartbeatBytesMax);
  if (text.ok()) return ParseHeartbeat(*text);
  const Code code = text.error().code;
  if (code != Code::kNotFound && code != Code::kResourceExhausted) return text.error();
  return std::optional<Heartbeat>();
}

// The object is not empty, because some stores treat an empty object as a folder.
Status PutMarker(objectstore::ObjectStore& store, const std::string& key) {
  return snapshot::PutOnce(store, key, "\n");
}

void LineCollector::Add(const objectstore::ObjectInfo& object) {
  auto [at, is_new] = found_.try_emplace(snapshot::FolderAbove(object.key));
  Found& found = at->second;
  if (is_new) found = {ParseLineFolder(at->first), std::make_shared<std::string>(at->first)};
  if (!found.line) return;
  ArchiveLine& line = *found.line;
  const std::string_view name = snapshot::NameIn(object.key);
  if (auto segment = ParseSegmentName(name)) {
    segment->line_folder = found.path;
    segment->bytes = object.size;
    line.segments.push_back(*std::move(segment));
  } else if (const auto mark = ParseMarkName(name)) {
    line.marks.push_back(*mark);
    KeepNewer(line.heartbeat, mark);
  } else if (const auto span = NumbersAfter(kUntimedPrefix, name, 3)) {
    line.untimed.push_back(
        {span->at(0), snapshot::TimeOfNumber(span->at(1)), snapshot::TimeOfNumber(span->at(2))});
  } else if (const auto revision = NumbersAfter(kKeyChangePrefix, name, 1)) {
    line.key_changes.push_back(revision->front());
  } else if (const auto fork = NumbersAfter(kForkPrefix, name, 3)) {
    line.forks.push_back({fork->at(0), fork->at(1), snapshot::TimeOfNumber(fork->at(2))});
  } else if (name.starts_with(kLabelPrefix)) {
    const std::string_view id = name.substr(kLabelPrefix.size());
    if (backup_contract::IsTimelineId(id)) line.label = id;
  } else if (name == kHeartbeatName) {
    found.has_current = true;
  }
}

Result<std::vector<ArchiveLine>> LineCollector::Finish(objectstore::ObjectStore& store) {
  std::vector<ArchiveLine> lines;
  for (auto& [path, found] : found_) {
    if (!found.line) continue;
    ArchiveLine& line = *found.line;
    if (found.has_current)
      KeepNewer(line.heartbeat, TRY(ReadHeartbeat(store, KeyOfHeartbeat(path))));
    // Skip folders that only look like a line: a namespace may be called "archive", and a cluster
    // in it may have the name of a line.
    if (found.has_current || line.begin() || !line.label.empty() || !line.untimed.empty() ||
        !line.forks.empty()) {
      lines.push_back(std::move(line));
    }
  }
  found_.clear();
  return MergeLines(std::move(lines));
}

Result<std::vector<ArchiveLine>> ListArchive(objectstore::ObjectStore& store,
                                             const std::string& folder) {
  LineCollector collector;
  const objectstore::Visitor add = [&](const objectstore::ObjectInfo& object) {
    collector.Add(object);
    return true;
  };
  TRY(store.Scan(snapshot::PrefixOf(folder), "", add));
  return collector.Finish(store);
}

std::vector<ArchiveLine> MergeLines(std::vector<ArchiveLine> lines) {
  const auto identity = [](const ArchiveLine& line) {
    return std::tie(line.folder, line.cluster, line.line);
  };
  std::ranges::stable_sort(lines, {}, identity);
  std::vector<ArchiveLine> merged;
  for (ArchiveLine& line : lines) {
    if (merged.empty() || identity(merged.back()) != identity(line)) {
      merged.push_back(std::move(line));
      continue;
    }
    ArchiveLine& into = merged.back();
    if (into.label.empty()) into.label = line.label;
    AppendAll(into.segments, line.segments);
    AppendAll(into.forks, line.forks);
    AppendAll(into.marks, line.marks);
    AppendAll(into.untimed, line.untimed);
    AppendAll(into.key_changes, line.key_changes);
    KeepNewer(into.heartbeat, line.heartbeat);
  }
  for (ArchiveLine& line : merged) {
    SortUnique(line.segments, [](const StoredSegment& segment) {
      return std::tuple(segment.first, segment.last, segment.from, segment.until);
    });
    SortUnique(line.marks, [](const Heartbeat& mark) { return std::pair(mark.revision, mark.at); });
    SortUnique(line.forks, std::identity());
    SortUnique(line.untimed, std::identity());
    SortUnique(line.key_changes, std::identity());
  }
  return merged;
}

}  // namespace quorate::backup::archive
