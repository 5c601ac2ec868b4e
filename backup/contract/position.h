// Position: which writes a copy of the data has. Volumes, members, backups and archives all have
// one, and Compare() ranks them. Between folders, see also folder_origin.h.
//
//   Position volume = MakePosition(timelines, "9f3c01ab", cluster_id, 1000000420);
//   if (Contains(volume, restore_point.position)) ...
//
// Names, UIDs and times are not part of a position.
//
// Thread: values and pure functions.
#pragma once

#include <cstdint>
#include <limits>
#include <string>
#include <string_view>
#include <vector>

#include "backup/contract/contract.h"

namespace quorate::backup_contract {

inline constexpr std::int64_t kAnyRevision = std::numeric_limits<std::int64_t>::max();

// The writes of one timeline with revisions above `start`, up to `last`.
struct Span {
  std::string timeline{};  // from TimelineKey()
  std::int64_t start = 0;  // 0 if unknown
  std::int64_t last = 0;

  bool operator==(const Span&) const = default;
};

struct Position {
  // The copy's own timeline, and then those that it descends from. Empty if nothing is known.
  std::vector<Span> spans{};
  // A volume that was not stopped in order may have writes beyond the first span, up to this one.
  std::int64_t revision_max = 0;
  // What the cluster had when the user approved a restore, an undo or a recovery.
  std::vector<Span> replaced{};

  bool known() const { return !spans.empty(); }
  std::int64_t revision() const { return known() ? spans.front().last : 0; }
  bool operator==(const Position&) const = default;
};

// Every cluster's first timeline is called "initial", so its key also has the cluster ID. Records
// of releases before 0.6 lack that ID, and such a key is comparable with no other.
std::string TimelineKey(const std::string& timeline, const std::string& cluster_id);

// The revision of the timeline before its first write; 0: unknown.
std::int64_t StartRevisionOf(const Timeline& record);

// The position of a copy that ends exactly at `revision`. `records` may be in any order, and may
// include those of other clusters.
Position MakePosition(const std::vector<Timeline>& records, const std::string& timeline,
                      const std::string& cluster_id, std::int64_t revision);

enum class Order : std::uint8_t {
  kSame,
  kContains,   // the first has every write of the second, or has replaced it by an approved fork
  kContained,  // the reverse
  kDiverged,   // one lacks writes of the other, and is not known to be contained in it
  kUnknown,
};
Order Compare(const Position& first, const Position& second);

// Whether Compare() gives kSame or kContains, so that taking `first` needs no approval.
bool Contains(const Position& first, const Position& second);
// How many revisions of `other` the copy is known to lack. It orders copies that have diverged.
std::int64_t CountMissing(const Position& copy, const Position& other);

// A short text for reports, which leaves out distant ancestors. An unknown position is "", and any
// text that cannot be read is an unknown position.
std::string FormatPosition(const Position& position);
Position ParsePosition(std::string_view text);

}  // namespace quorate::backup_contract
