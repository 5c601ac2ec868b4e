#include "operator/cluster/status/encryption_status.h"

#include <algorithm>

#include "operator/cluster/plan/rules/encrypt.h"
#include "operator/cluster/plan/rules/rules.h"
#include "operator/model/encryption.h"

namespace quorate::op::status {
namespace {

constexpr std::size_t kAddressesMax = 10;

}  // namespace

// The plan may be about something more urgent, so this asks the Encrypt rule directly what it is
// waiting for.
api::EncryptionStatus EncryptionStatusOf(const plan::View& view) {
  api::EncryptionStatus status;
  status.phase = model::EncryptionOf(view.desired().cluster);
  if (const plan::Verdict verdict = plan::Encrypt(view)) status.waiting_for = verdict->waiting_for;
  const std::vector<std::string>& from = view.observed().former_clients.from;
  status.clients = static_cast<std::int32_t>(from.size());
  status.from = from;
  status.from.resize(std::min(from.size(), kAddressesMax));
  if (model::AcceptsBoth(status.phase)) status.last_client = plan::LastFormerClient(view);
  return status;
}

}  // namespace quorate::op::status
