// Scene: the whole operator in one thread, beside a simulated Kubernetes that runs simulated etcd.
//
// The wiring, the controllers, the planner, the steps and the status are the production code. Each
// round takes one simulated second. An operator that has crashed is restarted in the next round.
// The cluster is EtcdCluster default/a, unless the test changes cluster_ref.
//
// Thread: one.
#pragma once

#include <functional>
#include <list>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "operator/app/wiring.h"
#include "tests/operator/app/fault_injector.h"
#include "tests/sim/clock.h"
#include "tests/sim/etcd_world.h"
#include "tests/sim/kube_api.h"
#include "tests/sim/kube_nodes.h"
#include "tests/sim/prng.h"

namespace quorate::op::app {

class Scene {
 public:
  // Makes the servers that run in the pods, instead of the model of etcd. They share the clock.
  using MakeServers = std::function<std::unique_ptr<sim::EtcdServers>(sim::Clock& clock)>;
  explicit Scene(std::uint64_t seed = 1, const MakeServers& make_servers = {});

  void StartOperator();
  void StopOperator();
  // Starts a second operator, which runs alongside the first.
  void StartSecondOperator();

  // Advances the whole simulation by one second.
  void Second();
  bool Until(const std::function<bool()>& condition, int seconds = 900);
  void Pass(int seconds);

  // Creates the cluster with this many members, or scales it.
  void Apply(int replicas);
  void Put(const kube::Resource& resource, const std::string& name, kube::Json spec);
  void ChangeSpec(const std::function<void(kube::Json& spec)>& change);
  void Annotate(const std::string& key, const std::string& value);

  kube::Json Cluster() const;
  kube::Json Get(const kube::Resource& resource, const std::string& name) const;
  // The status of this condition, or "" if it is absent.
  std::string Condition(const std::string& type) const;
  std::string ConditionOf(const kube::Resource& resource, const std::string& name,
                          const std::string& type) const;
  // Whether the requested number of voters is serving, and the operator has nothing left to do.
  bool Settled(std::size_t voters) const;
  std::string Diagnostics() const;  // the status and the violations, for a test's message
  std::string Violations() const;   // of data safety
  std::vector<std::string> Names(const kube::Resource& resource) const;
  std::map<std::string, std::uint64_t> Ids() const;  // of the members, by name
  std::string Metrics() const { return operators_.front()->wiring->metrics().Render(); }
  kube::Reader& cached() { return operators_.front()->wiring->loops().caches(); }
  sim::Clock& clock() { return clock_; }
  sim::EtcdServers& servers() { return servers_; }
  // Belongs to the running operator, and is replaced when that restarts.
  FaultInjector& faults() { return *operators_.front()->faults; }

  static inline const kube::ObjectRef kRef{"default", "a"};
  kube::ObjectRef cluster_ref = kRef;
  // Modifies a member's status response; may be empty.
  std::function<void(MemberReport&)> amend_answer;
  std::function<void()> after_each_second;            // for invariants; may be empty
  std::function<std::string()> archiver_status;       // what an archive pod reports; may be empty
  model::OperatorImage own_image{"quorate"};          // of the operators that start from now on
  bool blocks_client_ports = false;                   // for the operator, as a NetworkPolicy would
  std::vector<std::string> watched_namespaces;        // of the operators that start from now on
  std::string operator_namespace = "quorate-system";  // likewise
  bool leader_elect = false;
  int deaths = 0;
  bool rests = true;  // no operator has looped without ever becoming idle

 private:
  struct Process {
    std::unique_ptr<FaultInjector> faults;
    std::unique_ptr<Wiring> wiring;
  };
  std::unique_ptr<Process> MakeOperator();
  void UpdateClientPorts();

  sim::Clock clock_;
  sim::Prng random_;
  int starts_ = 0;
  std::set<std::string> open_ports_;    // UIDs of the pods whose server accepts clients
  std::set<std::string> closed_ports_;  // names of those whose server runs, but does not yet

 public:
  sim::KubeApi api;
  sim::EtcdWorld etcd;  // unless other servers were given

 private:
  const std::unique_ptr<sim::EtcdServers> other_servers_;
  sim::EtcdServers& servers_;

 public:
  sim::KubeNodes nodes{api, servers_, clock_, {"node-1", "node-2", "node-3", "node-4", "node-5"}};

 private:
  std::list<std::unique_ptr<Process>> operators_;  // the first one, and others beside it
};

}  // namespace quorate::op::app
