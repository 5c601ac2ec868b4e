#include "backup/snapshot/catalog.h"

#include <algorithm>
#include <charconv>
#include <iterator>
#include <map>
#include <tuple>
#include <utility>

#include "backup/contract/failure.h"
#include "backup/objectstore/instant.h"
#include "backup/retention/retention.h"
#include "backup/snapshot/deleted_backups.h"
#include "backup/snapshot/earlier_cluster.h"
#include "backup/snapshot/keep_marker.h"
#include "backup/snapshot/object_names.h"
#include "backup/snapshot/recency.h"
#include "backup/snapshot/write_once.h"
#include "foundation/io/real_clock.h"

namespace quorate::backup::snapshot {
namespace {

using Time = std::chrono::system_clock::time_point;

std::string ManifestKey(const std::string& location) {
  return location + "/" + std::string(kManifestName);
}

// "a/b/20261121T084300Z-42-9f3c01ab" -> {"20261121T084300Z", 42}, by which backups are ordered.
std::pair<std::string_view, std::int64_t> AgeOf(std::string_view location) {
  const std::string_view name = location.substr(location.rfind('/') + 1);
  const std::size_t dash = std::min(name.find('-'), name.size());
  std::int64_t revision = 0;
  std::from_chars(name.data() + std::min(dash + 1, name.size()), name.data() + name.size(),
                  revision);
  return {name.substr(0, dash), revision};
}

Entry ReadEntry(objectstore::ObjectStore& store, const std::string& location) {
  Entry entry{location};
  const auto text = objectstore::Get(store, ManifestKey(location), kManifestBytesMax);
  auto manifest = text.ok() ? ParseManifest(*text) : Result<Manifest>(text.error());
  if (manifest.ok()) {
    entry.manifest = std::move(manifest).value();
    return entry;
  }
  entry.problem = manifest.error().message;
  const Code code = manifest.error().code;
  entry.problem_code = code == Code::kResourceExhausted ? Code::kDataLoss : code;  // too large
  entry.problem_reason = manifest.error().reason;
  return entry;
}

bool OlderPlace(const std::string& a, const std::string& b) {
  return std::pair(AgeOf(a), a) < std::pair(AgeOf(b), b);
}

// "2026-11-21T08:43:00Z" -> "20261121T084300Z", as in the name of a backup.
std::string WithoutMarks(std::string time) {
  std::erase_if(time, [](char c) { return c == '-' || c == ':'; });
  return time;
}

// A backup with a later date than this has it from a wrong clock, or our own clock is wrong.
std::string LatestTime(std::optional<Time> now) {
  return objectstore::FormatInstant(now.value_or(io::RealClock().WallNow()) +
                                    retention::kClockTolerance);
}

// The name of a backup begins with the year. The archive beside them may have millions of objects.
std::string OwnPrefix(const std::string& folder) {
  return PrefixOf(folder) + "2";
}

Result<BackupCollector> Collect(objectstore::ObjectStore& store, const std::string& prefix) {
  BackupCollector collector;
  const objectstore::Visitor add = [&](const objectstore::ObjectInfo& object) {
    collector.Add(object);
    return true;
  };
  TRY(store.Scan(prefix, "", add));
  return collector;
}

// Some stores answer for a folder as for an empty object, and no snapshot file is empty.
Result<std::uint64_t> SizeOfPlain(objectstore::ObjectStore& store, const std::string& location) {
  const auto head = store.Head(location);
  if (!head.ok() && head.error().code != Code::kNotFound) return head.error();
  return head.ok() ? head->size : 0;
}

// Where there is no manifest, there may be a snapshot file.
Result<Entry> FindPlain(objectstore::ObjectStore& store, const std::string& location) {
  Entry entry{.location = location, .plain = true};
  entry.manifest.stored_bytes = TRY(SizeOfPlain(store, location));
  if (entry.manifest.stored_bytes != 0) return entry;
  return failure::NotFound("no complete backup at " + store.AddressOf(location) + ": " +
                           std::string(kManifestName) + " is missing");
}

// Whose backup it is: each cluster has a folder of its own, and so has one that was made anew with
// the same name. The manifest tells them apart if somebody has put them into one folder.
std::pair<std::string, std::string> ClusterOf(const Entry& entry) {
  return {FolderAbove(entry.location), FolderOf(entry.manifest)};
}

// By the manifest and not by the name: an old backup in a folder with a new name is still old.
bool Older(const Entry& a, const Entry& b) {
  return std::tie(a.manifest.created, a.manifest.revision, a.location) <
         std::tie(b.manifest.created, b.manifest.revision, b.location);
}

// Whether their revisions can be compared.
bool OfOneCluster(const Entry& a, const Entry& b) {
  return a.manifest.cluster_id == b.manifest.cluster_id && ClusterOf(a) == ClusterOf(b);
}

// A manifest without a valid time counts as one from the future: it is kept, and replaces nothing.
retention::Backup ToRetentionBackup(const Entry& entry) {
  const auto created = ParseArchiveTime(entry.manifest.created);
  return {.name = entry.location,
          .revision = entry.manifest.revision,
          .time = created.ok() ? std::chrono::floor<std::chrono::seconds>(*created)
                               : retention::Time::max(),
          .cluster_id = entry.manifest.cluster_id};
}

std::string Describe(const Entry& entry) {
  return entry.location + " (revision " + std::to_string(entry.manifest.last()) + " of " +
         entry.manifest.created + ")";
}

// Why the user might have expected another backup than `latest`; "": for no reason.
std::string DoubtAbout(const Entry& latest, const std::vector<Entry>& entries,
                       const std::string& latest_time) {
  const auto is_ahead = [&](const Entry& entry) { return entry.manifest.created > latest_time; };
  const auto name_of = [](const Entry& entry) { return FolderAbove(ClusterOf(entry).first); };
  std::string doubt;
  if (is_ahead(latest)) doubt += "; its time is ahead of this machine's clock";
  const Entry* ahead = nullptr;   // the last one that was passed over
  const Entry* higher = nullptr;  // the one with the highest revision, if that is not `latest`
  const Entry* other = nullptr;   // of a cluster with another name
  for (const Entry& entry : entries) {
    if (is_ahead(entry) && !is_ahead(latest)) ahead = &entry;
    if (name_of(entry) != name_of(latest)) other = &entry;
    if (is_ahead(entry) || !OfOneCluster(entry, latest)) continue;
    const std::int64_t known = (higher == nullptr ? latest : *higher).manifest.revision;
    if (entry.manifest.revision > known) higher = &entry;
  }
  if (ahead != nullptr) {
    doubt += "; backup " + Describe(*ahead) +
             " was skipped, because its time is ahead of this machine's clock";
  }
  if (higher != nullptr) {
    doubt += "; backup " + Describe(*higher) +
             " is older and has a higher revision: the cluster has been restored or recovered "
             "since, or a clock was wrong";
  }
  if (other != nullptr) {
    doubt += "; there are other clusters too, such as " + FolderAbove(other->location);
  }
  if (!latest.manifest.returns_to.empty()) {
    doubt +=
        "; it was taken just before the cluster was restored, and contains the data that the "
        "restore discarded. To get the restored state instead, run: backup restore " +
        latest.manifest.returns_to;
  }
  return doubt.empty() ? "" : "latest is " + Describe(latest) + doubt;
}

Entry Latest(std::vector<Entry> entries, Time now) {
  std::ranges::sort(entries, Older);
  std::vector<DatedState> states;
  states.reserve(entries.size());
  for (const Entry& entry : entries) {
    states.push_back({CreatedAt(entry), entry.manifest.revision,
                      FolderAbove(entry.location) + " " + FolderOf(entry.manifest) + " " +
                          entry.manifest.cluster_id});
  }
  Entry found = entries[NewestState(states, std::chrono::floor<std::chrono::milliseconds>(now))];
  found.doubt = DoubtAbout(found, entries, LatestTime(now));
  return found;
}

// A missing snapshot is left to the restore, which fails instead of taking an older backup.
Result<Entry> FindLatest(objectstore::ObjectStore& store, const std::string& folder,
                         std::optional<Time> now) {
  std::vector<Entry> good;
  std::vector<Entry> bad;
  for (const std::string& location : TRY(Collect(store, PrefixOf(folder))).Locations()) {
    Entry entry = ReadEntry(store, location);
    if (entry.problem_code == Code::kNotFound) continue;  // deleted since the listing
    (entry.problem.empty() ? good : bad).push_back(std::move(entry));
  }
  std::optional<Entry> latest;
  if (!good.empty()) latest = Latest(good, now.value_or(io::RealClock().WallNow()));
  for (const Entry& entry : bad) {
    if (latest && OlderPlace(entry.location, latest->location)) continue;
    if (entry.unreadable()) {
      return Annotate(ErrorOf(entry), "the newest backup is not known");
    }
    if (!latest) continue;
    latest->newer_is_damaged = true;
    if (latest->doubt.empty()) latest->doubt = "latest is " + Describe(*latest);
    latest->doubt += "; the newer backup " + entry.location + " is damaged: " + entry.problem;
  }
  if (!latest && bad.empty()) return NoBackupBelow(store, folder);
  if (!latest) return DamagedBackup(store, bad.back(), bad.back().problem);
  const std::optional<Entry> earlier = TRY(FindEarlierCluster(store, latest->manifest, good));
  if (!earlier) return *std::move(latest);
  return failure::Ambiguous(
      "latest is ambiguous, because two clusters have had this name: the newest backup is " +
      Describe(*latest) + ", but its cluster does not continue the data of " + Describe(*earlier) +
      "; specify " + FolderAbove(earlier->location) + "/latest or " +
      FolderAbove(latest->location) + "/latest");
}

}  // namespace

std::string FolderAbove(const std::string& location) {
  const std::size_t slash = location.rfind('/');
  return slash == std::string::npos ? "" : location.substr(0, slash);
}

ArchiveTime CreatedAt(const Entry& entry) {
  const auto time = ParseArchiveTime(entry.manifest.created);
  return time.ok() ? *time : ArchiveTime{};
}

std::optional<ArchiveTime> TimeInName(std::string_view location) {
  std::string text(AgeOf(location).first);
  if (text.size() != std::string_view("20261121T084300Z").size()) return std::nullopt;
  text.insert(13, ":").insert(11, ":").insert(6, "-").insert(4, "-");
  const auto time = ParseArchiveTime(text);
  return time.ok() ? std::optional(*time) : std::nullopt;
}

std::int64_t RevisionInName(std::string_view location) {
  return TimeInName(location) ? AgeOf(location).second : 0;
}

Error ErrorOf(const Entry& entry) {
  return {entry.problem_code, "backup " + entry.location + ": " + entry.problem,
          entry.problem_code == Code::kDataLoss ? backup_contract::kReasonBackupDamaged
                                                : entry.problem_reason};
}

Error DamagedBackup(const objectstore::ObjectStore& store, const Entry& entry,
                    const std::string& why) {
  return failure::Damaged((entry.plain ? "snapshot file " : "backup ") +
                          store.AddressOf(entry.location) + " is damaged: " + why +
                          "; use another backup");
}

Error NoBackupBelow(const objectstore::ObjectStore& store, const std::string& folder) {
  return failure::NotFound("no complete backup below " + store.AddressOf(folder) + "; " +
                           AdviseUndelete(store, folder)
                               .value_or("\"backup list\" shows the folders that contain backups"));
}

void BackupCollector::Add(const objectstore::ObjectInfo& object) {
  const std::string_view name = NameIn(object.key);
  if (name.size() == object.key.size()) return;  // in no folder
  if (auto marker = ParseDamageKey(object.key)) markers_.push_back(*std::move(marker));
  if (name == kManifestName) found_[FolderAbove(object.key)].manifest = true;
  if (name == kSnapshotName) found_[FolderAbove(object.key)].snapshot = true;
}

std::vector<std::string> BackupCollector::Locations() const {
  std::vector<std::string> locations;
  for (const auto& [location, objects] : found_) {
    if (objects.manifest) locations.push_back(location);
  }
  std::ranges::sort(locations, OlderPlace);
  return locations;
}

std::vector<Entry> BackupCollector::Finish(objectstore::ObjectStore& store,
                                           const std::vector<Entry>& known) const {
  std::vector<Entry> entries;
  for (const std::string& location : Locations()) {
    const auto cached = std::ranges::find(known, location, &Entry::location);
    const bool reusable = cached != known.end() && cached->problem.empty();
    Entry entry = reusable ? *cached : ReadEntry(store, location);
    if (entry.problem_code == Code::kNotFound) continue;  // deleted since the listing
    if (entry.problem.empty() && entry.manifest.stored_bytes != 0 &&
        !found_.at(location).snapshot) {
      entry.problem = std::string(kSnapshotName) + " is missing";
    }
    entries.push_back(std::move(entry));
  }
  return entries;
}

Result<std::vector<Entry>> ListOwn(objectstore::ObjectStore& store, const std::string& folder,
                                   const std::vector<Entry>& known) {
  return TRY(Collect(store, OwnPrefix(folder))).Finish(store, known);
}

Result<std::vector<Entry>> List(objectstore::ObjectStore& store, const std::string& folder) {
  const BackupCollector collector = TRY(Collect(store, PrefixOf(folder)));
  std::vector<Entry> entries = collector.Finish(store);
  MarkDamaged(FindDamaged(store, collector.markers()), entries);
  return entries;
}

void MarkDamaged(const std::set<std::string>& damaged, std::vector<Entry>& entries) {
  for (Entry& entry : entries) {
    if (!entry.problem.empty() || !damaged.contains(entry.location)) continue;
    entry.problem = "a verification or restore found it damaged";
    entry.problem_reason = backup_contract::kReasonBackupDamaged;
  }
}

Result<Entry> Find(objectstore::ObjectStore& store, const std::string& location,
                   std::optional<Time> now) {
  if (const auto folder = FolderContaining(location, "latest")) {
    return FindLatest(store, *folder, now);
  }
  const auto head = store.Head(ManifestKey(location));
  if (!head.ok()) {
    // In a directory store a file cannot have anything below it.
    const Code code = head.error().code;
    if (code != Code::kNotFound && code != Code::kFailedPrecondition) return head.error();
    return FindPlain(store, location);
  }
  Entry entry = ReadEntry(store, location);
  if (entry.problem.empty()) return entry;
  if (entry.problem_code == Code::kNotFound) return failure::NotFound(entry.problem);
  return Error{entry.problem_code, entry.problem, ErrorOf(entry).reason};
}

Status Unlock(objectstore::ObjectStore& store, const codec::Keys& keys, Entry& entry) {
  if (!entry.manifest.encrypted()) {
    if (!keys.sealed_only()) return {};
    return codec::NotEncrypted((entry.plain ? "snapshot file " : "backup ") +
                               store.AddressOf(entry.location));
  }
  const auto about = [&](Error error) {
    return Annotate(std::move(error), "encrypted backup " + store.AddressOf(entry.location));
  };
  auto key = keys.Find(entry.manifest.key, entry.manifest.key_id);
  if (!key.ok()) return about(key.error());
  const std::string text =
      TRY(objectstore::Get(store, ManifestKey(entry.location), kManifestBytesMax));
  auto manifest = OpenManifest(text, *key);
  if (!manifest.ok()) return about(manifest.error());
  entry.manifest = std::move(manifest).value();
  entry.key = std::move(key).value();
  entry.sealed_only = keys.sealed_only();
  return {};
}

Result<std::optional<Entry>> Newest(objectstore::ObjectStore& store, const std::string& folder,
                                    const std::string& cluster_id, std::optional<Time> now) {
  auto locations = TRY(Collect(store, OwnPrefix(folder))).Locations();
  const std::string latest_time = WithoutMarks(LatestTime(now));
  const auto ahead = std::ranges::stable_partition(
      locations, [&](const std::string& location) { return AgeOf(location).first <= latest_time; });
  std::optional<Entry> newest;
  const auto look_at = [&](const std::string& location) {
    if (newest && AgeOf(location).second <= newest->manifest.revision) return;
    Entry entry = ReadEntry(store, location);
    if (entry.problem.empty() && entry.manifest.cluster_id == cluster_id) newest = std::move(entry);
  };
  for (auto at = ahead.begin(); at != locations.begin() && !newest;) look_at(*--at);
  // A clock was ahead, and only the revision tells whether this one is newer.
  const bool known = newest.has_value();
  for (auto at = locations.end(); at != ahead.begin() && (known || !newest);) look_at(*--at);
  return newest;
}

bool IsMisplaced(const std::string& location, const Manifest& manifest) {
  const auto [time, revision] = AgeOf(location);
  if (time.size() != std::string_view("20261121T084300Z").size() || time[8] != 'T') return false;
  return time != WithoutMarks(manifest.created) || revision != manifest.revision;
}

Status PutManifest(objectstore::ObjectStore& store, const std::string& key,
                   const std::string& text) {
  TRY(PutOnce(store, key, text));
  const auto stored = objectstore::Get(store, key, kManifestBytesMax);
  if (!stored.ok() && stored.error().code == Code::kPermissionDenied) return {};
  if (!stored.ok()) return Annotate(stored.error(), "read back what was stored");
  if (*stored == text) return {};
  return Error{Code::kDataLoss, store.AddressOf(key) + " differs from the data that was uploaded"};
}

Status Delete(objectstore::ObjectStore& store, const std::string& location) {
  TRY(objectstore::CheckKey(location));
  const std::string manifest = ManifestKey(location);
  const std::string snapshot = location + "/" + std::string(kSnapshotName);
  const auto objects = TRY(store.List(location + "/"));
  const auto plain_bytes = objects.empty() ? SizeOfPlain(store, location) : std::uint64_t{0};
  if (plain_bytes.ok() && *plain_bytes != 0) {
    return Error{Code::kFailedPrecondition,
                 store.AddressOf(location) +
                     " is a single file and not a backup with a manifest: "
                     "nothing was deleted",
                 backup_contract::kReasonInvalidArguments};
  }
  for (const auto& object : objects) {
    if (object.key != manifest && object.key != snapshot) {
      return Error{Code::kFailedPrecondition,
                   store.AddressOf(object.key) + " is not part of a backup: nothing was deleted",
                   backup_contract::kReasonInvalidArguments};
    }
  }
  TRY(store.Delete(manifest));
  TRY(store.Delete(snapshot));
  ClearDamage(store, FolderAbove(location), location);
  ClearKeepMarker(store, location);
  return {};
}

std::vector<std::string> Expired(const std::vector<Entry>& entries, const Retention& rules,
                                 std::chrono::system_clock::time_point now) {
  retention::Policy policy{.ordering = retention::Ordering::kByTimeAndRevision,
                           .keep_last = rules.keep_last};
  // --max-age also keeps a backup of exactly that age.
  if (rules.max_age) policy.max_age = *rules.max_age + std::chrono::seconds(1);
  std::map<std::pair<std::string, std::string>, std::vector<retention::Backup>> clusters;
  for (const Entry& entry : entries) {
    if (entry.problem.empty()) clusters[ClusterOf(entry)].push_back(ToRetentionBackup(entry));
  }
  std::vector<std::string> expired;
  for (auto& [cluster, backups] : clusters) {
    std::ranges::move(retention::Expired(policy, std::move(backups),
                                         std::chrono::floor<std::chrono::seconds>(now)),
                      std::back_inserter(expired));
  }
  return expired;
}

}  // namespace quorate::backup::snapshot
