// TlsHandshake: members are running, but the operator's TLS handshakes with them fail. That says
// nothing about their quorum, so the status reports the handshake failure, and no member is
// removed. This rule runs before QuorumLost.
//
// Quorate's server reloads changed certificates by itself. etcd reads its CAs only at startup: if
// the CA and the members' Secret were lost together, it rejects the operator and its peers until it
// is restarted. Roll would wait for a quorum that the operator cannot see, so this rule restarts
// it.
#include <algorithm>

#include "operator/cluster/plan/rules/verdicts.h"

namespace quorate::op::plan {
namespace {

constexpr PlanMaker kHandshake{"TLS handshake", api::Operation::kBlocked};
constexpr PlanMaker kReloadCas{"TLS handshake", api::Operation::kRecreate};

Verdict RestartWithCurrentCas(const View& view) {
  const CertificateFacts& certificates = view.observed().certificates;
  const auto starts = [&view](const MemberView& member) {
    return view.IsVoter(member) && (member.pod() == nullptr || member.pod()->endpoint.empty());
  };
  if (!certificates.problem.empty() || !certificates.due.empty() ||
      std::ranges::any_of(view.members(), starts)) {
    return std::nullopt;
  }
  for (const MemberView& member : view.members()) {
    const PodFacts* pod = member.pod();
    if (pod == nullptr || member.slot->tls_error.empty() || member.doomed) continue;
    if (pod->authorities.empty() || pod->authorities == certificates.authorities) continue;
    return WaitIfRefused(
        view, kReloadCas.Act(DeletePod{pod->name, pod->uid, PodOf(view, member)}, member.name,
                             member.name + " rejects the current certificates, and etcd reads a " +
                                 "new CA only when it starts",
                             {"CreatePod " + member.name}));
  }
  return std::nullopt;
}

}  // namespace

Verdict TlsHandshake(const View& view) {
  if (!view.formed() || view.HasQuorum()) return std::nullopt;
  if (Verdict restart = RestartWithCurrentCas(view)) return restart;
  if (view.observed().tls_problem.empty()) return std::nullopt;
  const CertificateFacts& certificates = view.observed().certificates;
  const std::string& cause =
      certificates.problem.empty() ? certificates.defect : certificates.problem;
  return kHandshake.Wait(
      "", view.observed().tls_problem + "; the members may still be serving, and none is removed",
      cause.empty() ? "the members to reload their certificates, which takes up to two minutes"
                    : "usable certificates: " + cause);
}

}  // namespace quorate::op::plan
