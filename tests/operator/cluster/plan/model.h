// Model: how a model-checked cluster behaves, as transitions of its ModelState.
//
// It simulates everything outside the planner: a kubelet that starts pods, servers that reject what
// the real server rejects, a leader that commits entries, and volumes that keep or lose them. A PVC
// that is deleted while a scheduled pod uses it stays until that pod object is gone, and its data
// is lost then. Volumes can attach to every node. Steps have exactly the guards that act/ has.
// Invariant violations are collected as messages.
//
// Ownership: borrows the SymbolTable.
// Thread: one.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "operator/cluster/plan/observed.h"
#include "operator/cluster/plan/plan.h"
#include "tests/operator/cluster/plan/model_state.h"
#include "tests/operator/cluster/plan/symbol_table.h"

namespace quorate::op::plan {

// The clock of a canonical model stands still here.
inline constexpr ModelTime kModelNow = 100'000'000;

class Model {
 public:
  explicit Model(SymbolTable& symbols) : symbols_(symbols) {}

  ModelState state;
  // Unused UIDs and names are reused, so that the same cluster has the same bytes. Otherwise they
  // are reused as late as possible.
  bool canonical = false;
  std::vector<std::string> violations;

  static Time TimeOf(ModelTime model_time);
  static ModelTime ModelTimeOf(Time time);

  const Variant& variant() const { return symbols_.VariantOf(state.variant); }
  const api::ClusterSpec& spec() const { return variant().cluster.spec; }
  // `key` names the change (SymbolTable::Edited).
  void Edit(std::uint32_t key, const std::function<void(api::EtcdCluster&)>& change);

  // ---- the operator's side
  // Everything that can be observed; borrowed until the next call. It also writes the members'
  // statuses, as the operator does.
  Observed& Observe();
  const Observed& seen() const { return seen_; }
  // Executes a step. Returns false if a guard refused it. `fresh`: it was planned on this state.
  bool Do(const Step& step, bool fresh);
  bool Refuses(const Step& step) const;

  // ---- the environment's side: one thing that happens by itself; false if it cannot
  std::size_t moves() const { return kPodMoves + state.member_count; }
  bool Move(std::size_t which);
  std::string DescribeMove(std::size_t which) const;
  // Evictions, growth, and then one pod or the replication, as `choice` picks.
  void StepEnvironment(std::uint64_t choice);
  // Runs the environment until nothing more can happen without the operator.
  void Settle();
  // Ages everything by `time` while the clock stands still. To limit the states, ages are rounded
  // down to three values: none, 7 minutes and 3 hours. These lie between the timeouts that the
  // rules use.
  void PassTime(std::chrono::seconds time);

  // ---- faults; false when there was nothing to break. See World for their meaning.
  bool DeletePod(Name name);
  bool LoseVolume(Name name);
  bool DeleteClaim(Name name);
  bool CorruptData(Name name);
  bool Silence(Name name);
  void FillStore(bool with_keys);
  bool RemoveByHand(Name name);
  bool LoseRecord(Name name);
  void WipeStatus();
  void ApproveRecovery();
  bool ApproveFirstChoice();
  // The machines of a majority are gone with their volumes, and come back. False: not possible now.
  bool LoseMachines();
  bool BringMachinesBack();
  // Approves an undo of the recovery. Returns false if there are no old members.
  bool UndoRecovery();
  // An approved restore of a backup, or an undo of the last restore.
  void Order(std::optional<api::RestoreSpec> source);
  bool UndoRestore();
  bool RemoveNode(std::size_t node);  // kubectl delete node, and its machine is off

  // Objects are deleted and created again, with new UIDs and without status. Annotations and data
  // stay. False: the cluster has no data yet, or some is about to be deleted.
  struct Recreation {
    bool cluster = false;
    bool slots = false;
    bool volumes = false;      // and with them the pods, which come back Pending
    bool drops_owned = false;  // slots, pods and Services do not come back
  };
  bool Recreate(const Recreation& what);

  // ---- a new EtcdCluster over earlier PVCs (model_recreation.cc)
  bool Reapply();
  bool Choose(const std::vector<api::Choice>& choices, std::size_t index);
  bool HasChosen(api::ChoiceAction action) const {
    return state.chosen == static_cast<int>(action) + 1;
  }

  // ---- closed timelines (model_closing.cc)
  bool IsClosed() const;
  bool SetClosedAlarm(bool closed);
  void CheckClosing();

  // ---- the disruption gate (model_gate.cc)
  // The user runs the command that the status names; false: it names none.
  bool Approve();
  // An EtcdTask for one member, or with name 0 for all; false: one is pending already.
  bool StartTask(std::uint8_t task, Name name);
  bool HasTask() const;
  // Windows open, the fleet gives a turn, the user approves; false: nothing was closed.
  bool OpenGate();

  // Checks that no member or client is cut off while TLS is switched on or off.
  void CheckEncryption();

  // ---- queries
  const MemberState* Find(Name name) const;
  MemberState* Find(Name name);
  const std::string& TextOf(Name name) const { return symbols_.TextOf(name); }
  bool IsMember(const MemberState& member) const {
    return member.member_of != 0 && member.member_of == state.formed;
  }
  bool IsUp(const MemberState& member) const;
  int Voters() const;
  int Members() const;
  int HealthyVoters() const;
  bool HasQuorum() const;
  bool HasDesiredSize() const;
  // Whether every peer URL and pod uses and accepts the protocol that spec.tls requests.
  bool IsSwitched() const;
  bool IsBeingReplaced() const;
  // Whether another cluster has replaced this one.
  bool IsPast(Formation formation) const;
  bool IsDoomed(Name name) const;
  std::string Describe() const;

 private:
  static constexpr std::size_t kEvictMove = 0;
  static constexpr std::size_t kGrowMove = 1;
  static constexpr std::size_t kReplicateMove = 2;
  static constexpr std::size_t kTaskMove = 3;
  static constexpr std::size_t kPodMoves = 4;

  // facts
  void KeepStatus(MemberState& member, bool list_known);
  void FillSlot(const MemberState& member, Slot& slot) const;
  void FillPod(const MemberState& member, PodFacts& facts) const;
  void FillVolume(const MemberState& member, VolumeFacts& facts) const;
  void FillServer(const MemberState& member, ServerFacts& facts) const;
  void FillMembers(bool list_known);
  void FillRest();
  void FillReapplied();
  Name FreshName() const;
  Formation Recorded() const;  // as model::RecordedClusterId

  // members
  MemberState& Insert(Name name);
  void Tidy();  // removes empty entries
  std::uint16_t FreshUid(const MemberState& member, std::uint16_t taken);
  void Violate(const char* what, Name who);
  void Unlist(MemberState& member);  // removes it from the member list

  // records on the EtcdCluster and the PVCs
  bool MayRecover() const {
    return variant().may_recover || HasChosen(api::ChoiceAction::kRecover);
  }
  bool IsOwn(const VolumeState& volume) const;
  bool FollowsCluster(const MemberState& member) const;
  bool TakeIdentity(const std::string& identity);
  void SetHistory(const model::History& history);
  bool SetClosing(const std::optional<model::Closing>& closing);
  void WritePositions();
  void MarkRetained(MemberState& member);
  void MarkAdopted(VolumeState& volume);
  void RecordOrigin(const LatchClusterId& step);
  void RecordPositionsAfter(const Step& step);

  // the environment
  bool IsSilent(const PodState& pod) const;
  bool MovePod(MemberState& member);
  bool IsMovable(const MemberState& member) const;
  bool Place(MemberState& member);
  bool EvictOne();
  bool GrowVolumes();
  bool Replicate();
  const MemberState* Leader() const;
  Addresses ListedAddresses() const;
  // Whether the operator reaches it with the protocol that is recorded on the cluster.
  bool Answers(const MemberState& member) const;
  bool IsListKnown() const;  // to the operator
  void Start(MemberState& member);
  void StartAlone(MemberState& member);
  void Form(MemberState& member);
  void SwitchTo(Formation formation);
  void LeaveBehind(const MemberState& alone);
  bool SwapMemberSets(const MemberState& starting);
  void End(MemberState& member);  // the pod object is gone
  void CountLoss(const MemberState& member);
  void CheckStop(const MemberState& member);
  void CheckInitialCluster(const MemberState& member, Word initial_cluster);
  bool RunTask();
  // `approval`: the bit of GateState::approved that it needs; 0: none.
  void CheckDisruption(const MemberState& member, std::uint8_t approval);
  void CheckUpdate(const MemberState& member);
  void CheckPodSpec(MemberState& member, Word revision, bool forms);
  MemberState* WithClaim(const std::string& uid);

  template <typename T>
  bool Act(const T& step, bool fresh);

  SymbolTable& symbols_;
  Observed seen_;
  std::uint16_t serial_ = 0;
};

template <>
bool Model::Act(const RecordRevision& step, bool fresh);

// Whether the step restarts a member with the current spec.
bool IsUpdate(const Step& step);

// The IDs as servers and records report them.
ClusterId IdOf(Formation formation);
MemberId IdOf(Formation formation, Name name);
// The cluster that such an ID belongs to.
Formation FormationOf(ClusterId id);
Formation FormationOf(MemberId id);

}  // namespace quorate::op::plan
