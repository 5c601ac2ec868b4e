// LocalMember: our state machine alone, asked as a client would: no raft, no network.
//
// Every request takes the way it takes in a member: checked as the api does, encoded as an entry,
// applied, committed, and its answer decoded.
#pragma once

#include <memory>
#include <string>

#include "proto/rpc.pb.h"
#include "server/apply/applier.h"
#include "server/apply/request.h"
#include "server/storage/memory_backend.h"
#include "server/watch/hub.h"
#include "tests/sim/clock.h"
#include "tests/sim/prng.h"

namespace quorate::test {

class LocalMember final : public server::apply::Waiters {
 public:
  LocalMember();

  Result<etcdserverpb::RangeResponse> Range(const etcdserverpb::RangeRequest& request);
  Result<etcdserverpb::PutResponse> Put(const etcdserverpb::PutRequest& request);
  Result<etcdserverpb::DeleteRangeResponse> DeleteRange(
      const etcdserverpb::DeleteRangeRequest& request);
  Result<etcdserverpb::TxnResponse> Txn(const etcdserverpb::TxnRequest& request);
  Result<etcdserverpb::CompactionResponse> Compact(std::int64_t revision);
  Result<etcdserverpb::LeaseGrantResponse> LeaseGrant(std::int64_t id, std::int64_t ttl);
  Result<etcdserverpb::LeaseRevokeResponse> LeaseRevoke(std::int64_t id);
  Result<server::mvcc::HashTask::Hash> HashKv(std::int64_t revision);

  server::mvcc::Store& store() { return *store_; }
  server::watch::Hub& hub() { return *hub_; }
  server::lease::Lessor& lessor() { return lessor_; }

  bool Waits(std::uint64_t) const override { return true; }

 private:
  template <typename Response>
  Result<Response> Propose(server::apply::RequestField field, const std::string& message);

  sim::Clock clock_;
  sim::Prng random_{1};
  server::auth::Tokens tokens_{clock_, random_};
  server::storage::MemoryBackend backend_{std::make_shared<server::storage::MemoryStorage>()};
  server::storage::Batch batch_;
  server::lease::Lessor lessor_{{}, clock_};
  server::membership::Cluster cluster_{ClusterId{1}, 1};
  std::unique_ptr<server::mvcc::Store> store_;
  std::unique_ptr<server::watch::Hub> hub_;
  std::unique_ptr<server::apply::Applier> applier_;
  std::uint64_t index_ = 0;
};

}  // namespace quorate::test
