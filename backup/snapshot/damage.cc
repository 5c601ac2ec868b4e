#include "backup/snapshot/damage.h"

#include <algorithm>
#include <map>

#include "backup/snapshot/catalog.h"
#include "backup/snapshot/object_names.h"
#include "backup/snapshot/write_once.h"
#include "foundation/base/bytes.h"
#include "foundation/base/digest.h"

namespace quorate::backup::snapshot {
namespace {

constexpr std::string_view kDamageFolder = "/damage/";
constexpr std::string_view kIntact = "intact";
constexpr std::size_t kFingerprintDigits = 16;

std::string MarkerPrefix(const std::string& folder, const std::string& subject) {
  const std::string prefix = PrefixOf(folder);
  return prefix + std::string(kDamageFolder.substr(1)) +
         PrefixOf(subject.substr(std::min(prefix.size(), subject.size())));
}

Result<std::vector<DamageMarker>> MarkersBelow(objectstore::ObjectStore& store,
                                               const std::string& prefix) {
  std::vector<DamageMarker> markers;
  for (const objectstore::ObjectInfo& object : TRY(store.List(prefix))) {
    if (auto marker = ParseDamageKey(object.key)) markers.push_back(*std::move(marker));
  }
  std::ranges::sort(markers, {}, &DamageMarker::number);
  return markers;
}

// A snapshot is too large to be read for a listing, so only its size counts.
Result<std::string> Fingerprint(objectstore::ObjectStore& store, const std::string& folder,
                                const std::string& subject) {
  Sha256 hash;
  std::string key = subject;
  if (FolderAbove(subject) == folder) {
    const auto snapshot = TRY(store.Head(subject + "/" + std::string(kSnapshotName)));
    hash.Update(std::to_string(snapshot.size));
    key += "/" + std::string(kManifestName);
  }
  TRY(store.Read(key, 0, [&](std::string_view bytes) -> Status {
    hash.Update(bytes);
    return {};
  }));
  return ToHex(hash.Finish()).substr(0, kFingerprintDigits);
}

void AppendMarker(objectstore::ObjectStore& store, const std::string& prefix,
                  const std::vector<DamageMarker>& markers, std::string_view fingerprint) {
  if (!markers.empty() && markers.back().fingerprint == fingerprint) return;
  const auto last = static_cast<std::uint64_t>(markers.empty() ? 0 : markers.back().number);
  const std::string key = prefix + std::to_string(last + 1) + "-" + std::string(fingerprint);
  static_cast<void>(PutOnce(store, key, "\n").ok());
}

}  // namespace

std::optional<DamageMarker> ParseDamageKey(const std::string& key) {
  const std::string_view name = NameIn(key);
  const std::size_t dash = name.find('-');
  if (dash == std::string_view::npos) return std::nullopt;
  const std::string_view fingerprint = name.substr(dash + 1);
  if (fingerprint != kIntact &&
      (fingerprint.size() != kFingerprintDigits || !ParseHex(fingerprint)))
    return std::nullopt;
  const auto number = ReadNumbers(name.substr(0, dash), 1);
  const std::string path = "/" + FolderAbove(key);
  const std::size_t at = path.rfind(kDamageFolder);
  if (!number || at == std::string::npos) return std::nullopt;
  const std::string folder = at == 0 ? "" : path.substr(1, at - 1);
  return DamageMarker{key, folder, PrefixOf(folder) + path.substr(at + kDamageFolder.size()),
                      number->front(), std::string(fingerprint)};
}

Result<std::vector<DamageMarker>> ListDamageMarkers(objectstore::ObjectStore& store,
                                                    const std::string& folder) {
  return MarkersBelow(store, MarkerPrefix(folder, ""));
}

std::set<std::string> FindDamaged(objectstore::ObjectStore& store,
                                  const std::vector<DamageMarker>& markers) {
  std::map<std::string, const DamageMarker*> newest;
  for (const DamageMarker& marker : markers) {
    const DamageMarker*& known = newest[marker.subject];
    if (known == nullptr || known->number < marker.number) known = &marker;
  }
  std::set<std::string> damaged;
  for (const auto& [subject, marker] : newest) {
    if (marker->fingerprint == kIntact) continue;
    const auto now = Fingerprint(store, marker->folder, subject);
    if (now.ok() ? *now == marker->fingerprint : now.error().code != Code::kNotFound)
      damaged.insert(subject);
  }
  return damaged;
}

void RecordDamage(objectstore::ObjectStore& store, const std::string& folder,
                  const std::string& subject) {
  const std::string prefix = MarkerPrefix(folder, subject);
  const auto markers = MarkersBelow(store, prefix);
  const auto fingerprint = Fingerprint(store, folder, subject);
  if (markers.ok() && fingerprint.ok()) AppendMarker(store, prefix, *markers, *fingerprint);
}

void ClearDamage(objectstore::ObjectStore& store, const std::string& folder,
                 const std::string& subject) {
  const std::string prefix = MarkerPrefix(folder, subject);
  const auto markers = MarkersBelow(store, prefix);
  if (!markers.ok()) return;
  for (const DamageMarker& marker : *markers) {
    if (!store.Delete(marker.key).ok()) return AppendMarker(store, prefix, *markers, kIntact);
  }
}

}  // namespace quorate::backup::snapshot
