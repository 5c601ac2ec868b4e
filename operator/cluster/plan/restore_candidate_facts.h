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

// A complete backup of this cluster.
struct RestoreCandidate {
  std::string name;
  api::Time time;
  std::int64_t revision = 0;
  bool proven = false;  // it was restored in a trial
  bool given_up =
      false;  // its state gave way to an earlier one (operator/model/abandoned_backups.h)
  // How far the archive continues the backup. The revision is exact; 0: only the time is known.
  std::optional<api::PreciseTime> leads_on_to;
  std::int64_t leads_on_to_revision = 0;
  std::string
      doubt{};  // why only a person may choose it, as a sentence; "": nothing speaks against

  bool operator==(const RestoreCandidate&) const = default;
};

// Read only while the quorum is lost or no volume has data.
struct RestoreCandidateFacts {
  std::vector<RestoreCandidate> backups;  // the one that loses the least first
  std::string restore;  // name of the EtcdRestore that brings it back; "": not read
  std::optional<api::RestorePhase> phase;  // nullopt: there is none yet
  std::string message;                     // of that EtcdRestore

  bool operator==(const RestoreCandidateFacts&) const = default;
};

}  // namespace quorate::op::plan
