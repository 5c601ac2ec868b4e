#include "operator/cluster/plan/rollback.h"

#include <algorithm>
#include <chrono>
#include <optional>

#include "foundation/base/exit_code.h"
#include "operator/cluster/plan/evidence.h"
#include "operator/cluster/plan/gate.h"
#include "operator/cluster/plan/member_spec.h"
#include "operator/cluster/plan/memory.h"
#include "operator/cluster/plan/update.h"
#include "operator/cluster/plan/update_approval.h"
#include "operator/model/served_spec.h"

namespace quorate::op::plan {
namespace {

using std::chrono::minutes;

constexpr std::int32_t kCrashes = 3;
constexpr auto kNodeSettlesWithin = minutes(1);  // a start may fail while its network comes up
constexpr auto kImagePulledWithin = minutes(2);  // including the kubelet's other setup
constexpr auto kScheduledWithin = minutes(5);    // an autoscaler may add a node first
constexpr auto kServesWithin = minutes(10);      // a long WAL is replayed first
// A single-member cluster has no other members that still run the previous spec. So the previous
// spec is kept until the new one has run for this long, or a later one waits for approval.
constexpr auto kSingleMemberSoakTime = minutes(10);

bool Counts(const View& view, const MemberView& member) {
  return member.slot != nullptr && !member.leaving && view.IsVoter(member);
}

// Whether every member is serving with this revision, a single one for at least `soak_time`.
bool IsServed(const View& view, const std::string& revision, std::optional<minutes> soak_time) {
  if (!view.AllQuiet() || view.voters() != view.spec().replicas) return false;
  return std::ranges::all_of(view.members(), [&](const MemberView& member) {
    const PodFacts* pod = member.pod();
    if (member.leaving || member.slot == nullptr) return true;
    if (pod == nullptr || !pod->ready || pod->terminating || pod->starts_new) return false;
    if (pod->revision != revision) return false;
    return view.voters() > 1 || !soak_time || !pod->ready_changed ||
           view.now() - *pod->ready_changed >= *soak_time ||
           MemoryOf(view.desired()).update.served.empty();
  });
}

void RecordServed(const Desired& served, api::UpdateStatus& record) {
  if (record.served == served.revision) return;
  record.served_spec = model::WritePodParts(served.spec());
  record.served = record.served_spec.empty() ? "" : served.revision;
}

// While an update waits for approval, backups and restores take the served spec for the approved
// one. So it must be the one that the members run, even if the user changed it again before it was
// recorded.
void RecordSpecOfMembers(const View& view, api::UpdateStatus& record) {
  const auto member = std::ranges::find_if(view.members(), [&](const MemberView& one) {
    return Counts(view, one) && one.pod() != nullptr && one.pod()->revision != record.served;
  });
  if (member == view.members().end()) return;
  const Desired running = DesiredForPod(view.desired(), view.observed(), {.slot = member->name});
  if (IsServed(view, running.revision, std::nullopt)) RecordServed(running, record);
}

// Whether the previous spec's server may be unable to read the data.
bool CannotRollBackTo(const View& view, const api::ClusterSpec& previous) {
  if (previous.server != view.spec().server) return true;
  const std::string& newest = MemoryOf(view.desired()).newest_version;
  return !newest.empty() && IsOlderMinor(previous.version, newest);
}

// Whether a rollback could fix the symptom. If both specs have the same placement, a pod that
// cannot be scheduled with one cannot be scheduled with the other either.
bool MayBeCausedBySpec(const View& view, const MemberView& member,
                       const api::ClusterSpec& previous) {
  const Cause cause = FindEvidence(view, member).cause;
  if (cause != Cause::kNone && cause != Cause::kCrashes && cause != Cause::kDataUnusable) {
    return false;
  }
  const bool same_placement = HasSamePlacement(previous, view.spec());
  if (member.pod() == nullptr) return !same_placement;
  const PodFacts& pod = *member.pod();
  const VolumeFacts* volume = member.volume();
  if (volume == nullptr || volume->terminating || volume->lost) return false;
  if (pod.node_silent_since || pod.node_unready) return false;
  const auto full = static_cast<std::int32_t>(ExitCode::kDiskFull);
  if (pod.last_exit && pod.last_exit->code == full) return false;
  return !pod.node.empty() || !same_placement;
}

// An unneeded backup stays in the status until it is deleted.
std::string PendingBackup(const Observed& observed) {
  if (observed.unneeded_backup) return observed.unneeded_backup->name;
  const PlannedBackup& backup = observed.update_backup;
  return backup.phase == api::BackupPhase::kPending ? backup.name : "";
}

// Whether the pod has had enough time or attempts to start.
bool HasFailed(const View& view, const MemberView& member) {
  if (member.pod() == nullptr) return StaysRejected(view, member);
  const PodFacts& pod = *member.pod();
  const Time node_ready = pod.node_ready_since.value_or(Time());
  const bool has_crashed = pod.last_exit && !pod.last_exit->with_node;
  if (has_crashed && pod.restarts >= kCrashes && view.now() >= node_ready + kNodeSettlesWithin)
    return true;
  if (!pod.created) return false;
  const auto age =
      view.now() - std::max({*pod.created, node_ready, pod.ready_changed.value_or(Time())});
  if (pod.node.empty()) return age >= kScheduledWithin;
  if (!pod.problem.empty() && !pod.last_exit) return age >= kImagePulledWithin;
  return age >= kServesWithin + SnapshotTime(view);
}

}  // namespace

const MemberView* FindFailedCanary(const View& view) {
  const api::UpdateStatus& record = MemoryOf(view.desired()).update;
  const std::string& current = view.desired().revision;
  const bool may_roll_back = view.spec().update.rollback == api::Automation::kAuto &&
                             !record.served_spec.empty() && record.served != current &&
                             view.desired().given_up.empty();
  if (!may_roll_back || !view.formed() || view.desired().deleted()) return nullptr;
  const MemberView* first = nullptr;
  for (const MemberView& member : view.members()) {
    const PodFacts* pod = member.pod();
    if (!Counts(view, member) || (pod == nullptr && !member.rejection)) continue;
    const std::string revision =
        pod ? pod->revision
            : DesiredForPod(view.desired(), view.observed(), {.slot = member.name}).revision;
    if (revision == record.served) continue;
    if (revision != current || (pod && pod->terminating) || first != nullptr) return nullptr;
    first = &member;
  }
  if (first == nullptr || first->server() != nullptr) return nullptr;
  if (first->pod() && first->pod()->ready) return nullptr;
  api::ClusterSpec previous = view.spec();
  if (!model::ReadPodParts(record.served_spec, previous) || CannotRollBackTo(view, previous))
    return nullptr;
  return MayBeCausedBySpec(view, *first, previous) ? first : nullptr;
}

api::UpdateStatus NextUpdate(const View& view) {
  api::UpdateStatus record = MemoryOf(view.desired()).update;
  const bool given_up = !view.desired().given_up.empty();
  if (!given_up) {  // the user has changed the spec, or asked for a retry
    record = {.served = record.served, .served_spec = record.served_spec};
  }
  record.expired_approval = NextExpiredApproval(view);
  const auto awaited = UpdateChoice(view);
  record.awaited_approval = awaited ? awaited->id : "";
  record.pending_backup = PendingBackup(view.observed());
  record.tasks = AdmitTasks(view);
  if (given_up) return record;
  if (IsServed(view, view.desired().revision, kSingleMemberSoakTime)) {
    RecordServed(view.desired(), record);
    return record;
  }
  if (awaited) RecordSpecOfMembers(view, record);
  const MemberView* first = FindFailedCanary(view);
  if (first == nullptr || !HasFailed(view, *first)) return record;
  record.failed = view.desired().revision;
  record.member = first->name;
  record.reason = Symptom(*first);
  record.time = view.now();
  return record;
}

std::string RollbackAdvice(const View& view) {
  return "the spec to be corrected. To retry the same spec: kubectl -n " + view.desired().ns() +
         " patch etcdcluster " + view.desired().name() +
         R"( --type=merge -p '{"spec":{"update":{"rollback":"Manual"}}}')";
}

}  // namespace quorate::op::plan
