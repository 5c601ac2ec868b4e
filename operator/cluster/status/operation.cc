#include "operator/cluster/status/operation.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <initializer_list>
#include <string>
#include <utility>
#include <variant>

#include "operator/api/cluster_defaults.h"
#include "operator/api/cluster_identity.h"
#include "operator/cluster/plan/earlier_data.h"
#include "operator/cluster/plan/growth.h"
#include "operator/cluster/plan/planned_downtime.h"
#include "operator/cluster/plan/purpose.h"
#include "operator/cluster/plan/rules/rules.h"
#include "operator/cluster/plan/server_kind.h"
#include "operator/cluster/plan/update.h"
#include "operator/cluster/status/member_status.h"
#include "operator/model/encryption.h"
#include "operator/model/origin.h"

namespace quorate::op::status {
namespace {

using api::Operation;
using api::OperationType;
using api::SlotReason;
using plan::MemberView;
using plan::View;

struct OperationWords {
  std::string_view phase;
  std::string_view reason;  // the name of the planner's operation, if there is one
  std::string_view title;
  std::string_view unit;  // of the progress; empty if there is none to count
};

// In the order of api::OperationType.
constexpr auto kOperationWords = std::to_array<OperationWords>({
    {"Forming", "Bootstrap", "Creating the cluster", "members ready"},
    {"Adopting", "Bootstrap", "Adopting existing data", "members ready"},
    {"Restoring", "Restore", "Restoring", "members ready"},
    {"Migrating", "Migrate", "Migrating", "members ready"},
    {"ScalingUp", "ScaleUp", "Scaling up", "members ready"},
    {"ScalingDown", "ScaleDown", "Scaling down", "members removed"},
    {"Rolling", "Roll", "Rolling update", "members updated"},
    {"Restarting", "Restart", "Rolling restart", "members restarted"},
    {"Moving", "Move", "Replacing members", "members replaced"},
    {"Growing", "Grow", "Expanding volumes", "members updated"},
    {"ChangingEncryption", "Encrypt", "Switching TLS", "phases complete"},
    {"RotatingCA", "Roll", "Rotating the CA", "phases complete"},
    {"Hibernating", "Hibernate", "Hibernating", "members stopped"},
    {"Waking", "Wake", "Waking from hibernation", "members ready"},
    {"Deleting", "Delete", "Deleting the cluster", ""},
});
static_assert(kOperationWords.size() == api::EnumWords<OperationType>::kWords.size());

constexpr int kCaRotationPhases = 3;

const OperationWords& WordsOf(OperationType type) {
  return kOperationWords[static_cast<std::size_t>(type)];
}

struct Progress {
  int done = 0;
  int total = 0;
};

// Whether the member is being removed for one of these reasons, and is still in the member list.
bool IsLeavingFor(const MemberView& member, std::initializer_list<SlotReason> reasons) {
  return member.leaving && member.listed != nullptr &&
         std::ranges::count(reasons, member.slot->object.spec.leave->reason) > 0;
}

class OperationFinder {
 public:
  OperationFinder(const View& view, const plan::Plan& plan)
      : view_(view),
        plan_(plan),
        task_(view.observed().member_task),
        before_(view.desired().cluster.status.operation),
        task_member_(plan::DisruptedByTask(view).value_or("")) {
    ready_ = CountMembers(IsReady);
    restarting_ = FindRestarting();
    rolling_ = view_.desired().given_up.empty() &&
               (HasWork(plan::Roll, Operation::kRoll) ||
                (!restarting_.empty() && !Was(OperationType::kRestart) && task_member_.empty()));
  }

  std::optional<CurrentOperation> Find() const {
    if (const auto type = FindRunning()) return Describe(*type, /*running=*/true);
    // Without a quorum, the rules cannot determine what is left to do.
    if (before_ && !view_.list_known() && view_.spec().replicas > 0) {
      return CurrentOperation{*before_, /*running=*/false};
    }
    if (const auto type = FindWaiting()) return Describe(*type, /*running=*/false);
    if (IsFinishing()) return Describe(before_->type, /*running=*/true);
    return std::nullopt;
  }

 private:
  bool Was(OperationType type) const { return before_ && before_->type == type; }

  // Whether the rule has something to do, even if another rule goes first in this pass.
  bool HasWork(plan::Rule rule, Operation operation) const {
    const plan::Verdict verdict = rule(view_);
    return verdict && verdict->operation == operation;
  }

  template <typename Predicate>
  int CountMembers(const Predicate& holds) const {
    return static_cast<int>(std::ranges::count_if(view_.members(), holds));
  }

  template <typename Step>
  bool TakesStep() const {
    return plan_.step() && std::holds_alternative<Step>(*plan_.step());
  }

  // Returns the member that was healthy when its pod was deleted as planned, until it is ready
  // again.
  std::string FindRestarting() const {
    const bool deletes_pod = plan_.operation == Operation::kRoll && TakesStep<plan::DeletePod>();
    for (const MemberView& member : view_.members()) {
      if (deletes_pod && member.name == plan_.member && member.healthy) return member.name;
    }
    if (task_ && task_->spec.restart && !task_member_.empty()) return task_member_;
    if (!before_) return "";
    const auto member = std::ranges::find(view_.members(), before_->member, &MemberView::name);
    if (member == view_.members().end() || member->leaving || member->doomed) return "";
    return IsReady(*member) ? "" : member->name;
  }

  // The first match wins, in the order in which the planner does the work.
  std::optional<OperationType> FindRunning() const {
    if (view_.desired().deleted()) return OperationType::kDelete;
    if (view_.spec().replicas == 0) {
      return RunningPods() > 0 ? std::optional(OperationType::kHibernate) : std::nullopt;
    }
    if (const auto type = FindStartup()) return type;
    if (IsReplacing()) return OperationType::kReplace;
    if (IsGrowing()) return OperationType::kGrowVolumes;
    if (IsScalingUp()) return OperationType::kScaleUp;
    if (IsSwitchingTls()) return OperationType::kSwitchTls;
    if (rolling_) {
      // etcd reads its CAs only when it starts.
      const bool same_spec =
          view_.desired().cluster.status.update.served == view_.desired().revision;
      const bool for_ca = same_spec && (RotatesCa() || Was(OperationType::kRotateCa));
      return for_ca ? OperationType::kRotateCa : OperationType::kUpdate;
    }
    if (SurplusMembers() > 0 || HasWork(plan::ScaleDown, Operation::kScaleDown)) {
      return OperationType::kScaleDown;
    }
    if (task_ && task_->spec.restart && HasTaskBegun()) return OperationType::kRestart;
    if (Was(OperationType::kRestart) && !restarting_.empty()) return OperationType::kRestart;
    return std::nullopt;
  }

  // Finds the operations that start without a running member and end when all members are ready.
  std::optional<OperationType> FindStartup() const {
    if (plan_.operation == Operation::kRestore) return OperationType::kRestore;
    if (view_.MovesIn() && !plan::HasEarlierData(view_)) return OperationType::kMigrate;
    const auto& bootstrap = view_.spec().bootstrap;
    const bool adopts = TakesStep<plan::AdoptVolume>() ||
                        (TakesStep<plan::LatchClusterId>() && plan::HasEarlierData(view_));
    if (!view_.formed() && bootstrap && bootstrap->restore && !adopts) {
      return OperationType::kRestore;
    }
    if (api::AwaitsAdoption(view_.desired().cluster) || adopts ||
        (!view_.formed() && bootstrap && bootstrap->adopt.value_or(false))) {
      return OperationType::kAdopt;
    }
    if (!view_.formed()) return OperationType::kCreate;
    const bool has_started = ready_ >= WantedMembers();
    if (has_started && !model::HoldsClients(view_.desired().history)) return std::nullopt;
    if (!has_started && plan::WasHibernating(view_)) return OperationType::kWake;
    for (const OperationType type : {OperationType::kCreate, OperationType::kAdopt,
                                     OperationType::kRestore, OperationType::kWake}) {
      if (Was(type)) return type;
    }
    return std::nullopt;
  }

  std::optional<OperationType> FindWaiting() const {
    if (!view_.formed() || view_.spec().replicas == 0) return std::nullopt;
    if (TlsPhase() != TlsGoal()) return OperationType::kSwitchTls;
    const bool outdated = CountMembers([this](const MemberView& member) {
                            return member.voter() && member.pod() && !HasCurrentSpec(member);
                          }) > 0;
    if (outdated && view_.desired().given_up.empty() &&
        (Was(OperationType::kUpdate) || Was(OperationType::kSwitchTls))) {
      return before_->type;
    }
    if (Was(OperationType::kReplace) && MembersToReplace() > 0) return OperationType::kReplace;
    if (RotatesCa()) return OperationType::kRotateCa;
    return std::nullopt;
  }

  // Whether the goal of the previous operation is reached, but its last steps remain: labels, the
  // PodDisruptionBudget, the PVC of a removed member, the authentication of a new cluster.
  bool IsFinishing() const {
    if (!before_ || !view_.desired().given_up.empty()) return false;
    if (Was(OperationType::kCreate) && !view_.observed().auth_problem.empty()) return true;
    if (plan_.operation == Operation::kReplace) {
      return Was(OperationType::kReplace) && CountMembers([this](const MemberView& member) {
                                               return member.name == plan_.member &&
                                                      member.leaving && !member.listed;
                                             }) > 0;
    }
    if (Was(OperationType::kRotateCa) || IsRepair(plan_)) return false;
    if (plan_.operation == Operation::kHibernate) return false;
    return plan_.step() || plan_.operation != Operation::kNone;
  }

  bool HasTaskBegun() const { return !task_member_.empty() || StepsDone() > 0; }

  bool IsReplacing() const {
    if (task_ && task_->spec.replace && HasTaskBegun()) {
      return Was(OperationType::kReplace) || CountMembers([this](const MemberView& member) {
                                               return member.name == task_member_ && member.healthy;
                                             }) > 0;
    }
    return CountMembers(IsBeingReplaced) > 0 || plan_.operation == Operation::kMove ||
           HasWork(plan::ChangeServer, Operation::kMove) ||
           HasWork(plan::GrowVolumes, Operation::kMove);
  }

  // The restarts for the larger quota belong to the expansion.
  bool IsGrowing() const {
    return HasWork(plan::GrowVolumes, Operation::kGrow) ||
           (rolling_ && Was(OperationType::kGrowVolumes));
  }

  bool IsScalingUp() const {
    const MemberView* joining = view_.Joining();
    return HasWork(plan::ScaleUp, Operation::kScaleUp) ||
           (joining != nullptr && joining->slot->object.spec.reason == SlotReason::kScaleUp &&
            view_.active() <= view_.spec().replicas) ||
           (Was(OperationType::kScaleUp) && ready_ < view_.spec().replicas);
  }

  bool IsSwitchingTls() const {
    if (HasWork(plan::Encrypt, Operation::kEncrypt)) return true;
    return rolling_ && (TlsPhase() != TlsGoal() || Was(OperationType::kSwitchTls));
  }

  bool RotatesCa() const { return view_.observed().certificates.ca_phases_done.has_value(); }

  // The progress of the TLS transition that spec.tls asks for: 0 at its start, 3 at its end.
  int TlsPhase() const {
    const int phase = static_cast<int>(model::EncryptionOf(view_.desired().cluster));
    return api::IsEncrypted(view_.spec()) ? phase : static_cast<int>(api::Encryption::kTls) - phase;
  }
  int TlsGoal() const {
    const bool stays_open = api::IsEncrypted(view_.spec()) &&
                            view_.spec().tls.plaintext_clients == api::PlaintextClients::kAllow;
    return static_cast<int>(stays_open ? api::Encryption::kPreferTls : api::Encryption::kTls);
  }

  static bool IsBeingReplaced(const MemberView& member) {
    const auto reasons = {SlotReason::kMove, SlotReason::kNewVolume, SlotReason::kNewServer};
    return IsLeavingFor(member, reasons) ||
           (member.successor != nullptr &&
            std::ranges::count(reasons, member.successor->slot->object.spec.reason) > 0);
  }

  bool HasCurrentSpec(const MemberView& member) const {
    return member.pod() != nullptr && member.pod()->revision == view_.desired().revision;
  }
  bool IsUpdated(const MemberView& member) const {
    return IsReady(member) && HasCurrentSpec(member) && member.name != restarting_;
  }

  int WantedMembers() const { return std::max(view_.spec().replicas, view_.active()); }
  int RunningPods() const {
    return CountMembers([](const MemberView& member) { return member.pod() != nullptr; });
  }
  int StepsDone() const {
    return static_cast<int>(
        std::ranges::count(task_->status.steps, api::TaskOutcome::kDone, &api::TaskStep::outcome));
  }
  int SurplusMembers() const {
    return std::max(0, view_.active() - view_.spec().replicas) +
           CountMembers([](const MemberView& member) {
             return IsLeavingFor(member, {SlotReason::kScaleDown});
           });
  }
  int MembersToReplace() const {
    return CountMembers([this](const MemberView& member) {
      if (IsBeingReplaced(member)) return true;
      if (member.leaving) return member.name == task_member_ && member.listed != nullptr;
      return member.name == task_member_ || plan::HasOtherServer(view_, member) ||
             plan::NeededVolumeChange(view_, member) == plan::VolumeChange::kNewVolume;
    });
  }

  // For work whose finished parts leave no trace. The total is the highest count that ever
  // remained.
  Progress CountDown(OperationType type, int remaining) const {
    const int total = std::max({1, remaining, Was(type) ? before_->total : 0});
    const bool begins = !Was(type) && remaining == 0;
    return {begins ? 0 : total - remaining, total};
  }

  Progress CountUpdated(bool with_volume) const {
    const int done = CountMembers([&](const MemberView& member) {
      if (!with_volume) return IsUpdated(member);
      return IsReady(member) && (IsUpdated(member) || plan::IsRestartHeld(view_)) &&
             member.volume() != nullptr &&
             plan::NeededVolumeChange(view_, member) == plan::VolumeChange::kNothing &&
             !plan::IsGrowing(view_, *member.volume());
    });
    return {done, view_.active()};
  }

  Progress ProgressOf(OperationType type, bool running) const {
    switch (type) {
      case OperationType::kRestore:
        // The members that still run have the data that is being replaced.
        if (view_.desired().history.order) return {0, view_.spec().replicas};
        [[fallthrough]];
      case OperationType::kCreate:
      case OperationType::kAdopt:
      case OperationType::kMigrate:
      case OperationType::kScaleUp:
      case OperationType::kWake:
        return {ready_, WantedMembers()};
      case OperationType::kScaleDown:
        return CountDown(type, SurplusMembers());
      case OperationType::kReplace:
        // Without a spare node, the old member leaves before the new one has joined.
        return CountDown(type, std::max(MembersToReplace(), view_.Joining() ? 1 : 0));
      case OperationType::kHibernate:
        return CountDown(type, RunningPods());
      case OperationType::kUpdate:
      case OperationType::kGrowVolumes:
        return CountUpdated(/*with_volume=*/type == OperationType::kGrowVolumes);
      case OperationType::kRestart:
        if (!task_) return {before_->done, before_->total};
        return {StepsDone(), static_cast<int>(task_->status.steps.size())};
      case OperationType::kSwitchTls:
        // A phase is recorded first, and is complete once the members have applied it.
        return {std::clamp(TlsPhase() - (running && !rolling_ && TlsPhase() == TlsGoal() ? 0 : 1),
                           0, TlsGoal()),
                TlsGoal()};
      case OperationType::kRotateCa:
        return {view_.observed().certificates.ca_phases_done.value_or(kCaRotationPhases - 1),
                kCaRotationPhases};
      case OperationType::kDelete:
        break;
    }
    return {};
  }

  CurrentOperation Describe(OperationType type, bool running) const {
    const OperationWords& words = WordsOf(type);
    const Progress progress = ProgressOf(type, running);
    api::OperationStatus status;
    status.type = type;
    status.done = progress.done;
    status.total = progress.total;
    status.message = words.title;
    if (type == OperationType::kHibernate && view_.desired().history.position.IsHandedOver())
      status.message = "Stopping after the handover";
    if (type == OperationType::kSwitchTls) {
      status.message += api::IsEncrypted(view_.spec()) ? " on" : " off";
    }
    if (!words.unit.empty()) {
      status.message += ": " + std::to_string(progress.done) + " of " +
                        std::to_string(progress.total) + " " + std::string(words.unit);
    }
    status.member = restarting_.empty() ? task_member_ : restarting_;
    status.start_time = Was(type) && before_->start_time ? *before_->start_time : view_.now();
    return {std::move(status), running};
  }

  const View& view_;
  const plan::Plan& plan_;
  const std::optional<api::EtcdTask>& task_;
  const std::optional<api::OperationStatus>& before_;
  std::string task_member_;
  std::string restarting_;
  int ready_ = 0;
  bool rolling_ = false;  // members are being restarted with a new pod spec
};

}  // namespace

std::optional<CurrentOperation> FindOperation(const View& view, const plan::Plan& plan) {
  return OperationFinder(view, plan).Find();
}

std::string_view PhaseOf(OperationType type) {
  return WordsOf(type).phase;
}

std::string_view ReasonOf(OperationType type) {
  return WordsOf(type).reason;
}

}  // namespace quorate::op::status
