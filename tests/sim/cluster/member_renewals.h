// MemberRenewals: the server's own code for lease renewals, in one simulated process.
//
// It runs api::RenewalForwarder and the leader's side in api/coordination/lease_renewal.h. Only the
// HTTP between them is a stand-in, which follows peerclient::LeaderClient and the routes in
// listeners/peer_port.cc.
//
// Ownership: borrows the Cluster and the Member; must outlive the member's driver.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "server/api/context.h"
#include "server/api/coordination/renewal_forwarder.h"
#include "tests/sim/cluster/plan.h"

namespace quorate::sim::cluster {

class Cluster;
class Member;

class MemberRenewals final : public server::api::Environment {
 public:
  MemberRenewals(Cluster& cluster, Member& member);

  // A client's renewal. `done` is not called after the process has ended.
  void Renew(LeaseId lease, server::api::RenewalForwarder::Done done);
  // When the last renewal of any lease arrived, by the member's clock.
  io::Clock::Instant last_arrival() const { return last_arrival_; }

  void AskLeader(std::string path, std::string body, std::string token, Answered done) override;
  void After(std::chrono::nanoseconds delay, std::function<void()> task) override;

  // Renewals use none of these.
  server::membership::Liveness liveness() const override { return {}; }
  std::int64_t unix_seconds() const override { return 0; }
  server::api::SystemFacts facts() const override { return {}; }
  server::api::ProcessFacts process() const override { return {}; }
  server::storage::Sizes sizes() const override { return {}; }
  std::vector<server::api::PeerTraffic> traffic() const override { return {}; }
  void StreamSnapshot(std::shared_ptr<server::api::SnapshotSink> /*sink*/) override {}
  void HashContent(std::function<void(Result<std::uint32_t>)> /*done*/) override {}
  bool WorkOnPassword(const std::string& /*client*/, std::function<void()> /*task*/) override {
    return false;
  }

 private:
  struct Request {
    std::string target;
    std::string body;
    Answered done;
    io::Clock::Instant deadline;
  };

  void Ask(const Request& request);
  void Post(MemberId leader, const Request& request, Answered done);
  void Serve(const std::string& target, const std::string& body, const Answered& done);

  Cluster& cluster_;
  Member& member_;
  server::api::State state_;
  server::api::RenewalForwarder forwarder_;
  io::Clock::Instant last_arrival_;
};

}  // namespace quorate::sim::cluster
