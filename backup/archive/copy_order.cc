#include "backup/archive/copy_order.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

namespace quorate::backup::archive {
namespace {

using backup_contract::FolderPosition;
using backup_contract::Order;
using backup_contract::Position;

Position WithoutReplaced(const Position& position) {
  return {position.spans, position.revision_max};
}

bool HasEveryRevision(const RankedCopy& one, const RankedCopy& other) {
  return Contains(WithoutReplaced(one.copy.position), WithoutReplaced(other.copy.position));
}

Order CompareCopies(const RankedCopy& one, const RankedCopy& other) {
  // A cluster that has given this very state up has overruled the restores that led to it.
  const bool is_overruled = Covers(other.origin.given_up, one.copy) &&
                            !Covers(one.origin.given_up, other.copy) &&
                            HasEveryRevision(other, one) && !HasEveryRevision(one, other);
  return is_overruled ? Order::kContained : Compare(one.origin, one.copy.position, other.copy);
}

// Whether the position is later on the timeline of `taken`.
bool HasRunOn(const Position& position, const Position& taken) {
  return position.known() && taken.known() &&
         position.spans.front().timeline == taken.spans.front().timeline &&
         position.revision() > taken.revision_max;
}

// Only the newest spans count, because an entry may lack the distant ones.
bool HasSameTip(const Position& one, const Position& other) {
  if (!one.known() || !other.known()) return one.spans == other.spans;
  return one.spans.front().timeline == other.spans.front().timeline &&
         one.spans.front().last == other.spans.front().last;
}

// What remains of `taken` in a copy that went back to an earlier revision of the same timeline.
Position KeptPart(const Position& taken, const Position& copy) {
  Position kept = WithoutReplaced(taken);
  if (!kept.known()) return kept;
  backup_contract::Span& tip = kept.spans.front();
  const auto same = std::ranges::find(copy.spans, tip.timeline, &backup_contract::Span::timeline);
  if (same != copy.spans.end() && same->last < tip.last) kept.revision_max = tip.last = same->last;
  return kept;
}

// Whether `one` has each write of `other`, or has decided against it.
bool AccountsFor(const RankedCopy& one, const RankedCopy& other) {
  if (&one == &other || (!one.origin.known() && !other.origin.known())) return false;
  const Order order = CompareCopies(one, other);
  return (order == Order::kSame || order == Order::kContains) && !FindUnseenAncestor(one, other);
}

bool HasEveryWrite(const RankedCopy& one, const RankedCopy& other) {
  return &one == &other || (AccountsFor(one, other) && HasEveryRevision(one, other));
}

bool HasDiscardedWrites(const RankedCopy& one, const RankedCopy& other) {
  return AccountsFor(one, other) && !HasEveryRevision(one, other);
}

bool HasDecidedAgainst(const RankedCopy& one, const RankedCopy& other) {
  if (!Covers(one.origin.given_up, other.copy))
    return HasDiscardedWrites(one, other) && !HasDiscardedWrites(other, one);
  // A restore from another folder also gives up the copies that have the same writes.
  RankedCopy undecided = one;
  undecided.origin.given_up.clear();
  return !HasEveryWrite(undecided, other);
}

// Also if it has given the other copy up, and has restored that after all.
bool HasDecidedOn(const RankedCopy& one, const RankedCopy& other) {
  return Covers(one.origin.given_up, other.copy) || HasDecidedAgainst(one, other);
}

// Whether `one` is declined, or another cluster has done without its writes in another copy. That
// decision stands unless a cluster with those writes has declined the deciding one, and the copy
// that was declined had not done the same.
bool IsOverruled(const RankedCopies& copies, const RankedCopies& declined, const RankedCopy& one) {
  if (std::ranges::count(declined, &one) > 0) return true;
  RankedCopies holders;  // of its writes
  RankedCopies others;
  for (const RankedCopy* copy : copies)
    (HasEveryWrite(*copy, one) ? holders : others).push_back(copy);
  const auto is_reversed = [&](const RankedCopy& decider) {
    return std::ranges::any_of(holders, [&](auto* by) { return HasDecidedAgainst(*by, decider); });
  };
  return std::ranges::any_of(declined, [&](const RankedCopy* other) {
    // The records may show only step by step that it has the writes.
    const auto passes_writes_on = [&](auto* via) { return HasEveryWrite(*other, *via); };
    const auto does_without = [&](const RankedCopy* decider) {
      return HasDecidedAgainst(*decider, *other) &&
             (HasDiscardedWrites(*other, *decider) || !is_reversed(*decider));
    };
    return std::ranges::any_of(holders, passes_writes_on) && !HasDecidedOn(one, *other) &&
           std::ranges::any_of(others, does_without);
  });
}

bool IsGivenUpByFolderWithoutData(const StoreContents& contents, const RankedCopies& copies,
                                  const RankedCopy& one) {
  return std::ranges::any_of(contents.origins, [&](const auto& stored) {
    const auto is_in_it = [&](const RankedCopy* copy) { return copy->head.folder == stored.first; };
    return !contents.foreign.contains(stored.first) && Covers(stored.second.given_up, one.copy) &&
           std::ranges::none_of(copies, is_in_it);
  });
}

// A restore or a recovery discards only what its own cluster has had, also on a shared timeline.
bool HasWritesDiscardedBy(const RankedCopy& one, const RankedCopy& other) {
  const Position& theirs = other.copy.position;
  return std::ranges::any_of(one.origin.ancestors, [&](const FolderPosition& taken) {
    const bool had_them = taken.folder == other.head.folder ||
                          Covers(other.origin.ancestors, {taken.folder, taken.position});
    return had_them &&
           Contains(WithoutReplaced(one.copy.position), WithoutReplaced(taken.position)) &&
           CountMissing(theirs, taken.position) <
               CountMissing(WithoutReplaced(theirs), taken.position);
  });
}

// Of two folders with the same writes, the one that has gone on by a restore or a recovery stays,
// or else the descendant, because its accounts and manifests may be newer.
bool MakesRedundant(const RankedCopy& one, const RankedCopy& other) {
  if (!AccountsFor(one, other)) return false;
  const Order reverse = CompareCopies(other, one);
  if (reverse == Order::kContains) return false;
  if (CompareCopies(one, other) == Order::kContains) return true;
  if (reverse == Order::kDiverged)
    return !one.copy.shares_timeline || one.DescendsFrom(other) || other.DescendsFrom(one);
  const auto rank = [](const RankedCopy& copy) {
    const std::size_t decisions = copy.copy.position.replaced.size() + copy.origin.given_up.size();
    return std::tuple(decisions, copy.origin.ancestors.size(), &copy);
  };
  return rank(one) > rank(other);
}

// Every other copy is contained in one of the result. Of several with one state, only one is in it.
RankedCopies RemoveRedundant(const RankedCopies& copies) {
  // Containment is transitive, although the records may show it only step by step.
  const std::size_t count = copies.size();
  std::vector<std::vector<bool>> contains(count);
  for (std::size_t one = 0; one < count; ++one) {
    for (const RankedCopy* other : copies)
      contains[one].push_back(MakesRedundant(*copies[one], *other));
  }
  for (std::size_t via = 0; via < count; ++via) {
    for (std::vector<bool>& row : contains) {
      for (std::size_t other = 0; row[via] && other < count; ++other)
        row[other] = row[other] || contains[via][other];
    }
  }
  // Copies with the same writes can form a cycle. Restores raise the revision.
  const auto rank = [&](std::size_t i) {
    return std::pair(copies[i]->copy.position.revision(), i);
  };
  RankedCopies tips;
  for (std::size_t one = 0; one < count; ++one) {
    bool is_tip = true;
    for (std::size_t other = 0; other < count; ++other)
      is_tip &= !contains[other][one] || (contains[one][other] && rank(one) >= rank(other));
    if (is_tip) tips.push_back(copies[one]);
  }
  return tips;
}

}  // namespace

bool SeemsToHaveDiscarded(const RankedCopy& one, const FolderPosition& later) {
  const Position& own = one.copy.position;
  return Contains(own, later.position) && !Contains(WithoutReplaced(own), later.position) &&
         !Covers(one.origin.ancestors, {later.folder, later.position}) &&
         IsNamedIn(one.origin.ancestors, later.folder);
}

std::optional<backup_contract::Copy> FindUnseenAncestor(const RankedCopy& one,
                                                        const RankedCopy& other) {
  if (Covers(one.origin.ancestors, other.copy) || Covers(one.origin.given_up, other.copy))
    return std::nullopt;
  const std::vector<FolderPosition>& ancestors = other.origin.ancestors;
  for (const FolderPosition& entry : ancestors) {
    backup_contract::Copy inherited{entry.folder, KeptPart(entry.position, other.copy.position),
                                    /*has_origin=*/true};
    if (entry.folder.empty() || !Contains(WithoutReplaced(other.copy.position), inherited.position))
      continue;
    // A folder without writes of its own only passes on those of an earlier one.
    if (std::any_of(&entry + 1, ancestors.data() + ancestors.size(), [&](const auto& earlier) {
          return HasSameTip(earlier.position, entry.position);
        }))
      continue;
    inherited.shares_timeline = std::ranges::any_of(ancestors, [&](const FolderPosition& earlier) {
      return earlier.folder != entry.folder && HasRunOn(entry.position, earlier.position);
    });
    // An entry may lack distant ancestors, so only what the folders add to the positions counts.
    if (Compare(one.copy.position, inherited.position) != Order::kDiverged &&
        Compare(one.origin, one.copy.position, inherited) == Order::kDiverged)
      return inherited;
  }
  return std::nullopt;
}

bool HasRunOnBesideAClone(const StoreContents& contents, const backup_contract::Copy& copy) {
  return std::ranges::any_of(contents.origins, [&](const auto& stored) {
    const backup_contract::FolderOrigin& clone = stored.second;
    return clone.kind == backup_contract::kOriginVolumes && !clone.ancestors.empty() &&
           clone.ancestors.front().folder == copy.folder &&
           HasRunOn(copy.position, clone.ancestors.front().position);
  });
}

Tips FindTips(const StoreContents& contents, const RankedCopies& copies) {
  RankedCopies wanted;
  RankedCopies declined;
  bool has_unseen_decider = false;
  for (const RankedCopy* one : copies) {
    const auto has_declined_it = [&](auto* other) { return HasDecidedAgainst(*other, *one); };
    const bool is_given_up = IsGivenUpByFolderWithoutData(contents, copies, *one);
    has_unseen_decider |= is_given_up;
    (is_given_up || std::ranges::any_of(copies, has_declined_it) ? declined : wanted)
        .push_back(one);
  }
  RankedCopies deciders = copies;
  std::erase_if(deciders, [&](const RankedCopy* one) {
    return std::ranges::none_of(declined, [&](auto* other) { return HasDecidedOn(*one, *other); });
  });
  RankedCopies chosen = deciders;
  std::erase_if(chosen, [&](auto* one) { return IsOverruled(copies, declined, *one); });
  // A decision also concerns each other copy of the writes that it has discarded.
  for (std::size_t next = 0; next < declined.size(); ++next) {
    std::erase_if(wanted, [&](const RankedCopy* one) {
      const auto has_its_writes = [&](auto* other) { return HasEveryWrite(*other, *one); };
      if (!has_its_writes(declined[next]) || std::ranges::any_of(chosen, has_its_writes))
        return false;
      declined.push_back(one);
      return true;
    });
  }
  const bool is_settled = std::ranges::any_of(wanted, [&](const RankedCopy* one) {
    return std::ranges::any_of(declined, [&](const RankedCopy* other) {
      return HasDecidedOn(*one, *other) || AccountsFor(*one, *other);
    });
  });
  RankedCopies tips = RemoveRedundant(wanted);
  if (!is_settled && !has_unseen_decider && deciders.size() >= 2) {
    // Clusters have declined each other, and nothing shows which decision is the later one. An
    // unrelated cluster does not show it either.
    tips.insert(tips.end(), deciders.begin(), deciders.end());
  }
  if (tips.empty()) return {RemoveRedundant(copies), /*is_given_up=*/true};
  return {tips};
}

void SortByLoss(RankedCopies& tips) {
  // A write that several tips have counts once.
  std::map<std::string, backup_contract::Span> longest;  // by timeline
  for (const RankedCopy* tip : tips) {
    for (const backup_contract::Span& span : tip->copy.position.spans) {
      if (span.last > longest[span.timeline].last) longest[span.timeline] = span;
    }
  }
  const RankedCopies all = tips;
  std::ranges::stable_sort(tips, {}, [&](const RankedCopy* tip) {
    const Position kept = WithoutReplaced(tip->copy.position);
    std::int64_t loss = 0;
    for (const auto& [timeline, span] : longest) loss += CountMissing(kept, {{span}});
    const bool has_discarded_writes =
        std::ranges::any_of(all, [&](auto* other) { return HasWritesDiscardedBy(*tip, *other); });
    return std::tuple(has_discarded_writes, loss, tip->origin.ancestors.size());
  });
}

}  // namespace quorate::backup::archive
