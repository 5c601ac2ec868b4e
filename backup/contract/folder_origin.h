// FolderOrigin: where the data in a cluster's folder came from, and what the user has given up.
//
// The operator records it when a cluster forms or resumes, and every pod that writes to the folder
// stores it there. With it, the copies in different folders are compared without a clock:
//
//   if (Compare(origin, position, copy) == Order::kContains) ...  // nothing of `copy` is missing
//
// Positions alone cannot do that, because a cluster that resumes on volumes stays on their
// timeline, and so may the cluster that the volumes were copied from.
//
// Thread: values and pure functions.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "backup/contract/position.h"
#include "foundation/base/result.h"

namespace quorate::backup_contract {

// For `save`, `archive`, `close` and `save-manifests`, which store it. `resolve` leaves out the
// copies that it accounts for. Ignored before release 0.7.
inline constexpr const char* kOriginVariable = "QUORATE_ORIGIN";
// Report fields of `restore`, as FormatFolderPositions writes them: the restored state, and the
// newest state of each cluster with the target's name.
inline constexpr const char* kRestoredStateField = "restoredState";
inline constexpr const char* kTargetStatesField = "targetStates";

inline constexpr const char* kOriginEmpty = "Empty";
inline constexpr const char* kOriginVolumes = "Volumes";
inline constexpr const char* kOriginRestore = "Restore";  // also by a handover
inline constexpr const char* kOriginMigration = "Migration";

// The data of one folder, up to a position.
struct FolderPosition {
  std::string folder{};  // empty for PVCs of a release before 0.7, which do not name theirs
  Position position{};
  std::string time{};      // RFC 3339: when it was taken from there, by the taker's clock
  std::string handover{};  // the one by which it was taken
  bool operator==(const FolderPosition&) const = default;
};

struct FolderOrigin {
  std::string folder{};  // NAMESPACE/NAME/UID; empty: nothing is recorded
  std::string kind{};
  // The first is the origin itself, unless the cluster began empty or by a migration. The sources
  // of later restores are among the others.
  std::vector<FolderPosition> ancestors{};
  std::vector<FolderPosition> given_up{};
  std::string reopened{};  // the time of the last closing after which the cluster has served

  bool known() const { return !folder.empty(); }
  bool operator==(const FolderOrigin&) const = default;
};

// Copy: the newest state that a store has in one folder.
struct Copy {
  std::string folder{};
  Position position{};
  bool has_origin = false;
  // Its last writes are on a timeline that another folder is on too.
  bool shares_timeline = false;
  bool has_stopped = false;  // it was closed at this position, and has not reopened
  bool operator==(const Copy&) const = default;
};

Copy MakeCopy(const FolderOrigin& origin, Position position);

// Whether one of the entries has every write of the copy. A copy that has passed the recorded
// position has run on, and is not covered.
bool Covers(const std::vector<FolderPosition>& entries, const Copy& copy);
bool IsNamedIn(const std::vector<FolderPosition>& entries, const std::string& folder);
// A cluster knows only its own timelines and their source. Its ancestors' entries have the rest.
Position WithEarlierSpans(Position position, const std::vector<FolderPosition>& ancestors);
// Compares the data at `position` of the cluster with this origin. What it has given up counts as
// contained. Without an origin, only the positions count.
Order Compare(const FolderOrigin& origin, const Position& position, const Copy& copy);

// Appends those of `more` that `entries` lack.
void AddFolderPositions(const std::vector<FolderPosition>& more,
                        std::vector<FolderPosition>& entries);

// JSON. Errors: kInvalidArgument. A list that cannot be read is empty.
std::string FormatFolderOrigin(const FolderOrigin& origin);
Result<FolderOrigin> ParseFolderOrigin(std::string_view json);
std::string FormatFolderPositions(const std::vector<FolderPosition>& entries);
std::vector<FolderPosition> ParseFolderPositions(std::string_view json);

}  // namespace quorate::backup_contract
