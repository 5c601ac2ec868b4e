// Cluster: one simulated cluster, its members, its faults and its judge.
//
// Run() lets a plan happen: faults and clients until plan.faults_until, then everything heals and
// the cluster has twenty election timeouts to accept a write and bring every live member to one
// revision (safety mode, then liveness mode). Then nobody renews leases, and they must end.
//
// Ownership: owns everything of one run.
// Thread: one.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tests/sim/cluster/checks.h"
#include "tests/sim/cluster/closing_checks.h"
#include "tests/sim/cluster/fitness_monitors.h"
#include "tests/sim/cluster/lease_checks.h"
#include "tests/sim/cluster/member.h"
#include "tests/sim/cluster/network.h"
#include "tests/sim/cluster/oracle.h"
#include "tests/sim/cluster/plan.h"
#include "tests/sim/cluster/world.h"

namespace quorate::sim::cluster {

class Clients;

struct Counts {
  std::uint64_t turns = 0;
  std::uint64_t boots = 0;
  std::uint64_t crashes = 0;
  std::uint64_t snapshots = 0;  // delivered
  std::uint64_t installs = 0;
  std::uint64_t expired = 0;  // leases
  std::uint64_t faults = 0;
  std::array<std::uint64_t, kFaultKinds> kinds{};
  std::uint64_t requests = 0;
  std::uint64_t answered = 0;
  std::uint64_t watch_events = 0;
  std::uint64_t backups = 0;     // read and found right
  std::uint64_t put_back = 0;    // old directories
  std::uint64_t owed = 0;        // of them those that lacked what had been acknowledged
  std::uint64_t recognised = 0;  // directories that went back in time
  std::uint64_t refused = 0;     // starts with a directory of somebody else, or in use
  std::uint64_t changes = 0;     // of the membership that were accepted

  std::uint64_t renewals = 0;               // acknowledged
  std::uint64_t renewals_too_late = 0;      // answered with "not found"
  std::uint64_t shortcut_renewals = 0;      // batches that a leader answered without a round
  std::uint64_t single_renewals = 0;        // answered by a leader that does not know batches
  std::uint64_t expired_after_renewal = 0;  // leases
  std::uint64_t leaders_gone = 0;           // reports by the followers of a leader that has ended
  std::uint64_t false_alarms = 0;           // the same reports, but the leader still leads
  std::uint64_t closings = 0;               // acknowledged
  std::uint64_t closed_writes = 0;          // refused by a closed cluster

  void Add(const Counts& other);
};

class Cluster {
 public:
  Cluster(const Plan& plan, std::string_view planted, bool verbose);
  ~Cluster();

  // The first violation; nothing when all is well.
  std::optional<std::string> Run();

  const Plan& plan() const { return plan_; }
  ClusterId id() const { return id_; }
  // Before its first member starts.
  void SetId(ClusterId id) { id_ = id; }
  World& world() { return world_; }
  Checks& checks() { return checks_; }
  LeaseChecks& lease_checks() { return lease_checks_; }
  ClosingChecks& closing_checks() { return closing_checks_; }
  Oracle& oracle() { return oracle_; }
  Network& network() { return network_; }
  FitnessMonitors& fitness() { return fitness_; }
  Counts& counts() { return counts_; }
  Clients& clients() { return *clients_; }
  bool healing() const { return healing_; }
  // When members told their names; an index each.
  std::map<MemberId, LogIndex>& named() { return named_; }

  Member* Find(MemberId member);
  std::vector<Member*> Present();      // not retired, by id
  Member* Pick(std::uint64_t choice);  // of Present
  Member* Leader();
  Member& Add(server::membership::Member self, std::vector<server::membership::Member> founders,
              std::set<MemberId> known);
  std::string NextName() { return "m" + std::to_string(++names_); }
  void Inject(const Fault& fault);
  // Everything that lasts ends, and nothing new happens.
  void EndFaults();
  // The clients' last write was accepted, and all members are at one revision.
  bool Converged();
  std::string WhyNotConverged();

 private:
  void Found();
  void Heal();
  void AwaitEndsOfLeases();
  void AwaitFitness();
  bool BeyondRepair();
  bool CountsRemovedVoter(Member& member, const server::raft::ConfState& state);

  const Plan plan_;
  ClusterId id_{7};
  World world_;
  Checks checks_;
  LeaseChecks lease_checks_{*this};
  ClosingChecks closing_checks_{*this};
  Oracle oracle_;
  Network network_;
  FitnessMonitors fitness_{*this};
  Counts counts_;
  int names_ = 0;
  bool healing_ = false;
  std::map<MemberId, LogIndex> named_;
  std::map<MemberId, std::unique_ptr<Member>> members_;
  std::unique_ptr<class Injector> injector_;
  std::unique_ptr<class Admin> admin_;
  std::unique_ptr<Clients> clients_;
};

}  // namespace quorate::sim::cluster
