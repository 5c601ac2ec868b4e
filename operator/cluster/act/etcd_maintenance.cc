// Steps that only members of etcd's own need: their stores grow until they are defragmented, and
// they go back to an older version only if the cluster was prepared for it.
#include <chrono>

#include "operator/cluster/act/steps.h"

namespace quorate::op::act {
namespace {

// A store of some gigabytes takes longer. etcd finishes the work although nobody waits for it, and
// the next pass sees that the member does not answer yet.
constexpr std::chrono::seconds kWaitsFor{20};

const plan::Slot* FindAnswering(const Context& context, const std::string& name) {
  for (const plan::Slot& slot : context.observed.slots) {
    const bool answers = slot.server && slot.pod && !slot.pod->endpoint.empty();
    if (slot.object.meta.name == name && answers) return &slot;
  }
  return nullptr;
}

}  // namespace

Status Do(const Context& context, const plan::Defragment& step) {
  const plan::Slot* slot = FindAnswering(context, step.slot);
  if (slot == nullptr) return OutOfDate("member " + step.slot + " does not answer");
  const auto etcd = TRY(context.Etcd());
  etcdclient::CallOptions options = context.Call();
  options.timeout = kWaitsFor;
  const auto done = etcd->Defragment(slot->pod->endpoint, options);
  if (done.ok() || done.error().code == Code::kDeadlineExceeded) return {};
  return Annotate(done.error(), "defragment member " + step.slot);
}

// etcd refuses a second request while the first one is carried out. The members' storage versions
// show when that is done.
Status Do(const Context& context, const plan::AllowDowngrade& step) {
  const auto etcd = TRY(context.Etcd());
  const auto done =
      etcd->Downgrade(etcdserverpb::DowngradeRequest::ENABLE, step.version, context.Call());
  if (done.ok() || done.error().message.find("downgrade job in progress") != std::string::npos) {
    return {};
  }
  return Annotate(done.error(), "allow a downgrade to " + step.version);
}

}  // namespace quorate::op::act
