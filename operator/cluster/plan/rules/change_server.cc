// ChangeServer: members run a different server than spec.server requests. They are replaced one at
// a time (succession.h), the leader last. etcd and Quorate's server cannot read each other's data
// directories, but they work together in one cluster, so each new member gets its data from the
// others while they keep serving. This rule runs before GrowVolumes.
//
// The change passes the gate (gate.h) like any other update.
#include <string>

#include "operator/api/release.h"
#include "operator/cluster/plan/rules/bootstrap.h"
#include "operator/cluster/plan/rules/succession.h"
#include "operator/cluster/plan/server_kind.h"
#include "operator/cluster/plan/update.h"
#include "operator/model/encryption.h"

namespace quorate::op::plan {
namespace {

constexpr const char* kServerRule = "change the server";
constexpr PlanMaker kChange{kServerRule, api::Operation::kMove};
constexpr PlanMaker kChangeLater{kServerRule, api::Operation::kNone};  // not in progress

// Quorate members keep the cluster version of the etcd that they replaced, and an older etcd exits
// when it joins them.
Verdict RefuseOlderEtcd(const View& view, const MemberView& next) {
  if (view.spec().server != api::ServerKind::kEtcd) return std::nullopt;
  for (const MemberView& member : view.members()) {
    if (!member.voter() || member.server() == nullptr) continue;
    const api::Release needed = api::ReleaseOf(member.server()->storage_version).Minor();
    if (needed <= api::ReleaseOf(view.spec().version).Minor()) continue;
    const std::string minor = std::to_string(needed.major) + "." + std::to_string(needed.minor);
    return kChangeLater.Wait<WaitingForUser>(
        next.name,
        "etcd " + view.spec().version + " cannot join, because the cluster version is " + minor,
        "spec.version to be a release of etcd " + minor +
            "; you can downgrade once all members run it");
  }
  return std::nullopt;
}

Verdict Change(const View& view, const MemberView& member) {
  if (Verdict refusal = RefuseOlderEtcd(view, member)) return refusal;
  const std::string why = ServerChangeProgress(view) + "; " + member.name + " is replaced next";
  if (Verdict retry = AwaitRetry(view, kChange, member, why)) return retry;
  const bool to_etcd = view.spec().server == api::ServerKind::kEtcd;
  if (to_etcd && model::AcceptsBoth(model::EncryptionOf(view.desired().cluster))) {
    Plan wait = kChangeLater.Wait(member.name, why,
                                  "clients to use only TLS or only plaintext (status.encryption), "
                                  "because etcd cannot accept both");
    if (view.spec().tls.plaintext_clients == api::PlaintextClients::kAllow)
      wait.outcome = WaitingForUser();
    return wait;
  }
  return CreateSuccessor(view, kChange, member, Disruption::kServerChange, why);
}

}  // namespace

Verdict ChangeServer(const View& view) {
  if (!view.formed() || !view.list_known() || view.active() > view.spec().replicas) {
    return std::nullopt;
  }
  const MemberView* next = nullptr;
  for (const MemberView& member : view.members()) {
    if (member.leaving || member.successor || !HasOtherServer(view, member)) continue;
    if (!member.voter() || !member.healthy || member.doomed) continue;
    if (next == nullptr || next->leader) next = &member;
  }
  if (next == nullptr || IsToBeSealed(view)) return std::nullopt;
  return WaitIfRefused(view, Change(view, *next));
}

}  // namespace quorate::op::plan
