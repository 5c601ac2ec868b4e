// LiveWorld: the real ClusterWorld, built from observe/ and act/.
//
// Ownership: borrows everything.
// Thread: as for Observer and Actor.
#pragma once

#include "operator/app/member_status.h"
#include "operator/cluster/act/actor.h"
#include "operator/cluster/observe/observer.h"
#include "operator/controllers/cluster/cluster_world.h"

namespace quorate::op::app {

class LiveWorld final : public controllers::cluster::ClusterWorld {
 public:
  LiveWorld(observe::Observer& observer, MemberStatusCache& versions, act::Actor& actor)
      : observer_(observer), versions_(versions), actor_(actor) {}

  Result<plan::Observed> Observe(const plan::Desired& desired, kube::Reader& reader) override {
    auto observed = observer_.Observe(desired, reader);
    if (!observed.ok()) return observed;
    versions_.Fill(desired.uid(), *observed, desired.spec().storage.auto_grow.has_value());
    versions_.FillKnownVoters(desired, *observed);
    return observed;
  }
  Status Act(const plan::Desired& desired, const plan::Observed& observed,
             const plan::Step& step) override {
    return actor_.Act(desired, observed, step);
  }

 private:
  observe::Observer& observer_;
  MemberStatusCache& versions_;
  act::Actor& actor_;
};

}  // namespace quorate::op::app
