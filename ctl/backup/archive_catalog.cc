#include "backup/archive_catalog.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <tuple>
#include <utility>

#include "backup/object_names.h"
#include "backup/write_once.h"
#include "base/bytes.h"
#include "base/json_text.h"

namespace quorate::backup {
namespace {

constexpr const char* kArchiveFolder = "archive";
constexpr const char* kConfirmedName = "current.json";
constexpr std::string_view kMarkPrefix = "current-";
constexpr std::string_view kUntimedPrefix = "untimed-";
constexpr std::string_view kLabelPrefix = "timeline-";
constexpr std::uint64_t kConfirmedBytesMax = 4096;

std::string SegmentName(std::int64_t first, std::int64_t last, ArchiveTime from,
                        ArchiveTime until) {
  return RevisionText(first) + "-" + RevisionText(last) + "-" + TimeText(from) + "-" +
         TimeText(until);
}

std::optional<std::vector<std::int64_t>> NumbersAfter(std::string_view prefix,
                                                      std::string_view name, std::size_t count) {
  if (!name.starts_with(prefix)) return std::nullopt;
  return ReadNumbers(name.substr(prefix.size()), count);
}

// "current-<revision>-<time>-<since>-<auth revision>"
std::optional<Confirmed> ParseMarkName(std::string_view name) {
  const auto numbers = NumbersAfter(kMarkPrefix, name, 4);
  if (!numbers) return std::nullopt;
  Confirmed mark{numbers->at(0), TimeOfNumber(numbers->at(1)), std::nullopt, numbers->at(3)};
  if (numbers->at(2) != 0) mark.since = TimeOfNumber(numbers->at(2));
  return mark;
}

std::optional<Confirmed> ParseConfirmed(std::string_view text) {
  const nlohmann::json json = ParseJson(text);
  if (!json.is_object()) return std::nullopt;
  const auto number = [&](const char* name) -> std::optional<std::int64_t> {
    const auto found = json.find(name);
    if (found == json.end() || !found->is_number_integer()) return std::nullopt;
    return found->get<std::int64_t>();
  };
  const auto time = [&](const char* name) -> std::optional<ArchiveTime> {
    const auto found = json.find(name);
    if (found == json.end() || !found->is_string()) return std::nullopt;
    const auto parsed = ParseArchiveTime(found->get<std::string>());
    return parsed.ok() ? std::optional(*parsed) : std::nullopt;
  };
  const auto revision = number("revision");
  const auto at = time("time");
  if (!revision || !at) return std::nullopt;
  return Confirmed{*revision, *at, time("since"), number("authRevision").value_or(0)};
}

void KeepNewer(std::optional<Confirmed>& kept, const std::optional<Confirmed>& other) {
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

std::string ArchiveLine::path() const {
  return FolderOfLine(folder, cluster, line);
}

std::optional<ArchiveTime> ArchiveLine::begin() const {
  std::optional<ArchiveTime> begin;
  if (confirmed) begin = confirmed->since.value_or(confirmed->at);
  if (segments.empty()) return begin;
  // The first change may have come long after the line began.
  const bool known = confirmed && confirmed->since;
  return known ? std::min(*begin, segments.front().from) : segments.front().from;
}

ArchiveTime ArchiveLine::end() const {
  ArchiveTime end = confirmed ? confirmed->at : ArchiveTime{};
  for (const StoredSegment& segment : segments) end = std::max(end, segment.until);
  return end;
}

std::int64_t ArchiveLine::last() const {
  std::int64_t last = confirmed ? confirmed->revision : 0;
  for (const StoredSegment& segment : segments) last = std::max(last, segment.last);
  return last;
}

std::string FolderOfArchive(const std::string& folder) {
  return PrefixOf(folder) + kArchiveFolder;
}

std::string FolderOfLine(const std::string& folder, std::uint64_t cluster, std::uint32_t line) {
  return FolderOfArchive(folder) + "/" + ToHex(cluster) + "-" + std::to_string(line);
}

std::optional<ArchiveLine> ParseLineFolder(const std::string& path) {
  auto folder = FolderContaining(FolderAbove(path), kArchiveFolder);
  const std::string_view name = NameIn(path);
  const std::size_t dash = name.find('-');
  if (!folder || dash == std::string_view::npos) return std::nullopt;
  const auto cluster = ParseHex(name.substr(0, dash));
  const auto number = ReadNumbers(name.substr(dash + 1), 1);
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

std::string KeyOfConfirmed(const std::string& path) {
  return path + "/" + kConfirmedName;
}

std::string KeyOfMark(const std::string& path, const Confirmed& mark) {
  return path + "/" + std::string(kMarkPrefix) + RevisionText(mark.revision) + "-" +
         TimeText(mark.at) + "-" + TimeText(mark.since.value_or(ArchiveTime{})) + "-" +
         std::to_string(mark.auth_revision);
}

std::string KeyOfUntimed(const std::string& path, const Untimed& span) {
  return path + "/" + std::string(kUntimedPrefix) + RevisionText(span.revision) + "-" +
         TimeText(span.from) + "-" + TimeText(span.until);
}

std::string KeyOfLabel(const std::string& path, const std::string& timeline) {
  return path + "/" + std::string(kLabelPrefix) + timeline;
}

std::optional<StoredSegment> ParseSegmentName(std::string_view name) {
  const auto numbers = ReadNumbers(name, 4);
  if (!numbers) return std::nullopt;
  StoredSegment segment{nullptr, numbers->at(0), numbers->at(1), TimeOfNumber(numbers->at(2)),
                        TimeOfNumber(numbers->at(3))};
  const bool valid = segment.first >= 1 && segment.first <= segment.last &&
                     segment.from <= segment.until &&
                     name == SegmentName(segment.first, segment.last, segment.from, segment.until);
  if (!valid) return std::nullopt;
  return segment;
}

std::string ToJson(const Confirmed& confirmed) {
  nlohmann::ordered_json json{{"revision", confirmed.revision}, {"time", ToText(confirmed.at)}};
  if (confirmed.since) json["since"] = ToText(*confirmed.since);
  if (confirmed.auth_revision != 0) json["authRevision"] = confirmed.auth_revision;
  return DumpJson(json) + "\n";
}

Result<std::string> PutConfirmed(objectstore::ObjectStore& store, const std::string& path,
                                 const Confirmed& confirmed) {
  const Status replaced = store.Put(KeyOfConfirmed(path), ToJson(confirmed));
  if (replaced.ok()) return KeyOfConfirmed(path);
  if (replaced.error().code == Code::kUnavailable) return replaced.error();
  std::string key = KeyOfMark(path, confirmed);
  TRY(PutMarker(store, key));
  return key;
}

Result<std::optional<Confirmed>> ReadConfirmed(objectstore::ObjectStore& store,
                                               const std::string& key) {
  if (NameIn(key) != kConfirmedName) return ParseMarkName(NameIn(key));
  const auto text = objectstore::Get(store, key, kConfirmedBytesMax);
  if (text.ok()) return ParseConfirmed(*text);
  const Code code = text.error().code;
  if (code != Code::kNotFound && code != Code::kResourceExhausted) return text.error();
  return std::optional<Confirmed>();
}

// Not empty, because some stores take an empty object for a folder.
Status PutMarker(objectstore::ObjectStore& store, const std::string& key) {
  return PutOnce(store, key, "\n");
}

void LineCollector::Add(const objectstore::ObjectInfo& object) {
  auto [at, is_new] = found_.try_emplace(FolderAbove(object.key));
  Found& found = at->second;
  if (is_new) found = {ParseLineFolder(at->first), std::make_shared<std::string>(at->first)};
  if (!found.line) return;
  ArchiveLine& line = *found.line;
  const std::string_view name = NameIn(object.key);
  if (auto segment = ParseSegmentName(name)) {
    segment->line_folder = found.path;
    segment->bytes = object.size;
    line.segments.push_back(*std::move(segment));
  } else if (const auto mark = ParseMarkName(name)) {
    line.marks.push_back(*mark);
    KeepNewer(line.confirmed, mark);
  } else if (const auto span = NumbersAfter(kUntimedPrefix, name, 3)) {
    line.untimed.push_back({span->at(0), TimeOfNumber(span->at(1)), TimeOfNumber(span->at(2))});
  } else if (name.starts_with(kLabelPrefix)) {
    const std::string_view id = name.substr(kLabelPrefix.size());
    if (backup_contract::IsTimelineId(id)) line.label = id;
  } else if (name == kConfirmedName) {
    found.has_current = true;
  }
}

Result<std::vector<ArchiveLine>> LineCollector::Finish(objectstore::ObjectStore& store) {
  std::vector<ArchiveLine> lines;
  for (auto& [path, found] : found_) {
    if (!found.line) continue;
    ArchiveLine& line = *found.line;
    if (found.has_current)
      KeepNewer(line.confirmed, TRY(ReadConfirmed(store, KeyOfConfirmed(path))));
    // A cluster may be named like a line, in a namespace that is named like the archive.
    if (found.has_current || line.begin() || !line.label.empty() || !line.untimed.empty()) {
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
  TRY(store.Scan(PrefixOf(folder), "", add));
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
    AppendAll(into.marks, line.marks);
    AppendAll(into.untimed, line.untimed);
    KeepNewer(into.confirmed, line.confirmed);
  }
  for (ArchiveLine& line : merged) {
    SortUnique(line.segments, [](const StoredSegment& segment) {
      return std::tuple(segment.first, segment.last, segment.from, segment.until);
    });
    SortUnique(line.marks, [](const Confirmed& mark) { return std::pair(mark.revision, mark.at); });
    SortUnique(line.untimed, std::identity());
  }
  return merged;
}

}  // namespace quorate::backup
