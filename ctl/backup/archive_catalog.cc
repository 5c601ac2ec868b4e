#include "backup/archive_catalog.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <limits>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>

#include "base/bytes.h"
#include "base/json_text.h"

namespace quorate::backup {
namespace {

using Json = nlohmann::ordered_json;

constexpr std::string_view kArchive = "archive";
constexpr std::string_view kConfirmedName = "current.json";
constexpr std::size_t kRevisionDigits = 19;
constexpr std::size_t kTimeDigits = 13;
constexpr std::chrono::hours kKeptAnyway{24};

std::string Padded(std::int64_t number, std::size_t digits) {
  const std::string text = std::to_string(number);
  return std::string(digits - std::min(digits, text.size()), '0') + text;
}

std::optional<std::int64_t> ReadNumber(std::string_view text) {
  std::int64_t number = 0;
  const char* const begin = text.data();
  const char* const end = begin + text.size();
  const auto parsed = std::from_chars(begin, end, number);
  if (text.empty() || parsed.ec != std::errc() || parsed.ptr != end || number < 0) {
    return std::nullopt;
  }
  return number;
}

// "<first>-<last>-<from>-<until>"
std::optional<StoredSegment> ReadName(std::string_view name) {
  std::array<std::int64_t, 4> numbers{};
  for (std::size_t i = 0; i < numbers.size(); ++i) {
    const bool at_end = i + 1 == numbers.size();
    const std::size_t end = at_end ? name.size() : name.find('-');
    if (end == std::string_view::npos) return std::nullopt;
    const auto number = ReadNumber(name.substr(0, end));
    if (!number) return std::nullopt;
    numbers.at(i) = *number;
    name.remove_prefix(at_end ? end : end + 1);
  }
  if (numbers[0] < 1 || numbers[1] < numbers[0] || numbers[3] < numbers[2]) return std::nullopt;
  return StoredSegment{"",
                       numbers[0],
                       numbers[1],
                       ArchiveTime(std::chrono::milliseconds(numbers[2])),
                       ArchiveTime(std::chrono::milliseconds(numbers[3])),
                       0};
}

// "<folder>/archive/<cluster id>-<line>"
std::optional<ArchiveLine> ReadLineFolder(const std::string& path) {
  const std::string before = FolderAbove(path);
  const std::string_view name = std::string_view(path).substr(path.rfind('/') + 1);
  const std::size_t dash = name.find('-');
  if (dash == std::string_view::npos) return std::nullopt;
  const auto cluster = ParseHex(name.substr(0, dash));
  const auto line = ReadNumber(name.substr(dash + 1));
  if (!cluster || !line || *line < 1 || *line > 0x7fffffff) return std::nullopt;
  ArchiveLine found;
  found.cluster = *cluster;
  found.line = static_cast<std::uint32_t>(*line);
  if (before == kArchive) return found;
  const std::string end = "/" + std::string(kArchive);
  if (!before.ends_with(end)) return std::nullopt;
  found.folder = before.substr(0, before.size() - end.size());
  return found;
}

// An object that cannot be read counts as absent: then less is known to be complete.
std::optional<Confirmed> ReadConfirmed(objectstore::ObjectStore& store, const std::string& key) {
  const auto text = objectstore::Get(store, key, kConfirmedBytesMax);
  if (!text.ok()) return std::nullopt;
  const nlohmann::json json = ParseJson(*text);
  if (!json.is_object() || !json.contains("revision") || !json.contains("time")) {
    return std::nullopt;
  }
  const auto& revision = json["revision"];
  const auto& time = json["time"];
  if (!revision.is_number_integer() || !time.is_string()) return std::nullopt;
  const auto at = ParseArchiveTime(time.get<std::string>());
  if (!at.ok()) return std::nullopt;
  Confirmed confirmed{revision.get<std::int64_t>(), *at};
  if (const auto found = json.find("since"); found != json.end() && found->is_string()) {
    const auto since = ParseArchiveTime(found->get<std::string>());
    if (since.ok()) confirmed.since = *since;
  }
  return confirmed;
}

// When a backup began. Unreadable: so long ago that it is never chosen.
ArchiveTime CreatedAt(const Entry& entry) {
  const auto time = ParseArchiveTime(entry.manifest.created);
  return time.ok() ? *time : ArchiveTime{};
}

bool BelongTogether(const ArchiveLine& line, const Entry& entry) {
  return line.folder == FolderAbove(entry.location) &&
         ToHex(line.cluster) == entry.manifest.cluster_id;
}

// "db/20261121T084300Z-42-9f3c01ab" -> 42; 0: the name says none.
std::int64_t RevisionInName(std::string_view location) {
  const std::string_view name = location.substr(location.rfind('/') + 1);
  const std::size_t begin = name.find('-');
  if (begin == std::string_view::npos) return 0;
  const std::string_view rest = name.substr(begin + 1);
  return ReadNumber(rest.substr(0, rest.find('-'))).value_or(0);
}

std::string DescribeMoment(const Moment& moment) {
  if (moment.revision != 0) return "revision " + std::to_string(moment.revision);
  return ToText(moment.time.value_or(ArchiveTime{}));
}

Run RunOf(const Entry& entry, const std::vector<ArchiveLine>& lines) {
  const ArchiveLine* const line = LineOf(lines, entry);
  const ArchiveTime created = CreatedAt(entry);
  if (line != nullptr) return RunFrom(*line, entry.manifest.revision, created);
  return {{}, entry.manifest.revision, created};
}

// History: what one cluster id has in the store: its backups, and the line that leads on from them.
// A revision means the same in all of it.
struct History {
  std::string folder;
  std::string cluster_id;
  const ArchiveLine* line = nullptr;  // null: there is no archive
  ArchiveTime end;                    // of what is known of it
  const Entry* base = nullptr;  // the newest backup at or before the moment; null: there is none
};

ArchiveTime EndOf(const ArchiveLine& line) {
  ArchiveTime end = line.confirmed ? line.confirmed->at : ArchiveTime{};
  for (const StoredSegment& segment : line.segments) end = std::max(end, segment.until);
  return end;
}

// Whether a return to the moment rather begins at `entry`.
bool IsBetterBase(const Entry& entry, const Entry* base, const Moment& moment) {
  const std::int64_t revision = entry.manifest.revision;
  if (moment.revision == 0) {
    return CreatedAt(entry) <= moment.time &&
           (base == nullptr || CreatedAt(*base) <= CreatedAt(entry));
  }
  return revision <= moment.revision && (base == nullptr || base->manifest.revision <= revision);
}

std::vector<History> HistoriesOf(const std::vector<Entry>& entries,
                                 const std::vector<ArchiveLine>& lines, const Moment& moment) {
  std::vector<History> histories;
  for (const Entry& entry : entries) {
    if (!entry.problem.empty()) continue;
    const std::string folder = FolderAbove(entry.location);
    const ArchiveLine* const line = LineOf(lines, entry);
    auto history = std::ranges::find_if(histories, [&](const History& known) {
      return known.folder == folder && known.cluster_id == entry.manifest.cluster_id &&
             known.line == line;
    });
    if (history == histories.end()) {
      const ArchiveTime end = line != nullptr ? EndOf(*line) : ArchiveTime{};
      histories.push_back({folder, entry.manifest.cluster_id, line, end, nullptr});
      history = std::prev(histories.end());
    }
    history->end = std::max(history->end, CreatedAt(entry));
    if (IsBetterBase(entry, history->base, moment)) history->base = &entry;
  }
  return histories;
}

Error Several(const std::set<std::string>& names, const std::string& which) {
  std::string list;
  for (const std::string& name : names) list += (list.empty() ? "" : ", ") + name;
  return {Code::kInvalidArgument, "there are several clusters" + which + ": " + list +
                                      "; name the folder of the one that is meant"};
}

// A cluster that was deleted and made anew has the same name, and a folder of its own.
Status CheckOneName(const std::vector<History>& histories) {
  std::set<std::string> names;
  for (const History& history : histories) names.insert(FolderAbove(history.folder));
  return names.size() > 1 ? Status(Several(names, "")) : Status();
}

bool Reaches(const Run& run, const Moment& moment) {
  return moment.revision != 0 ? run.last >= moment.revision : run.until >= moment.time;
}

// Whether the moment is rather one of `history` than of `other`. At a time, the cluster had the
// history that began last before. A revision is looked for in all histories, the newest first.
bool IsMeant(const History& history, bool reaches, const History& other, bool other_reaches,
             const Moment& moment) {
  if (moment.revision == 0) return CreatedAt(*other.base) <= CreatedAt(*history.base);
  if (reaches != other_reaches) return reaches;
  return other.end <= history.end;
}

// Oldest: where the backups of a line's folder begin.
struct Oldest {
  std::optional<std::int64_t> revision;  // of the first backup of the line's cluster
  std::optional<ArchiveTime> later;      // when any cluster of the folder was backed up last
};

Oldest OldestOf(const std::vector<Entry>& entries, const ArchiveLine& line) {
  Oldest oldest;
  for (const Entry& entry : entries) {
    if (line.folder != FolderAbove(entry.location)) continue;
    // A manifest that cannot be read now may be that of any cluster.
    const bool unknown = !entry.problem.empty();
    if (!unknown) oldest.later = std::max(oldest.later.value_or(ArchiveTime{}), CreatedAt(entry));
    if (!unknown && !BelongTogether(line, entry)) continue;
    const std::int64_t revision =
        unknown ? RevisionInName(entry.location) : entry.manifest.revision;
    oldest.revision = std::min(oldest.revision.value_or(revision), revision);
  }
  return oldest;
}

// Whether every backup is newer than the segment.
bool IsOlder(const StoredSegment& segment, const Oldest& oldest, ArchiveTime now) {
  if (segment.until + kKeptAnyway > now || !oldest.later) return false;
  return oldest.revision ? segment.last < *oldest.revision : segment.until < *oldest.later;
}

// The first revision of the line that a return to a moment since `cutoff` needs. Such a return
// begins at a backup made since then, or at the newest one before.
std::int64_t FirstNeeded(const std::vector<Entry>& entries, const std::vector<ArchiveLine>& lines,
                         const ArchiveLine& line, ArchiveTime cutoff) {
  std::int64_t since = std::numeric_limits<std::int64_t>::max();  // of the backups since then
  const Entry* base = nullptr;    // the newest one before, of this line
  const Entry* newest = nullptr;  // of any line
  const auto take = [](const Entry& entry, const Entry*& best) {
    // As in FindRoute, also for backups of the same second.
    if (best == nullptr || CreatedAt(*best) <= CreatedAt(entry)) best = &entry;
  };
  for (const Entry& entry : entries) {
    const ArchiveTime created = CreatedAt(entry);
    const bool usable = entry.problem.empty() && created != ArchiveTime{};
    if (!usable || line.folder != FolderAbove(entry.location)) continue;
    const bool own = LineOf(lines, entry) == &line;
    if (created > cutoff) {
      if (own) since = std::min(since, entry.manifest.revision);
      continue;
    }
    take(entry, newest);
    if (own) take(entry, base);
  }
  // The cluster had left this line before its newest backup was made.
  if (newest != base && EndOf(line) < CreatedAt(*newest)) return since;
  return base == nullptr ? 0 : std::min(since, base->manifest.revision);
}

}  // namespace

std::optional<ArchiveTime> ArchiveLine::begin() const {
  std::optional<ArchiveTime> begin;
  if (confirmed) begin = confirmed->since.value_or(confirmed->at);
  if (segments.empty()) return begin;
  // The first change may have come long after the line began.
  const bool known = confirmed && confirmed->since;
  return known ? std::min(*begin, segments.front().from) : segments.front().from;
}

std::int64_t ArchiveLine::last() const {
  std::int64_t last = confirmed ? confirmed->revision : 0;
  for (const StoredSegment& segment : segments) last = std::max(last, segment.last);
  return last;
}

std::string FolderOfLine(const std::string& folder, std::uint64_t cluster, std::uint32_t line) {
  return (folder.empty() ? "" : folder + "/") + std::string(kArchive) + "/" + ToHex(cluster) + "-" +
         std::to_string(line);
}

std::string KeyOf(const std::string& folder, const SegmentHead& head) {
  return FolderOfLine(folder, head.cluster, head.line) + "/" + Padded(head.first, kRevisionDigits) +
         "-" + Padded(head.last, kRevisionDigits) + "-" +
         Padded(head.from.time_since_epoch().count(), kTimeDigits) + "-" +
         Padded(head.until.time_since_epoch().count(), kTimeDigits);
}

std::string KeyOfConfirmed(const std::string& folder, std::uint64_t cluster, std::uint32_t line) {
  return FolderOfLine(folder, cluster, line) + "/" + std::string(kConfirmedName);
}

bool IsConfirmed(std::string_view key) {
  return key.substr(key.rfind('/') + 1) == kConfirmedName;
}

std::string ToJson(const Confirmed& confirmed) {
  Json json{{"revision", confirmed.revision}, {"time", ToText(confirmed.at)}};
  if (confirmed.since) json["since"] = ToText(*confirmed.since);
  return DumpJson(json) + "\n";
}

Result<std::vector<ArchiveLine>> ListArchive(objectstore::ObjectStore& store,
                                             const std::string& folder) {
  std::map<std::string, std::optional<ArchiveLine>> found;  // by the line's own folder
  for (const auto& object : TRY(store.List(folder.empty() ? "" : folder + "/"))) {
    const std::string path = FolderAbove(object.key);
    const std::string_view name =
        std::string_view(object.key).substr(path.empty() ? 0 : path.size() + 1);
    auto segment = ReadName(name);
    if (!segment && name != kConfirmedName) continue;
    auto [at, is_new] = found.try_emplace(path);
    if (is_new) at->second = ReadLineFolder(path);
    if (!at->second) continue;
    if (!segment) {
      at->second->confirmed = ReadConfirmed(store, object.key);
      continue;
    }
    segment->key = object.key;
    segment->bytes = object.size;
    at->second->segments.push_back(*std::move(segment));
  }
  std::vector<ArchiveLine> lines;
  for (auto& [path, line] : found) {
    if (line) lines.push_back(*std::move(line));
  }
  std::ranges::sort(lines, {}, [](const ArchiveLine& line) {
    return std::tuple(line.folder, line.cluster, line.line);
  });
  for (ArchiveLine& line : lines) {
    std::ranges::sort(line.segments, {}, [](const StoredSegment& segment) {
      return std::tuple(segment.first, segment.last, segment.from);
    });
  }
  return lines;
}

Run RunFrom(const ArchiveLine& line, std::int64_t revision, ArchiveTime at) {
  Run run{{}, revision - 1, at};
  const StoredSegment* best = nullptr;
  const auto take_best = [&] {
    if (best == nullptr || best->last <= run.last) return false;
    run.segments.push_back(*best);
    run.last = best->last;
    run.until = std::max(run.until, best->until);
    return true;
  };
  for (const StoredSegment& segment : line.segments) {
    // Nothing that follows could close the gap, because later segments begin later still.
    if (segment.first > run.last + 1 && !take_best()) {
      // The archive may begin right behind the revision.
      if (!run.segments.empty() || segment.first > revision + 1) break;
      run.last = revision;
    }
    if (segment.first > run.last + 1) break;
    if (best == nullptr || segment.last > best->last) best = &segment;
  }
  take_best();
  run.last = std::max(run.last, revision);
  if (line.confirmed && line.confirmed->revision == run.last) {
    run.until = std::max(run.until, line.confirmed->at);
  }
  return run;
}

const ArchiveLine* LineOf(const std::vector<ArchiveLine>& lines, const Entry& entry) {
  const ArchiveLine* found = nullptr;
  for (const ArchiveLine& line : lines) {
    if (!BelongTogether(line, entry) || !line.begin()) continue;
    // A manifest has whole seconds.
    const auto begin = std::chrono::floor<std::chrono::seconds>(*line.begin());
    if (found == nullptr || begin <= CreatedAt(entry)) found = &line;
  }
  return found;
}

std::vector<Range> Recoverable(const std::vector<Entry>& entries,
                               const std::vector<ArchiveLine>& lines) {
  std::vector<Range> ranges;
  std::map<const ArchiveLine*, std::size_t> newest;  // the last range of a line
  for (const Entry& entry : entries) {
    if (!entry.problem.empty()) continue;
    const Manifest& manifest = entry.manifest;
    const ArchiveLine* const line = LineOf(lines, entry);
    const auto known = newest.find(line);
    if (line != nullptr && known != newest.end() &&
        ranges[known->second].last >= manifest.revision) {
      ++ranges[known->second].backups;
      continue;
    }
    const Run run = RunOf(entry, lines);
    if (line != nullptr) newest[line] = ranges.size();
    ranges.push_back({FolderAbove(entry.location), manifest.cluster_id, manifest.revision, run.last,
                      CreatedAt(entry), run.until, 1});
  }
  std::ranges::stable_sort(ranges, {}, &Range::from);
  return ranges;
}

Result<Route> FindRoute(const std::vector<Entry>& entries, const std::vector<ArchiveLine>& lines,
                        const Moment& moment) {
  const std::vector<History> histories = HistoriesOf(entries, lines, moment);
  TRY(CheckOneName(histories));
  const History* chosen = nullptr;
  std::set<std::string> reached_in;  // folders
  Run run;
  for (const History& history : histories) {
    if (history.base == nullptr) continue;
    Run next = RunOf(*history.base, lines);
    const bool reaches = Reaches(next, moment);
    if (reaches) reached_in.insert(history.folder);
    if (chosen != nullptr && !IsMeant(history, reaches, *chosen, Reaches(run, moment), moment)) {
      continue;
    }
    chosen = &history;
    run = std::move(next);
  }
  if (chosen == nullptr) {
    return Error{Code::kNotFound, "no complete backup is as old as " + DescribeMoment(moment) +
                                      "; backup moments shows what can be restored"};
  }
  if (reached_in.size() > 1) return Several(reached_in, " with " + DescribeMoment(moment));
  if (!Reaches(run, moment)) {
    return Error{Code::kNotFound, "the archive does not reach " + DescribeMoment(moment) +
                                      ": after backup " + chosen->base->location +
                                      " it is complete up to revision " + std::to_string(run.last) +
                                      " at " + ToText(run.until) +
                                      "; choose that moment or an earlier one"};
  }
  Route route{*chosen->base, std::move(run)};
  // Only from the end on: if a clock was set back, a later segment has an earlier time, and needs
  // those before it.
  const auto is_later = [&](const StoredSegment& segment) {
    return moment.revision != 0 ? segment.first > moment.revision : segment.from > moment.time;
  };
  std::vector<StoredSegment>& segments = route.run.segments;
  while (!segments.empty() && is_later(segments.back())) segments.pop_back();
  return route;
}

std::vector<StoredSegment> Useless(const std::vector<Entry>& entries,
                                   const std::vector<ArchiveLine>& lines, ArchiveTime now,
                                   std::chrono::milliseconds keep_for) {
  std::vector<StoredSegment> useless;
  for (const ArchiveLine& line : lines) {
    const Oldest oldest = OldestOf(entries, line);
    const std::int64_t first =
        keep_for.count() == 0 ? 0 : FirstNeeded(entries, lines, line, now - keep_for);
    // An archiver compares the newest segment with the cluster. The first one tells when the line
    // began, unless that is stored elsewhere, and so which backups belong to the line.
    const std::int64_t last = line.last();
    const bool dated = line.confirmed && line.confirmed->since;
    for (const StoredSegment& segment : line.segments) {
      const bool has_role = segment.last == last || (!dated && &segment == &line.segments.front());
      const bool outdated = segment.last < first && !has_role;
      if (outdated || IsOlder(segment, oldest, now)) useless.push_back(segment);
    }
  }
  return useless;
}

}  // namespace quorate::backup
