#include "backup/archive/undelete.h"

#include <algorithm>
#include <ranges>
#include <string_view>
#include <utility>

#include "backup/archive/archive_catalog.h"
#include "backup/snapshot/catalog.h"
#include "backup/snapshot/damage.h"
#include "backup/snapshot/object_names.h"

namespace quorate::backup::archive {
namespace {

constexpr std::array<std::string_view, 6> kRecordFolders = {"closings", "handovers", "manifests",
                                                            "origins",  "restores",  "timelines"};

// Without its keep marker, retention would delete a backup that the user has retained.
bool IsRecordName(std::string_view folder_name, std::string_view name) {
  if (folder_name == "kept") return snapshot::TimeInName(name).has_value();
  return name.ends_with(".json") && std::ranges::count(kRecordFolders, folder_name) != 0;
}

}  // namespace

// A damage marker is deleted when its object is repaired, and would disqualify a good backup. If
// the damage is still there, the next restore finds it again.
std::optional<UndeletePlanner::Candidate> UndeletePlanner::Classify(
    objectstore::VersionedObject object) {
  if (!objectstore::CheckKey(object.key).ok() || snapshot::ParseDamageKey(object.key))
    return std::nullopt;
  const std::string name(snapshot::NameIn(object.key));
  const std::string parent = snapshot::FolderAbove(object.key);
  std::string folder = snapshot::FolderAbove(parent);
  Kind kind = Kind::kRecord;
  if (name == snapshot::kSnapshotName || name == snapshot::kManifestName) {
    kind = name == snapshot::kSnapshotName ? Kind::kSnapshot : Kind::kManifest;
  } else if (const auto line = ParseLineFolder(parent)) {
    folder = line->folder;
    if (ParseSegmentName(name) || name.starts_with("current")) kind = Kind::kArchive;
  } else if (!IsRecordName(snapshot::NameIn(parent), name)) {
    return std::nullopt;
  }
  return Candidate{kind, std::move(folder), std::move(object)};
}

void UndeletePlanner::Add(objectstore::VersionedObject object) {
  const std::string parent = snapshot::FolderAbove(object.key);
  if (object.written && object.key.starts_with(KeyOfLabel(parent, ""))) {
    if (const auto line = ParseLineFolder(parent))
      labels_[{line->folder, line->cluster}].push_back(
          {line->line, *object.written, object.deleted});
  }
  if (!object.deleted) return;
  if (auto candidate = Classify(std::move(object))) candidates_.push_back(*std::move(candidate));
}

bool UndeletePlanner::IsRecent(const Candidate& candidate) const {
  return candidate.object.deleted >= since_;
}

// An archiver that finds no lines starts with number 1 again. An old line with that number would
// mix with the new one, and a higher one would take its place as the newest.
bool UndeletePlanner::IsOfReplacedLine(const Candidate& candidate) const {
  const auto line = ParseLineFolder(snapshot::FolderAbove(candidate.object.key));
  const auto labels = line ? labels_.find({line->folder, line->cluster}) : labels_.end();
  if (labels == labels_.end()) return false;
  return std::ranges::any_of(labels->second, [&](const Label& start) {
    const auto is_replaced = [&](const Label& old) {
      return old.line >= start.line && old.written < start.written && old.deleted &&
             *old.deleted <= start.written;
    };
    return candidate.object.written < start.written && line->line >= start.line &&
           std::ranges::any_of(labels->second, is_replaced);
  });
}

UndeletePlanner::Selection UndeletePlanner::Select() const {
  Selection selection;
  for (const Candidate& candidate : candidates_) {
    if (!IsRecent(candidate)) continue;
    std::string folder = candidate.folder;
    while (selection.folders.insert(folder).second) folder = snapshot::FolderAbove(folder);
    if (candidate.kind == Kind::kSnapshot || candidate.kind == Kind::kManifest)
      selection.backups.insert(snapshot::FolderAbove(candidate.object.key));
    const auto written = candidate.object.written;
    if (written && ParseSegmentName(snapshot::NameIn(candidate.object.key))) {
      auto& from = selection.archived_from.try_emplace(candidate.folder, *written).first->second;
      from = std::min(from, *written);
    }
  }
  return selection;
}

bool UndeletePlanner::IsNeededBy(const Selection& selection, const Candidate& candidate) {
  if (candidate.kind == Kind::kRecord) return selection.folders.contains(candidate.folder);
  if (candidate.kind != Kind::kArchive)
    return selection.backups.contains(snapshot::FolderAbove(candidate.object.key));
  const auto from = selection.archived_from.find(candidate.folder);
  return from != selection.archived_from.end() && candidate.object.written >= from->second;
}

void UndeletePlanner::Count(const Candidate& candidate, UndeleteCount& count) {
  ++count.objects;
  if (candidate.kind == Kind::kManifest) ++count.backups;
  if (ParseSegmentName(snapshot::NameIn(candidate.object.key))) ++count.segments;
  const objectstore::Instant deleted = candidate.object.deleted.value_or(count.last);
  count.first = std::min(count.first, deleted);
  count.last = std::max(count.last, deleted);
}

UndeletePlan UndeletePlanner::Finish() {
  const Selection selection = Select();
  UndeletePlan plan;
  // The newest objects come first. If the undeletion is interrupted, the store then has a gap that
  // a restore reports, instead of an older state that seems to be the newest.
  for (Candidate& candidate : std::views::reverse(candidates_)) {
    if (!IsRecent(candidate) && !IsNeededBy(selection, candidate)) {
      if (candidate.object.written) Count(candidate, plan.earlier);
    } else if (!candidate.object.written) {
      Count(candidate, plan.expired);
    } else if (IsOfReplacedLine(candidate)) {
      Count(candidate, plan.replaced);
    } else {
      Count(candidate, plan.folders[candidate.folder]);
      plan.steps.at(static_cast<std::size_t>(candidate.kind))
          .push_back(std::move(candidate.object));
    }
  }
  candidates_.clear();
  return plan;
}

}  // namespace quorate::backup::archive
