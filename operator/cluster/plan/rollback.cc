#include "operator/cluster/plan/rollback.h"

#include <algorithm>
#include <chrono>

#include "foundation/base/exit_code.h"
#include "operator/cluster/plan/evidence.h"
#include "operator/cluster/plan/update.h"
#include "operator/cluster/plan/update_approval.h"
#include "operator/model/served_spec.h"

namespace quorate::op::plan {
namespace {

using std::chrono::minutes;

constexpr std::int32_t kCrashes = 3;
constexpr auto kImagePulledWithin =
    minutes(2);                              // and whatever else a kubelet does before the start
constexpr auto kPlacedWithin = minutes(5);   // a cluster may get a new node first
constexpr auto kServesWithin = minutes(10);  // a long log is replayed first
// A single member has no others that still run with the former spec. So that one is remembered
// until the new one has proved itself.
constexpr auto kProvenAlone = minutes(10);

bool Counts(const View& view, const MemberView& member) {
  return member.slot != nullptr && !member.leaving && view.IsVoter(member);
}

// Whether every member serves with the spec that the operator goes by.
bool IsServed(const View& view) {
  if (!view.AllQuiet() || view.voters() != view.spec().replicas) return false;
  return std::ranges::all_of(view.members(), [&](const MemberView& member) {
    const PodFacts* pod = member.pod();
    if (member.leaving || member.slot == nullptr) return true;
    if (pod == nullptr || !pod->ready || pod->terminating || pod->starts_new) return false;
    if (pod->revision != view.desired().revision) return false;
    return view.voters() > 1 || !pod->ready_changed ||
           view.now() - *pod->ready_changed >= kProvenAlone ||
           view.desired().cluster.status.update.served.empty();
  });
}

// Whether the data may not be what the former spec's server can read.
bool CannotReturnTo(const View& view, const api::ClusterSpec& former) {
  if (former.server != view.spec().server) return true;
  const std::string& newest = view.desired().cluster.status.newest_version;
  return !newest.empty() && IsOlderMinor(former.version, newest);
}

// Whether another spec can help against the symptom. A node that has no room for the pod of the
// former spec has none for this one either.
bool MayBeTheSpecs(const View& view, const MemberView& member, const api::ClusterSpec& former) {
  const Cause cause = FindEvidence(view, member).cause;
  if (cause != Cause::kNone && cause != Cause::kCrashes && cause != Cause::kDataUnusable) {
    return false;
  }
  const PodFacts& pod = *member.pod();
  const VolumeFacts* volume = member.volume();
  if (volume == nullptr || volume->terminating || volume->lost || pod.node_silent_since) {
    return false;
  }
  const auto full = static_cast<std::int32_t>(ExitCode::kDiskFull);
  if (pod.last_exit && pod.last_exit->code == full) return false;
  const api::ClusterSpec& present = view.spec();
  const bool same_place = former.resources == present.resources &&
                          former.scheduling == present.scheduling && former.pod == present.pod;
  return !pod.node.empty() || !same_place;
}

// An unneeded backup stays on record until it is deleted.
std::string PendingBackup(const Observed& observed) {
  if (observed.unneeded_backup) return observed.unneeded_backup->name;
  const PlannedBackup& backup = observed.update_backup;
  return backup.phase == api::BackupPhase::kPending ? backup.name : "";
}

// Whether it has had its chance.
bool HasFailed(const PodFacts& pod, Time now) {
  if (pod.last_exit && pod.restarts >= kCrashes) return true;
  if (!pod.created) return false;
  const auto age = now - *pod.created;
  if (pod.node.empty()) return age >= kPlacedWithin;
  if (!pod.problem.empty() && !pod.last_exit) return age >= kImagePulledWithin;
  return age >= kServesWithin;
}

}  // namespace

const MemberView* FindFailedCanary(const View& view) {
  const api::UpdateStatus& record = view.desired().cluster.status.update;
  const std::string& present = view.desired().revision;
  const bool may_go_back = view.spec().update.rollback == api::Automation::kAuto &&
                           !record.served_spec.empty() && record.served != present &&
                           view.desired().given_up.empty();
  if (!may_go_back || !view.formed() || view.desired().deleted()) return nullptr;
  const MemberView* first = nullptr;
  for (const MemberView& member : view.members()) {
    const PodFacts* pod = member.pod();
    if (!Counts(view, member) || pod == nullptr) continue;
    if (pod->revision == record.served) continue;
    if (pod->revision != present || pod->terminating || first != nullptr) return nullptr;
    first = &member;
  }
  if (first == nullptr || first->server() != nullptr || first->pod()->ready) return nullptr;
  api::ClusterSpec former = view.spec();
  if (!model::ReadPodParts(record.served_spec, former) || CannotReturnTo(view, former))
    return nullptr;
  return MayBeTheSpecs(view, *first, former) ? first : nullptr;
}

api::UpdateStatus NextUpdate(const View& view) {
  api::UpdateStatus record = view.desired().cluster.status.update;
  const bool given_up = !view.desired().given_up.empty();
  if (!given_up) {  // the user has changed the spec since, or wants it to be tried again
    record = {.served = record.served, .served_spec = record.served_spec};
  }
  record.expired_approval = NextExpiredApproval(view);
  record.pending_backup = PendingBackup(view.observed());
  record.tasks = AdmitTasks(view);
  if (IsServed(view)) {
    if (given_up || record.served == view.desired().revision) return record;
    record.served_spec = model::WritePodParts(view.spec());
    record.served = record.served_spec.empty() ? "" : view.desired().revision;
    return record;
  }
  const MemberView* first = FindFailedCanary(view);
  if (first == nullptr || !HasFailed(*first->pod(), view.now())) return record;
  record.failed = view.desired().revision;
  record.member = first->name;
  record.reason = Symptom(*first);
  record.time = view.now();
  return record;
}

std::string RollbackAdvice(const View& view) {
  return "the spec to be corrected. To try the same once more: kubectl -n " + view.desired().ns() +
         " patch etcdcluster " + view.desired().name() +
         R"( --type=merge -p '{"spec":{"update":{"rollback":"Manual"}}}')";
}

}  // namespace quorate::op::plan
