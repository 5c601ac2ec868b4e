#include "observe/former_clients.h"

#include <algorithm>
#include <chrono>

#include "api/cluster_defaults.h"
#include "api/encryption.h"
#include "plan/rules/encrypt.h"

namespace quorate::observe {
namespace {

constexpr auto kRecent = std::chrono::minutes(10);

}  // namespace

void FindFormerClients(const plan::Desired& desired, const tls::Keychain& keychain,
                       const std::vector<tls::RunningMember>& members, plan::Time now,
                       plan::FormerClients& clients) {
  const api::Encryption phase = api::EncryptionOf(desired.cluster);
  const bool wanted = api::IsEncrypted(desired.spec());
  if (!api::AcceptsBoth(phase) || !api::Prefers(phase, wanted)) return;
  const auto named_from = plan::FormerClientsNamedFrom(desired.cluster);
  const std::vector<tls::MemberAnswer> answers = keychain.Ask(members);
  for (std::size_t i = 0; i < answers.size(); ++i) {
    if (!answers[i].callers) {
      if (clients.silent.empty()) clients.silent = members[i].name;
      continue;
    }
    for (const tls::Caller& caller : *answers[i].callers) {
      if (caller.encrypted == wanted) continue;
      clients.last = std::max(clients.last, std::optional(caller.last));
      const bool recent = caller.last + kRecent > now && caller.last >= named_from;
      if (recent) clients.from.push_back(caller.address);
    }
  }
  std::ranges::sort(clients.from);
  clients.from.erase(std::unique(clients.from.begin(), clients.from.end()), clients.from.end());
}

}  // namespace quorate::observe
