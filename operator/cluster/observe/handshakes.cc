#include "operator/cluster/observe/handshakes.h"

#include <algorithm>

#include "operator/cluster/plan/view.h"

namespace quorate::op::observe {

std::string FindTlsProblem(const plan::Desired& desired, const plan::Observed& observed,
                           plan::Time now) {
  const auto failed = [](const plan::Slot& slot) { return !slot.tls_error.empty(); };
  const auto first = std::ranges::find_if(observed.slots, failed);
  if (first == observed.slots.end()) return "";
  const plan::View view(desired, observed, now);
  if (view.HasQuorum()) return "";
  std::string names;
  int running = 0;
  for (const plan::MemberView& member : view.members()) {
    const bool rejects = member.slot != nullptr && failed(*member.slot);
    if (rejects) names += (names.empty() ? "" : ", ") + member.name;
    if (view.IsVoter(member) && (rejects || member.server() != nullptr)) ++running;
  }
  // Too few members are running for a quorum, regardless of the handshakes.
  if (view.formed() && running < plan::View::Quorum(view.voters())) return "";
  return "the operator's TLS handshake with " + names + " fails (" + first->tls_error + ")";
}

}  // namespace quorate::op::observe
