// A new EtcdCluster over the PVCs of a deleted one: the marks and positions that act/ writes on
// PVCs, what the new cluster observes, and the user's choice.
#include <algorithm>
#include <utility>
#include <variant>

#include "foundation/base/bytes.h"
#include "operator/api/names.h"
#include "operator/cluster/plan/approval.h"
#include "operator/cluster/plan/choices.h"
#include "operator/cluster/plan/earlier_data.h"
#include "operator/model/origin.h"
#include "operator/model/timeline.h"
#include "tests/operator/api/history_edits.h"
#include "tests/operator/cluster/plan/model.h"

namespace quorate::op::plan {
namespace {

// Keys of changes (SymbolTable::Edited).
constexpr std::uint32_t kReapplyEdit = 0x6000;     // plus 1 with adopt: false
constexpr std::uint32_t kIdentityEdit = 0x200000;  // plus the identity
constexpr std::uint32_t kChoiceEdit = 0x300000;    // plus the ID

// The store's only backup.
constexpr const char* kBackupCluster = "1";
constexpr std::int64_t kBackupRevision = 3;

}  // namespace

bool Model::IsOwn(const VolumeState& volume) const {
  return volume.uid != 0 && (volume.identity == 0 || volume.identity == variant().identity);
}

bool Model::FollowsCluster(const MemberState& member) const {
  const VolumeState& volume = member.volume;
  return IsOwn(volume) && volume.owner != 0 && volume.owner == variant().recorded &&
         !variant().desired.history.old_members.Has(UidText('v', member.name, volume.uid));
}

void Model::WritePositions() {
  if (!symbols_.has_positions) return;
  for (MemberState& member : state) {
    VolumeState& volume = member.volume;
    if (volume.position != variant().position && !volume.retained && FollowsCluster(member))
      volume.position = variant().position;
  }
}

void Model::MarkRetained(MemberState& member) {
  if (!symbols_.has_positions) return;
  VolumeState& volume = member.volume;
  const Desired& desired = variant().desired;
  const bool is_last = desired.deleted() && !IsPast(volume.owner) &&
                       !desired.history.old_members.Has(UidText('v', member.name, volume.uid));
  volume.mark = is_last ? Mark::kLastMember : Mark::kRemoved;
  if (!FollowsCluster(member)) return;
  model::VolumePosition position{desired.history.timelines, desired.history.position};
  if (!desired.deleted()) {
    position.record.closing.reset();
    position.revision_max = static_cast<std::int64_t>(state.revision);
  }
  volume.position = symbols_.PutPosition(position);
}

void Model::MarkAdopted(VolumeState& volume) {
  if (!symbols_.has_positions) return;
  if (auto position = symbols_.PositionAt(volume.position);
      position && volume.mark > Mark::kLastMember) {
    position->outdated = true;
    volume.position = symbols_.PutPosition(*position);
  }
  if (volume.mark == Mark::kSuperseded || volume.kept_for != 0 || !volume.retained)
    volume.mark = Mark::kLastMember;
  volume.identity = variant().identity;
}

// What LatchClusterId writes besides the ID.
void Model::RecordOrigin(const LatchClusterId& step) {
  for (MemberState& member : state) {
    VolumeState& volume = member.volume;
    if (volume.mark == Mark::kLastMember && volume.owner != FormationOf(step.cluster_id))
      volume.mark = Mark::kSuperseded;
  }
  const Desired& desired = variant().desired;
  model::History history = desired.history;
  Volumes volumes = OwnVolumes(View(desired, seen_, TimeOf(state.now)));
  const std::string id = ToHex(step.cluster_id.value);
  std::erase_if(volumes, [&](const auto* one) { return one->retained || one->cluster_id != id; });
  if (step.newborn && history.last_restore.source) {
    model::Timeline& timeline = history.timelines.back();
    timeline.source_timeline = backup_contract::kInitialTimeline;
    timeline.source_cluster = kBackupCluster;
    timeline.branch_revision = kBackupRevision;
    timeline.start_revision = static_cast<std::int64_t>(state.revision);
  } else if (!step.newborn && history.timelines.empty() && !volumes.empty()) {
    const auto position = NewestOf(volumes)->position.value_or(model::VolumePosition());
    history.timelines = position.timelines;
    history.position = position.record;
    if (position.outdated) {
      model::StartTimeline(history, desired.uid(),
                           {.cause = backup_contract::kCauseAdoption, .parent_cluster = id},
                           TimeOf(state.now));
    }
  }
  SetHistory(history);
}

void Model::RecordPositionsAfter(const Step& step) {
  if (const auto* create = std::get_if<CreateVolume>(&step)) {
    Find(symbols_.NameOf(create->slot))->volume.identity = variant().identity;
  } else if (const auto* bind = std::get_if<BindVolume>(&step)) {
    WithClaim(bind->uid)->volume.position = variant().position;
  } else if (const auto* latch = std::get_if<LatchClusterId>(&step)) {
    RecordOrigin(*latch);
  } else if (const auto* pod = std::get_if<CreatePod>(&step);
             pod && pod->start == plan::Start::kRecover) {
    model::History history = variant().desired.history;
    model::StartRecoveryTimeline(history, variant().desired.uid(), ToHex(pod->cluster_id.value),
                                 TimeOf(state.now));
    SetHistory(history);
  }
}

bool Model::TakeIdentity(const std::string& identity) {
  if (variant().identity_state == api::IdentityState::kCurrent) return false;
  Edit(kIdentityEdit + symbols_.Put(identity), [&](api::EtcdCluster& cluster) {
    const std::string record = api::MakeIdentityRecord(cluster, identity);
    cluster.meta.annotations[std::string(api::kAnnotationIdentity)] = record;
  });
  return true;
}

bool Model::Reapply() {
  if (state.reapply == Reapplied::kNever || state.finalizer) return false;
  const Reapplied how = std::exchange(state.reapply, Reapplied::kNever);
  int left = how == Reapplied::kOverOutdated ? 0
             : how == Reapplied::kOverOne    ? 1
             : how == Reapplied::kOverTwo    ? 2
                                             : Members();
  for (MemberState& member : state) {
    if (!IsMember(member) || left-- > 0) continue;
    CountLoss(member);
    member.volume = {};
  }
  const bool declines = how == Reapplied::kEmpty;
  Edit(kReapplyEdit + (declines ? 1 : 0), [&](api::EtcdCluster& cluster) {
    cluster.meta.uid += "+";
    cluster.meta.deleted.reset();
    cluster.meta.annotations.clear();
    cluster.status = {};
    if (cluster.spec.replicas == 0) cluster.spec.replicas = 3;
    cluster.spec.bootstrap = api::BootstrapSpec();
    cluster.spec.bootstrap->adopt_if_present = !declines;
    if (declines) cluster.spec.bootstrap->adopt = false;
  });
  WipeStatus();
  state.reapplied = true;
  state.services = state.certified = false;
  state.budget = state.chosen = 0;
  state.late = 0;             // act/ checks the UID of the EtcdCluster
  state.newest_revision = 0;  // the model's store does not tell it to the new cluster
  Tidy();
  return true;
}

void Model::FillReapplied() {
  IdentityFacts& identity = seen_.identity;
  identity.state = variant().identity_state;
  identity.has_objects = state.services || !seen_.slots.empty() || !seen_.stray_volumes.empty();
  seen_.loss = {};
  if (seen_.members) return;
  const View view(variant().desired, seen_, TimeOf(state.now));
  if (IsResuming(view) && HealthyVoters() > 0) {
    for (const MemberState& member : state) {
      if (IsMember(member) && !member.learner)
        identity.known_voters.push_back(symbols_.UrlOf(member.name, member.encrypted));
    }
  }
  if (FindStoresToAsk(view) != StoresToAsk::kAll) return;
  backup_contract::RestorePoint point{"monday", backup_contract::kInitialTimeline, kBackupRevision};
  point.position =
      backup_contract::MakePosition({}, point.timeline, kBackupCluster, point.revision);
  seen_.loss.stores = {{"s", backup_contract::Resolution{{point}, kBackupRevision}}};
}

// The user never switches to another kind of choice, which would hide that the first cannot finish.
// Only the adoption of a minority needs a second one.
bool Model::Choose(const std::vector<api::Choice>& choices, std::size_t index) {
  using api::ChoiceAction;
  const View view(variant().desired, seen_, TimeOf(state.now));
  if (std::ranges::any_of(choices, [&](const auto& one) { return IsApproved(view, one.id); }))
    return false;
  const api::Choice& choice = choices[index];
  const bool has_adopted = HasChosen(ChoiceAction::kAdopt) && view.formed();
  if (has_adopted && std::ranges::count(choices, ChoiceAction::kRecover, &api::Choice::action) == 0)
    return false;
  if (state.chosen != 0 && !HasChosen(choice.action) && !has_adopted) return false;
  state.chosen = static_cast<std::uint8_t>(static_cast<int>(choice.action) + 1);
  Edit(kChoiceEdit + symbols_.Put(choice.id), [&](api::EtcdCluster& cluster) {
    cluster.meta.annotations[std::string(api::kAnnotationApprove)] = choice.id;
  });
  return true;
}

template <>
bool Model::Act(const RecordRevision&, bool fresh) {
  if (!fresh) return false;
  api::EtcdCluster cluster = variant().cluster;
  model::History history = variant().desired.history;
  model::RecordRevision(history,
                        std::max<std::int64_t>(static_cast<std::int64_t>(state.revision), 1));
  model::Apply(cluster, model::WriteHistory(history));
  state.variant = symbols_.Put(cluster);
  return true;
}

}  // namespace quorate::op::plan
