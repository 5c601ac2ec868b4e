#include "backup/archive/lineage.h"

#include <algorithm>
#include <utility>

#include "backup/archive/copy_order.h"
#include "backup/legacy/lineage.h"

namespace quorate::backup::archive {
namespace {

using backup_contract::FolderOrigin;
using backup_contract::FolderPosition;
using backup_contract::Order;

bool IsIdleCopy(const RankedCopy& one, const RankedCopies& tips) {
  return one.origin.kind == backup_contract::kOriginRestore && !one.origin.ancestors.empty() &&
         Compare(one.origin.ancestors.front().position, one.copy.position) == Order::kSame &&
         std::ranges::none_of(tips,
                              [&](auto* tip) { return tip == &one || tip->DescendsFrom(one); });
}

std::string FindOriginalTip(const RankedCopies& tips) {
  for (const RankedCopy* tip : tips) {
    if (std::ranges::any_of(tips, [&](auto* other) { return other->DescendsFrom(*tip); }) &&
        std::ranges::none_of(tips, [&](auto* other) { return tip->DescendsFrom(*other); }))
      return tip->head.folder;
  }
  return {};
}

// Whether only volumes lead from the folder to the tip. A restored cluster records its source but
// not the source's ancestors, and would take their writes for those of another copy.
bool HasResumedFrom(const RankedCopies& all, const RankedCopy& tip, const std::string& folder) {
  const RankedCopy* heir = &tip;
  for (const FolderPosition& entry : tip.origin.ancestors) {
    if (heir->origin.kind != backup_contract::kOriginVolumes) return false;
    if (entry.folder == folder) return true;
    const auto next =
        std::ranges::find(all, entry.folder, [](auto* copy) { return copy->head.folder; });
    if (next == all.end()) return false;
    heir = *next;
  }
  return false;
}

std::vector<backup_contract::Copy> FindPartedAncestors(const RankedCopies& all,
                                                       const RankedCopies& tips) {
  std::vector<backup_contract::Copy> found;
  for (const RankedCopy* tip : tips) {
    for (const FolderPosition& entry : tip->origin.ancestors) {
      const auto is_in_folder = [&](auto* other) { return other->head.folder == entry.folder; };
      const auto overlooks_it = [&](const RankedCopy* other) {
        return other != tip && SeemsToHaveDiscarded(*other, entry) &&
               Compare(other->origin, other->copy.position, tip->copy) == Order::kContains &&
               !Covers(other->origin.given_up, tip->copy);
      };
      if (!entry.folder.empty() && std::ranges::none_of(tips, is_in_folder) &&
          std::ranges::any_of(all, overlooks_it))
        found.push_back({entry.folder, entry.position, /*has_origin=*/true});
    }
    for (const RankedCopy* other : all) {
      const Order order = Compare(other->origin, other->copy.position, tip->copy);
      if (other == tip || (order != Order::kSame && order != Order::kContains)) continue;
      const std::optional<backup_contract::Copy> unseen = FindUnseenAncestor(*other, *tip);
      if (unseen && HasResumedFrom(all, *tip, unseen->folder) &&
          std::ranges::count(found, unseen->folder, &backup_contract::Copy::folder) == 0)
        found.push_back(*unseen);
    }
  }
  return found;
}

}  // namespace

backup_contract::Copy CopyOf(const StoreContents& contents, const TimelineRecords& records,
                             const Trace& head) {
  const FolderOrigin* const origin = contents.OriginOf(head.folder);
  if (origin == nullptr) return {head.folder, PositionOf(records, head)};
  backup_contract::Copy copy = MakeCopy(*origin, PositionOf(records, head));
  copy.shares_timeline |= HasRunOnBesideAClone(contents, copy);
  return copy;
}

Lineage FindLineage(const StoreContents& contents, const std::vector<Trace>& heads,
                    snapshot::ArchiveTime now) {
  if (const auto own = std::ranges::find(heads, contents.current, &Trace::folder);
      own != heads.end() && !contents.current.empty())
    return {{*own}};
  std::vector<Trace> recorded;
  Lineage lineage;
  for (const Trace& head : heads)
    (contents.OriginOf(head.folder) != nullptr ? recorded : lineage.tips).push_back(head);
  if (lineage.tips.size() > 1) lineage = InferLineage(contents, lineage.tips, now);
  if (contents.origins.empty()) return lineage;

  const TimelineRecords records = CompleteRecords(contents);
  std::vector<RankedCopy> copies;
  for (const Trace& head : std::exchange(lineage.tips, {}))
    copies.push_back({head, CopyOf(contents, records, head), {}});
  for (const Trace& head : recorded)
    copies.push_back({head, CopyOf(contents, records, head), *contents.OriginOf(head.folder)});

  RankedCopies all;
  for (const RankedCopy& one : copies) all.push_back(&one);
  Tips found = FindTips(contents, all);
  lineage.is_given_up = found.is_given_up && !all.empty();
  RankedCopies& tips = found.copies;
  if (!recorded.empty()) SortByLoss(tips);
  for (const RankedCopy* tip : tips) lineage.tips.push_back(tip->head);
  for (const RankedCopy& one : copies) {
    if (IsIdleCopy(one, tips)) lineage.idle_copies.insert(one.head.folder);
  }
  lineage.parted_ancestors = FindPartedAncestors(all, tips);
  if (!recorded.empty()) lineage.original = FindOriginalTip(tips);
  return lineage;
}

std::vector<Ancestor> FindAncestors(const StoreContents& contents, const std::string& folder,
                                    snapshot::ArchiveTime now) {
  const FolderOrigin* const origin = contents.OriginOf(folder);
  if (origin == nullptr) return InferAncestors(contents, folder, now);
  std::vector<Ancestor> found;
  const auto add = [&](const Ancestor& ancestor) {
    if (ancestor.folder != folder &&
        std::ranges::count(found, ancestor.folder, &Ancestor::folder) == 0)
      found.push_back(ancestor);
  };
  for (const FolderPosition& entry : origin->ancestors) {
    const auto taken = snapshot::ParseArchiveTime(entry.time);
    const snapshot::ArchiveTime until = taken.ok() ? *taken : snapshot::ArchiveTime::max();
    if (!entry.folder.empty()) add({entry.folder, until});
    if (!entry.folder.empty() && !contents.PredatesOrigins(entry.folder)) continue;
    for (const Ancestor& one :
         InferAncestors(contents, entry.folder.empty() ? folder : entry.folder, now))
      add({one.folder, std::min(one.until, until)});
  }
  return found;
}

std::vector<std::string> FolderAndAncestors(const StoreContents& contents,
                                            const std::string& folder, snapshot::ArchiveTime now) {
  std::vector<std::string> folders = {folder};
  for (const Ancestor& ancestor : FindAncestors(contents, folder, now))
    folders.push_back(ancestor.folder);
  return folders;
}

}  // namespace quorate::backup::archive
