// RestoreCandidateFacts: the backups that a cluster without a quorum can be restored from. Part of
// Observed.
//
// Thread: values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "operator/api/enums.h"
#include "operator/api/values.h"

namespace quorate::op::plan {

// A completed backup of this cluster.
struct RestoreCandidate {
  std::string name;
  api::Time time;
  std::int64_t revision = 0;
  bool verified = false;  // it passed a test restore
  bool given_up = false;  // a restore abandoned its state (abandoned_backups.h)
  // How far the archive continues the backup. The revision is exact, or 0 if only the time is
  // known.
  std::optional<api::PreciseTime> archived_until;
  std::int64_t archived_until_revision = 0;
  std::string caveat{};  // why only the user may choose it; empty if there is no such reason

  bool operator==(const RestoreCandidate&) const = default;
};

// Read only while quorum is lost or no volume has data.
struct RestoreCandidateFacts {
  std::vector<RestoreCandidate> backups;  // ordered by data loss, least first
  std::string restore;  // name of the EtcdRestore for the cluster; empty if not read
  std::optional<api::RestorePhase> phase;  // nullopt if it does not exist yet
  std::string message;                     // of that EtcdRestore

  bool operator==(const RestoreCandidateFacts&) const = default;
};

}  // namespace quorate::op::plan
