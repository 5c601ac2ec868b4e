#include "operator/pki/client_ca.h"

#include <chrono>
#include <utility>

#include "operator/pki/chains.h"

namespace quorate::op::pki {
namespace {

bool IsUsable(const tls::PemPair& pair) {
  return tls::CleanPair({.name = "", .bytes = pair.certificate}, {.name = "", .bytes = pair.key})
      .ok();
}

int AgeInSixths(const tls::PemPair& pair, api::Time now) {
  const auto facts = FactsOf(pair.certificate);
  return facts.empty() ? kExpired : SixthsElapsed(facts.front().dates, tls::kBackdated, now);
}

}  // namespace

std::string WhyClientCaIsDue(const ClientCa& ca, api::Time now) {
  if (!IsUsable(ca.current)) return "the cluster has no client CA yet";
  const int age = AgeInSixths(ca.current, now);
  if (age >= kUrgentAfter) return "the client CA expires soon and is replaced";
  if (age >= kRenewAfter && !IsUsable(ca.next)) return "the client CA needs a successor";
  return "";
}

Result<ClientCa> RenewClientCa(ClientCa ca, const api::EtcdCluster& cluster, api::Time now) {
  if (WhyClientCaIsDue(ca, now).empty()) return ca;
  if (!IsUsable(ca.next) || AgeInSixths(ca.next, now) >= kUrgentAfter) {
    ca.next = TRY(tls::MakeCertificate(
        {.common_name = cluster.meta.name + " client CA",
         .organization = "quorate",
         .hosts = {},
         .validity = std::chrono::ceil<std::chrono::hours>(cluster.spec.tls.ca_duration),
         .is_ca = true,
         .now = now,
         .usages = {tls::KeyUsage::kClient},
         .unique_subject = true}));
  }
  if (IsUsable(ca.current) && AgeInSixths(ca.current, now) < kUrgentAfter) return ca;
  ca.previous = FactsOf(ca.current.certificate).empty() ? "" : ca.current.certificate;
  ca.current = std::exchange(ca.next, {});
  return ca;
}

}  // namespace quorate::op::pki
