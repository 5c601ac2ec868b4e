// Copy order: which of the copies in a store remain after the user's decisions, and after those
// that another copy contains. No clock takes part.
//
// Ownership: the results point into the given copies.
// Thread: pure functions.
#pragma once

#include <optional>
#include <vector>

#include "backup/archive/traces.h"

namespace quorate::backup::archive {

struct RankedCopy {
  Trace head;
  backup_contract::Copy copy;
  backup_contract::FolderOrigin origin;  // unknown for a folder of a release before 0.7

  bool DescendsFrom(const RankedCopy& other) const {
    return IsNamedIn(origin.ancestors, other.head.folder);
  }
};
using RankedCopies = std::vector<const RankedCopy*>;

// Whether `one` has discarded a timeline, and with it seems to have discarded `later`, although
// that folder ran on after `one` had taken its data.
bool SeemsToHaveDiscarded(const RankedCopy& one, const backup_contract::FolderPosition& later);

// An ancestor of `other` with writes that `one` lacks, although it has their revisions: two folders
// have written on one timeline, and each of the two copies descends from another.
std::optional<backup_contract::Copy> FindUnseenAncestor(const RankedCopy& one,
                                                        const RankedCopy& other);

// Whether the copy has written on after another folder resumed on its volumes.
bool HasRunOnBesideAClone(const StoreContents& contents, const backup_contract::Copy& copy);

struct Tips {
  RankedCopies copies;
  bool is_given_up = false;  // all of them are, because no other copy is left
};

// Leaves out the copies that another one contains, and those that the user has declined: given up,
// or replaced by a restore or a recovery. If there is a copy, there is a tip.
Tips FindTips(const StoreContents& contents, const RankedCopies& copies);
// The tip that lacks the fewest writes of the others comes first. Those with writes that another
// has discarded come last.
void SortByLoss(RankedCopies& tips);

}  // namespace quorate::backup::archive
