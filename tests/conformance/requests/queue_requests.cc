#include "tests/conformance/requests/queue_requests.h"

#include <utility>

#include "foundation/proto/queue.h"
#include "proto/lock.pb.h"
#include "proto/rpc.pb.h"
#include "tests/conformance/requests/boxed.h"

namespace quorate::test {
namespace {

constexpr std::int64_t kFirstLease = 200;  // the other requests use 100 to 103
constexpr std::int64_t kUnknownLease = 999;
constexpr std::int64_t kTtl = 1000;  // seconds: no lease expires during a test

}  // namespace

Step QueueRequests::Next(RandomRequests& random, int members, std::int64_t revision) {
  queued_ = queued_ || may_have_key_;
  if (std::exchange(may_have_key_, false) && created_ == 0) created_ = revision;
  Step step;
  if (!running()) {
    left_ = 3 + random.Draw(8);
    step.request = Begin(random, step.path);
  } else {
    step.request = left_ == 1 ? End(step.path) : Make(random, step.path);
  }
  --left_;
  step.member = static_cast<int>(random.Draw(members));
  return step;
}

QueueRequests::MessagePtr QueueRequests::Begin(RandomRequests& random, std::string& path) {
  lease_ = kFirstLease + random.Draw(3);
  name_ = "queue" + std::to_string(lease_);
  created_ = 0;
  queued_ = false;
  path = "/etcdserverpb.Lease/LeaseGrant";
  etcdserverpb::LeaseGrantRequest grant;
  grant.set_id(lease_);
  grant.set_ttl(kTtl);
  return Boxed(grant);
}

QueueRequests::MessagePtr QueueRequests::End(std::string& path) const {
  path = "/etcdserverpb.Lease/LeaseRevoke";
  etcdserverpb::LeaseRevokeRequest revoke;
  revoke.set_id(lease_);
  return Boxed(revoke);
}

QueueRequests::MessagePtr QueueRequests::Make(RandomRequests& random, std::string& path) {
  path = "/v3electionpb.Election/";
  switch (random.Draw(7)) {
    case 0:
      return MakeLock(random, path);
    case 1: {
      path = "/v3lockpb.Lock/Unlock";
      v3lockpb::UnlockRequest unlock;
      if (random.Draw(8) > 0) unlock.set_key(proto::WaiterKey(name_, lease_));
      created_ = 0;
      queued_ = queued_ && unlock.key().empty();
      return Boxed(unlock);
    }
    case 2:
    case 3:
      return MakeCampaign(random, path);
    case 4: {
      path += "Proclaim";
      v3electionpb::ProclaimRequest proclaim;
      if (random.Draw(8) > 0) *proclaim.mutable_leader() = Leader(random);
      proclaim.set_value(std::to_string(random.Draw(3)));
      queued_ = true;  // with revision 0, it creates the key
      return Boxed(proclaim);
    }
    case 5: {
      path += "Resign";
      v3electionpb::ResignRequest resign;
      if (random.Draw(8) > 0) *resign.mutable_leader() = Leader(random);
      if (resign.leader().rev() == created_) created_ = 0;
      return Boxed(resign);
    }
    default: {
      path += "Leader";
      v3electionpb::LeaderRequest leader;
      leader.set_name(name_);
      return Boxed(leader);
    }
  }
}

QueueRequests::MessagePtr QueueRequests::MakeLock(RandomRequests& random, std::string& path) {
  path = "/v3lockpb.Lock/Lock";
  v3lockpb::LockRequest lock;
  lock.set_name(name_);
  lock.set_lease(random.Draw(8) > 0 && !queued_ ? lease_ : kUnknownLease);
  may_have_key_ = lock.lease() == lease_;
  return Boxed(lock);
}

QueueRequests::MessagePtr QueueRequests::MakeCampaign(RandomRequests& random, std::string& path) {
  path += "Campaign";
  v3electionpb::CampaignRequest campaign;
  campaign.set_name(name_);
  campaign.set_lease(random.Draw(8) > 0 ? lease_ : kUnknownLease);
  campaign.set_value(std::to_string(random.Draw(3)) + "." + std::to_string(left_));
  may_have_key_ = campaign.lease() == lease_;
  return Boxed(campaign);
}

// Always pass a lease, or the servers would choose different ones.
v3electionpb::LeaderKey QueueRequests::Leader(RandomRequests& random) const {
  v3electionpb::LeaderKey leader;
  leader.set_name(name_);
  if (random.Draw(12) > 0) leader.set_key(proto::WaiterKey(name_, lease_));
  leader.set_rev(random.Draw(5) > 0 ? created_ : random.Draw(4));
  leader.set_lease(random.Draw(12) > 0 ? lease_ : kUnknownLease);
  return leader;
}

}  // namespace quorate::test
