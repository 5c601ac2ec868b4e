// PodServers: real members in the pods of the simulated Kubernetes.
//
// A pod runs a member of this simulator (member.h) on the disk that belongs to the pod's PVC. The
// member reads the arguments of its container with the server's own parser, finds its cluster as
// server/boot/formation.h does, and answers the operator through the production services
// (member_api.h). Clients write, read and watch all the time (clients.h).
//
//   PodServers servers(clock, seed);  // instead of sim::EtcdWorld
//   ...                               // the operator runs, pods stop, volumes are lost
//   servers.EndFaults();
//   servers.EndWrites();              // clients write one last time
//   if (servers.Agree()) servers.Judge();
//
// There is a single clock, and the members run whenever it advances. So an operator call takes as
// much simulated time as the members need for it.
//
// When a pod stops, the seed decides whether only its process exits or its machine crashes. A crash
// loses unsynced writes.
//
// Ownership: borrows the clock.
// Thread: one.
#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include "tests/sim/clock.h"
#include "tests/sim/etcd_servers.h"

namespace quorate::sim::cluster {

class PodServers final : public EtcdServers {
 public:
  // verbose: prints every event of the members.
  PodServers(Clock& clock, std::uint64_t seed, bool verbose = false);
  ~PodServers() override;

  std::optional<Exit> Start(const op::kube::Json& pod, const std::string& claim_uid) override;
  void Stop(const std::string& pod_uid) override;
  bool Running(const std::string& pod_uid) const override;
  bool Ready(const std::string& pod_uid) const override;
  std::map<std::string, Exit> Tick() override;
  void EraseVolume(const std::string& claim_uid) override;
  std::unique_ptr<etcdclient::Client> Connect(std::vector<std::string> endpoints,
                                              std::string user) override;
  std::vector<MemberInfo> members() const override;
  const std::vector<std::string>& violations() const override;

  // Injects one of the simulator's self-healing faults (plan.h) into a member, its machine or the
  // peer network, and returns its description. At most one member per run loses data.
  std::string Disturb(std::uint64_t seed);
  // Whether a fault has damaged or erased the data of a current member, noticed yet or not.
  bool HasDamagedMember() const;
  // Stops injecting faults.
  void EndFaults();

  void EndWrites();
  // Whether a write was accepted since EndWrites, and all members hold the same data.
  bool Agree();
  // Checks every response that a client got against the write history, and records violations.
  void Judge();

  struct Figures {
    std::uint64_t answered = 0;  // requests of clients
    std::uint64_t starts = 0;    // of members
    std::uint64_t added = 0;     // members that joined the running cluster
    std::uint64_t trace = 0;     // a hash of everything that happened
  };
  Figures figures() const;
  std::string Told() const;  // the members' state, for a failure message

 private:
  struct Impl;
  class Client;
  const std::unique_ptr<Impl> impl_;
};

}  // namespace quorate::sim::cluster
