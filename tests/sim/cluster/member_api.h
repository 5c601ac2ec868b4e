// MemberApi: what a running member serves to clients: the production services, without connections.
//
// It belongs to one run of the member's process and must not be used afterwards. Streaming services
// are omitted.
//
// Ownership: borrows the member.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "server/api/admission/components.h"
#include "server/api/context.h"
#include "server/rpc/router.h"
#include "tests/sim/cluster/member.h"
#include "tests/sim/prng.h"

namespace quorate::sim::cluster {

class MemberApi final : public server::api::Environment {
 public:
  // find: returns another member's services, or null if it serves none.
  using Find = std::function<MemberApi*(MemberId member)>;
  MemberApi(Member& member, ClusterId cluster, const server::api::Limits& limits, Find find);

  const server::rpc::Router& router() const { return router_; }
  // Reports asynchronously whether the kubelet's /readyz probe would succeed.
  void CheckReady(std::function<void(bool ready)> done);

  // api::Environment
  server::membership::Liveness liveness() const override { return member_.liveness(); }
  std::int64_t unix_seconds() const override;
  server::api::SystemFacts facts() const override { return {}; }
  server::api::ProcessFacts process() const override { return {}; }
  server::storage::Sizes sizes() const override { return member_.machine().sizes(); }
  std::vector<server::api::PeerTraffic> traffic() const override { return {}; }
  void AskLeader(std::string path, std::string body, std::string token, Answered done) override;
  void StreamSnapshot(std::shared_ptr<server::api::SnapshotSink> sink) override;
  void HashContent(std::function<void(Result<std::uint32_t>)> done) override;
  void After(std::chrono::nanoseconds delay, std::function<void()> task) override;
  bool WorkOnPassword(const std::string& client, std::function<void()> task) override;

 private:
  Member& member_;
  const Find find_;
  Prng random_;
  server::api::State context_;
  server::api::Components components_;
  server::rpc::Router router_;
};

}  // namespace quorate::sim::cluster
