// Asked between IdentityConflict and Hibernate: everything around the members. The finalizer, the
// owner references, the Services, the NetworkPolicy, the certificates, the record of the cluster
// id, the disruption budget, the labels on volumes and pods. None of these steps disturbs a member.
#include <algorithm>
#include <chrono>

#include "foundation/base/bytes.h"
#include "operator/api/names.h"
#include "operator/cluster/plan/evidence.h"
#include "operator/cluster/plan/placement.h"
#include "operator/cluster/plan/rules/bootstrap.h"
#include "operator/cluster/plan/rules/compare_copies.h"
#include "operator/cluster/plan/rules/verdicts.h"

namespace quorate::op::plan {
namespace {

constexpr PlanMaker kSurroundings{"surroundings", api::Operation::kNone};

// The budget of a single voter holds a drain until a fresh member on another node has taken its
// place (Move). If that cannot happen, there is no budget, because the drain would never end; the
// evicted pod then comes back on its volume, after a fresh member that came in vain has made room.
// In clusters of the first release (api::Defaults) it holds every drain, as it always did.
bool HoldsDrainOfOnlyVoter(const View& view) {
  if (!view.spec().scheduling.rebalance) return true;
  if (view.spec().replicas != 1 || !MovesMembers(view)) return false;
  if (view.observed().member_nodes < 2) return false;
  for (const MemberView& other : view.members()) {
    if (other.leaving && other.pod() && !other.pod()->node_silent_since) return true;
  }
  const MemberView* member = OnCordonedNode(view);
  return member == nullptr || (member->healthy && CanMoveAway(view, *member));
}

// The budget already counts a learner that waits for its promotion. So the budget rises before the
// number of voters does, and falls after it. While a volume claim is being deleted, no member may
// be evicted, because an eviction could delete data. Members that the operator did not add are not
// in the budget; those that answer are part of the quorum.
std::int32_t BudgetWanted(const View& view) {
  if (!view.spec().disruption.pdb) return 0;
  const int voters = view.voters() + (view.learners() > 0 ? 1 : 0);
  if (view.Doomed()) return voters;
  if (voters == 1) return HoldsDrainOfOnlyVoter(view) ? 1 : 0;
  return std::max(0, View::Quorum(voters) - view.healthy_strangers());
}

std::string WhyBudget(const View& view, std::int32_t wanted) {
  if (!view.spec().disruption.pdb) return "disruption.pdb is false";
  if (wanted == 0 && view.strangers() > 0)
    return "the members of the source cluster form a quorum by themselves";
  if (wanted == 0)
    return "the only voter may be evicted, because its pod restarts on the same volume";
  if (view.Doomed()) {
    return "no member may be evicted while the PVC of " + view.Doomed()->name + " is being deleted";
  }
  if (wanted == 1 && view.strangers() == 0 && MovesMembers(view)) {
    return "a drain waits until the only member has been replaced by one on another node";
  }
  return "evictions must leave at least " + Count(wanted, "voter") + " running to keep quorum";
}

Verdict NameVolume(const View& view) {
  for (const MemberView& member : view.members()) {
    const VolumeFacts* volume = member.volume();
    if (volume == nullptr || member.leaving || !volume->member_id.empty()) continue;
    if (!member.healthy || !FailureEvidence(view, member).empty()) continue;
    return kSurroundings.Act(
        BindVolume{member.name, volume->uid, view.cluster_id(), member.listed->id}, member.name,
        "its volume now holds the data of member " + ToHex(member.listed->id.value) +
            " and must never be used by another member");
  }
  return std::nullopt;
}

// Whether the others are no quorum without this member. A leaving one then keeps the label that
// protects its pod from evictions.
bool IsNeeded(const View& view, const MemberView& member) {
  const int others = view.healthy_voters() - (member.healthy ? 1 : 0);
  return others < View::Quorum(view.voters());
}

Verdict AdmitClients(const View& view) {
  if (!view.formed() || !view.list_known() || view.observed().auth_is_open) return std::nullopt;
  for (const MemberView& member : view.members()) {
    const VolumeFacts* volume = member.volume();
    if (volume == nullptr || !volume->restored) continue;
    return kSurroundings.Act(RecordRestore{volume->name, volume->uid, std::nullopt}, member.name,
                             "the restored data has the authentication that spec.auth asks for");
  }
  return std::nullopt;
}

Verdict NamePod(const View& view) {
  for (const MemberView& member : view.members()) {
    const PodFacts* pod = member.pod();
    if (pod == nullptr || pod->terminating || member.listed == nullptr) continue;
    const bool stays = !member.leaving || IsNeeded(view, member);
    const bool serves = view.formed() && member.voter() && !pod->starts_new && stays;
    const char* role = RoleLabelOf(view, serves);
    if (pod->role == role) continue;
    if (serves && pod->role == "voter" && model::HoldsClients(view.desired().history) &&
        KeepsItsClients(view))
      continue;
    return kSurroundings.Act(
        LabelPod{pod->name, pod->uid, role}, member.name,
        serves && member.leaving
            ? "its vote is needed for its own removal, so its pod must not be evicted"
            : "only voters that are not being removed serve clients and count in the "
              "PodDisruptionBudget");
  }
  return std::nullopt;
}

Verdict EnsureBudget(const View& view) {
  if (!view.formed() || view.voters() == 0) return std::nullopt;
  const std::int32_t wanted = BudgetWanted(view);
  const std::int32_t present = view.observed().budget.value_or(0);
  if (present == wanted) return std::nullopt;
  // A single voter that does not answer cannot move, so it must not hold a drain.
  const bool releases = view.spec().replicas == 1 && present == 1 && wanted == 0;
  if (!view.list_known() && !releases) return std::nullopt;
  return kSurroundings.Act(SetDisruptionBudget{wanted}, "", WhyBudget(view, wanted));
}

Verdict EnsureServicesOf(const View& view) {
  const Observed& observed = view.observed();
  if (observed.peer_service && observed.client_service) return std::nullopt;
  return kSurroundings.Act(EnsureServices{}, "",
                           "members and clients need Services to find each other");
}

Verdict EnsureOwners(const View& view) {
  const std::vector<ObjectName>& unowned = view.observed().identity.unowned;
  if (unowned.empty()) return std::nullopt;
  return kSurroundings.Act(AdoptObjects{unowned}, "",
                           "the EtcdCluster becomes the owner of " +
                               Count(static_cast<int>(unowned.size()), "re-created object"));
}

// A policy that cannot be kept holds up nothing: the status has a condition for it.
Verdict EnsureNetworkPolicyOf(const View& view) {
  const NetworkPolicyFacts& policy = view.observed().network_policy;
  if (policy.right || !policy.problem.empty()) return std::nullopt;
  return kSurroundings.Act(
      EnsureNetworkPolicy{}, "",
      policy.asked.empty()
          ? "networkPolicy.enabled is false, so the cluster's NetworkPolicy is deleted"
          : "spec.networkPolicy allows connections only from members, the operator, backups and "
            "the cluster's clients");
}

// Before any pod is made, because a pod waits for the Secrets that it mounts.
Verdict EnsureCertificatesOf(const View& view) {
  const CertificateFacts& certificates = view.observed().certificates;
  if (!certificates.problem.empty()) {
    const char* what = "certificates for clients and members are not available";
    const std::string usable = "usable certificates: " + certificates.problem;
    // Without them the first pod would never start. cert-manager issues them by itself, and nobody
    // tells the operator when it has.
    if (!view.formed() && view.spec().tls.mode == api::TlsMode::kCertManager) {
      Plan wait = kSurroundings.Wait<WaitingExclusively>("", what, usable);
      wait.look_again = view.now() + std::chrono::seconds(3);
      return wait;
    }
    if (!view.formed()) return kSurroundings.Stop(what, usable);
    return kSurroundings.Wait("", what, usable);
  }
  if (certificates.due.empty()) return std::nullopt;
  return kSurroundings.Act(EnsureCertificates{}, "", certificates.due);
}

// The steps that protect identities. No other rule may run before them, even if the API server
// refuses one.
Verdict Identify(const View& view) {
  const Observed& observed = view.observed();
  if (!observed.has_finalizer) {
    return kSurroundings.Act(
        AddFinalizer{}, "", "the finalizer lets the operator clean up when the cluster is deleted");
  }
  if (!observed.service_problem.empty()) {
    return kSurroundings.Stop(observed.service_problem,
                              "that object to be deleted, or the cluster to be given another name");
  }
  if (!view.formed()) return std::nullopt;
  if (ParseHex(observed.annotated_cluster_id).value_or(0) != view.cluster_id().value) {
    return kSurroundings.Act(
        LatchClusterId{view.cluster_id()}, "",
        "the cluster was bootstrapped; recording its ID prevents a second bootstrap");
  }
  return NameVolume(view);
}

// The other steps only serve clients and drains. If the API server refuses one of them, members are
// still recreated, replaced and scaled.
Verdict Find(const View& view) {
  if (Verdict identity = Identify(view)) return identity;
  Verdict wait;
  for (const Rule part : {ReadRevision, EnsureOwners, EnsureServicesOf, EnsureNetworkPolicyOf,
                          EnsureCertificatesOf, AdmitClients, EnsureBudget, NamePod}) {
    Verdict verdict = WaitIfRefused(view, part(view));
    if (verdict && verdict->step()) return verdict;
    if (verdict && !wait) wait = std::move(verdict);
  }
  return wait;
}

}  // namespace

Verdict Surroundings(const View& view) {
  Verdict verdict = Find(view);
  // Bootstrap recognises by this operation that the seed's pod is being made again. So every status
  // written until then must have it.
  if (verdict && (IsToBeSealed(view) || Sealing(view) != nullptr)) {
    verdict->operation = api::Operation::kBootstrap;
  }
  return verdict;
}

}  // namespace quorate::op::plan
