// World: an explored cluster (Model) as tests handle it: by the EtcdCluster, by names and by nodes.
//
// The public fields may be changed between any two calls. What the world does, and which
// invariants it watches, is in model.h.
//
// Thread: one.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "operator/cluster/plan/plan.h"
#include "tests/operator/cluster/plan/model.h"

namespace quorate::op::plan {

class World {
 public:
  explicit World(std::int32_t replicas);

  // ---- the operator's side
  const Desired& WhatIsDesired();
  Observed& Observe();  // borrowed until the next call
  // Carries out a step; false when a guard refused it. `fresh`: it was planned on this very state.
  bool Do(const Step& step, bool fresh = true);
  bool Refuses(const Step& step);

  // ---- the environment's side
  // Lets one thing happen (a pod is placed, starts, stops; members replicate). `choice` picks
  // which.
  void StepEnvironment(std::uint64_t choice);
  // Everything that can happen without the operator has happened.
  void Settle();
  void Pass(std::chrono::seconds time) { now += time; }

  // ---- faults; false when there was nothing to break
  bool DeletePod(const std::string& name);
  bool LoseVolume(const std::string& name);  // claim, data and pod are gone
  // kubectl delete pvc. False when no pod holds the claim: its data would be gone at once.
  bool DeleteClaim(const std::string& name);
  bool CorruptData(const std::string& name);  // the server ends with exit code 11 from now on
  bool Silence(const std::string& name);      // the server does not answer, until Unsilence
  void Unsilence();
  // The store reaches its quota; its keys need `keys` of it, the rest is history.
  void FillStore(std::int64_t keys);
  bool RemoveByHand(const std::string& name);
  // A person agrees that the cluster goes on without its quorum.
  void ApproveRecovery();
  // The machines of a majority are gone with their volumes; and they are back.
  bool LoseMachines();
  bool BringMachinesBack();
  // A person wants the members back that such a recovery left behind. False if there are none.
  bool UndoRecovery();
  // A person has approved an EtcdRestore, and its controller hands it over: to a backup, or to the
  // state before the last return. False if there was none.
  void RestoreInPlace();
  bool UndoRestore();
  // The approved return is withdrawn, if it was not carried out yet.
  void Withdraw();
  bool LoseSlotRecord(const std::string& name);
  void WipeStatus();
  // Pods that are placed from now on go to other nodes.
  void Cordon(const std::string& node) { nodes[node].cordoned = true; }
  // kubectl drain: cordons the node and asks for evictions again and again, until Uncordon.
  void Drain(const std::string& node) { nodes[node] = {true, true}; }
  void Uncordon();

  static constexpr std::int64_t kQuota = std::int64_t{1} << 30;

  // ---- questions
  bool IsConverged();
  int HealthyVoters() const { return model_.HealthyVoters(); }
  bool HasQuorum() const { return model_.HasQuorum(); }
  // Its claim is being deleted: the data goes with the pod.
  bool IsDoomed(const std::string& name) const;
  std::string NodeOf(const std::string& name) const;  // "": not placed
  std::string Describe() const { return model_.Describe(); }
  const std::vector<std::string>& violations() const { return model_.violations; }

  struct Node {
    bool cordoned = false;
    bool drained = false;
  };

  Time now;
  api::EtcdCluster cluster;
  std::vector<std::string> names;  // of all slots there are, the oldest first
  std::map<std::string, Node> nodes = {{"n1", {}}, {"n2", {}}, {"n3", {}}, {"n4", {}}};
  std::size_t room = 99;        // pods that the nodes can take
  bool refuses = false;         // the API server refuses every pod of the present spec
  bool expandable = true;       // volumes can grow
  bool grows_offline = false;   // and their file systems only while no pod uses them
  std::string backup_problem;   // the backup to return to cannot be found; "": it can
  bool backup_damaged = false;  // no member can be restored from it
  std::string broken;           // revision of the spec with which no server starts; "": none
  std::int64_t disk_use = 0;    // bytes on each volume; 0: the members do not tell

 private:
  void Enter();  // the public fields -> the model
  void Leave();  // and back
  template <typename Call>
  auto In(const Call& call);
  const MemberState* Find(const std::string& name) const;

  std::unique_ptr<SymbolTable> symbols_ = std::make_unique<SymbolTable>();
  Model model_{*symbols_};
};

}  // namespace quorate::op::plan
