// Steps that only etcd members need: their databases do not shrink until they are defragmented, and
// they can be downgraded only after the downgrade is enabled.
#include <chrono>

#include "operator/cluster/act/steps.h"

namespace quorate::op::act {
namespace {

// A database of several gigabytes takes longer. etcd finishes the work even if the client stops
// waiting, and the next pass sees that the member is not responding yet.
constexpr std::chrono::seconds kDefragmentTimeout{20};

const plan::Slot* FindResponding(const Context& context, const std::string& name) {
  for (const plan::Slot& slot : context.observed.slots) {
    const bool answers = slot.server && slot.pod && !slot.pod->endpoint.empty();
    if (slot.object.meta.name == name && answers) return &slot;
  }
  return nullptr;
}

}  // namespace

Status Do(const Context& context, const plan::Defragment& step) {
  const plan::Slot* slot = FindResponding(context, step.slot);
  if (slot == nullptr) return OutOfDate("member " + step.slot + " is not responding");
  const auto etcd = TRY(context.Etcd());
  etcdclient::CallOptions options = context.Call();
  options.timeout = kDefragmentTimeout;
  options.one_round = true;
  const auto done = etcd->Defragment(slot->pod->endpoint, options);
  if (done.ok() || done.error().code == Code::kDeadlineExceeded) return {};
  return Annotate(done.error(), "defragment member " + step.slot);
}

// etcd rejects a second request while the first one is in progress. The members' storage versions
// show when it is done.
Status Do(const Context& context, const plan::AllowDowngrade& step) {
  const auto etcd = TRY(context.Etcd());
  const auto done =
      etcd->Downgrade(etcdserverpb::DowngradeRequest::ENABLE, step.version, context.Call());
  if (done.ok() || done.error().message.find("downgrade job in progress") != std::string::npos) {
    return {};
  }
  return Annotate(done.error(), "enable a downgrade to " + step.version);
}

}  // namespace quorate::op::act
