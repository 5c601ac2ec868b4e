// FitnessMonitors: runs each member's fitness::Judge, as duties::FitnessMonitor does in a real
// process.
//
// A monitor has its own thread there, so here it goes on while its member is paused.
//
// Ownership: borrows the Cluster.
#pragma once

#include <cstdint>
#include <map>

#include "server/fitness/judge.h"
#include "tests/sim/cluster/member.h"

namespace quorate::sim::cluster {

class FitnessMonitors {
 public:
  explicit FitnessMonitors(Cluster& cluster) : cluster_(cluster) {}

  // Checks all members, now and from then on.
  void Run();
  server::fitness::Verdict VerdictOf(const Member& member) const;
  // Until then, or until the cluster heals, the member believes that its sound disk is stalled.
  void Mislead(MemberId member, Time until) { misled_until_[member] = until; }

 private:
  struct Monitor {
    std::uint64_t life;
    server::fitness::Judge judge;
    server::fitness::Decision last{};
  };

  void Check(Member& member, Monitor& monitor);
  server::fitness::PeerAnswer AnswerOf(MemberId asked, MemberId asking) const;

  Cluster& cluster_;
  std::map<MemberId, Monitor> monitors_;
  std::map<MemberId, Time> misled_until_;
};

}  // namespace quorate::sim::cluster
