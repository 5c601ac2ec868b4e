// Resolution: the resolver's answer to "what can this store restore?", and the names with which the
// operator asks for it. All of them need quoratectl 0.4 or later.
//
//   quoratectl backup resolve FOLDER [--time=TIME | --revision=REVISION]
//
// Thread: constants and pure functions.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "backup/contract/folder_origin.h"
#include "backup/contract/position.h"
#include "foundation/base/result.h"

namespace quorate::backup_contract {

inline constexpr const char* kResolveCommand = "resolve";
inline constexpr const char* kSaveManifestsCommand = "save-manifests";  // since 0.5
// For `verify`, `restore` and `restore-keys`: the newest state, archive included.
inline constexpr const char* kNewestFlag = "newest";
// For `resolve`: the UIDs that the cluster has had, separated by commas. The folders of other
// clusters with its name are ignored.
inline constexpr const char* kClusterUidsVariable = "QUORATE_CLUSTER_UIDS";
// For the newest state of another NAMESPACE/NAME: that of the cluster that is being created. If it
// was restored from there before, its own folders count too. Ignored before 0.5.
inline constexpr const char* kNewClusterVariable = "QUORATE_NEW_CLUSTER";
// For `restore`: the UID of that cluster.
inline constexpr const char* kNewClusterUidVariable = "QUORATE_NEW_CLUSTER_UID";
// For `restore`: "true" raises --bump-revision, so that the cluster starts a billion revisions
// above every revision that the store knows of the source and of kTargetClusterVariable.
inline constexpr const char* kStartAboveStoreVariable = "QUORATE_START_ABOVE_STORE";
inline constexpr std::int64_t kRestoreRevisionMargin = 1'000'000'000;
// For `save`, `save-manifests` and `archive`: a Kubernetes List with the cluster's manifests, which
// is stored beside its backups.
inline constexpr const char* kManifestsVariable = "QUORATE_MANIFESTS";
// For `restore`: an account record, which may be "{}". The restore drops its deleted users and
// roles, and those of the stored manifests.
inline constexpr const char* kDeletedAccountsVariable = "QUORATE_DELETED_ACCOUNTS";
// An EtcdCluster's account record is a JSON object with these lists of names.
inline constexpr const char* kAccountsAnnotation = "quorate.dev/accounts";
inline constexpr const char* kDeletedUsersField = "deletedUsers";
inline constexpr const char* kDeletedRolesField = "deletedRoles";

// Report fields; their values are strings. Of `restore`: the last restored revision, exactly, and
// the revision after the bump.
inline constexpr const char* kBranchRevisionField = "branchRevision";
inline constexpr const char* kStartRevisionField = "startRevision";
// Of `restore` and `verify`: the timeline of kNewerRevisionField.
inline constexpr const char* kNewerTimelineField = "newerTimeline";
// Of `verify`: the time up to which the restored state has every write, and how long the download
// and the restore took.
inline constexpr const char* kRestoredUntilField = "restoredUntil";
inline constexpr const char* kRestoreSecondsField = "restoreSeconds";

// A state that `backup restore LOCATION --revision=REVISION --timeline=TIMELINE` restores.
struct RestorePoint {
  std::string location{};  // of the base backup, which may be on an earlier timeline
  std::string timeline{};
  std::int64_t revision = 0;
  std::string time{};      // RFC 3339; the state has every write up to this time
  bool abandoned = false;  // it has writes that a later restore, undo or recovery discarded
  // If clusters with this name have diverged, the best point of each has that cluster's folder
  // here. The obstacle is then AmbiguousSource, and the user must choose.
  std::string side{};
  Position position{};  // unknown before release 0.6, and if the report has no room for it

  bool operator==(const RestorePoint&) const = default;
};

// Why the first point is not the newest state that the store has a trace of.
struct Obstacle {
  std::string reason{};  // one of the failure reasons, such as KeyMissing or BackupDamaged
  std::string message{};

  bool operator==(const Obstacle&) const = default;
};

// An archiver writes at least every 30 seconds, unless its interval is longer.
inline constexpr std::chrono::minutes kArchiverSilenceMax{2};

// A report must fit into the 4096 bytes of a pod's termination message.
inline constexpr std::size_t kRestorePointsMax = 5;

struct Resolution {
  std::vector<RestorePoint> points{};  // the least loss first
  // The newest revision of the live timeline that the store knows, restorable or not; 0: none,
  // or the copies have diverged.
  std::int64_t newest_revision = 0;
  std::optional<Obstacle> obstacle{};
  // When the source was last archived, if that is so recent that it may still be running.
  std::string archived_at{};
  Position newest{};  // of the state with newest_revision; unknown if the copies have diverged
  // The cluster with that state has closed its timeline there. For data of releases before 0.7, a
  // silent archive counts too.
  bool has_stopped = false;
  // The copies that no other contains and that nobody has given up: one, unless they have diverged.
  // Those that kOriginVariable accounts for are left out. nullopt before release 0.7.
  std::optional<std::vector<Copy>> copies{};
  std::string archive_end{};  // of those copies, by their clocks; it changes while one of them runs
  bool operator==(const Resolution&) const = default;
};

// The report of `backup resolve`. Errors: kInvalidArgument.
std::string FormatResolution(const Resolution& resolution);
Result<Resolution> ParseResolution(std::string_view report);

}  // namespace quorate::backup_contract
