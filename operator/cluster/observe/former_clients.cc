#include "operator/cluster/observe/former_clients.h"

#include <algorithm>
#include <chrono>

#include "operator/api/cluster_defaults.h"
#include "operator/cluster/plan/rules/encrypt.h"
#include "operator/model/encryption.h"

namespace quorate::op::observe {
namespace {

constexpr auto kRecent = std::chrono::minutes(10);

}  // namespace

void FindFormerClients(const plan::Desired& desired, const pki::CertificateStore& cert_store,
                       const std::vector<pki::RunningMember>& members, plan::Time now,
                       plan::FormerClients& clients) {
  const api::Encryption phase = model::EncryptionOf(desired.cluster);
  const bool wanted = api::IsEncrypted(desired.spec());
  if (!model::AcceptsBoth(phase) || !model::Prefers(phase, wanted)) return;
  const auto named_from = plan::FormerClientsNamedFrom(desired.cluster);
  const std::vector<pki::MemberReport> answers = cert_store.Ask(members);
  for (std::size_t i = 0; i < answers.size(); ++i) {
    if (!answers[i].callers) {
      if (clients.silent.empty()) clients.silent = members[i].name;
      continue;
    }
    for (const pki::Caller& caller : *answers[i].callers) {
      if (caller.encrypted == wanted) continue;
      clients.last = std::max(clients.last, std::optional(caller.last));
      const bool recent = caller.last + kRecent > now && caller.last >= named_from;
      if (recent) clients.from.push_back(caller.address);
    }
  }
  std::ranges::sort(clients.from);
  clients.from.erase(std::unique(clients.from.begin(), clients.from.end()), clients.from.end());
}

}  // namespace quorate::op::observe
