// Components: the objects in which a member's services keep their own state.
//
// Ownership: must outlive the last call, like everything that a Context points to.
// Thread: as each of them says.
#pragma once

#include <atomic>

#include "server/api/admission/quota_enforcer.h"
#include "server/api/context.h"

namespace quorate::server::api {

class Components {
 public:
  void AttachTo(Context& context) {
    context.usage = &usage_;
    context.fitness = &fitness_;
    context.quotas = &quotas_;
    context.polls_without_leader = &polls_without_leader_;
  }

 private:
  Usage usage_;
  PublishedFitness fitness_;
  QuotaEnforcer quotas_;
  std::atomic<int> polls_without_leader_ = 0;
};

}  // namespace quorate::server::api
