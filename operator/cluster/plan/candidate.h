// Candidate: a choice while it is being ranked, with its position and what speaks against it.
//
// Decisions read only positions and risks. ToChoice() makes the text of the warning last.
//
// Thread: pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "backup/contract/position.h"
#include "operator/cluster/plan/view.h"

namespace quorate::op::plan {

// Each has one api::Risk and one sentence; see candidate.cc.
enum class Concern : std::uint8_t {
  kAbandoned,
  kFailedBefore,
  kOwnBackupsMayBeNewer,
  kLaterChoiceIsNewer,
  kStoreMayBeNewer,
  kSourceIsNewer,
  kOwnWritesAreLost,
  kVolumesMayBeNewer,
  kVolumesHaveOwnWrites,
  kUnusableVolumes,
  kUndoIsImpossible,
  kContestedVolumes,
  kSupersededVolumes,
  kReplacedVolumes,
  kRemovedVolumes,
  kUnreadableStore,
  kDamagedStore,
  kForkInStore,
  kMachinesMayRun,
  kSourceMayRun,
  kSourceMembersMayRun,
  kMigrationSourceExists,
  kHandedOver,
  kTargetHasData,
  kReceiptMayBeMissing,
  kTargetMayHaveData,
};

struct Candidate {
  struct Note {
    Concern concern = Concern::kAbandoned;
    std::string subject;
    std::string detail;
  };

  api::Choice choice;
  backup_contract::Position position{};
  std::vector<Note> notes{};

  void Add(Concern concern, std::string subject = {}, std::string detail = {});
};

api::Choice ToChoice(Candidate candidate);

// Whether only the user may take this choice, even if the spec asks for its kind.
bool NeedsApproval(const View& view, const api::Choice& choice);

using Candidates = std::vector<Candidate>;

// Of diverged copies, the one that lacks fewer of the other's revisions loses less.
bool LosesLess(const backup_contract::Position& copy, const backup_contract::Position& other);
bool IsNewerCopy(const Candidate& copy, const Candidate& other);
bool HasRisk(const Candidate& copy, api::Risk risk);
// A copy that was given up, or that has failed, comes late however much it has.
bool RanksAbove(const Candidate& copy, const Candidate& other);

Concern ConcernOf(const backup_contract::Obstacle& obstacle);
// Adds the concern of the answer's obstacle, if it has one.
void NoteObstacle(const StoreAnswer& answer, Candidate& candidate);

}  // namespace quorate::op::plan
