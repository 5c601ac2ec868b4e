#include "tests/operator/cluster/plan/events.h"

#include <algorithm>
#include <utility>

#include "operator/api/cluster_defaults.h"
#include "operator/api/names.h"
#include "operator/cluster/plan/view.h"
#include "operator/model/encryption.h"

namespace quorate::op::plan {
namespace {

// Keys of changes (SymbolTable::Edited).
constexpr std::uint32_t kReplicasEdit = 0x100;  // plus the number of replicas
constexpr std::uint32_t kConfigEdit = 0x200;
constexpr std::uint32_t kRevertEdit = 0x201;
constexpr std::uint32_t kSizeEdit = 0x300;
constexpr std::uint32_t kClassEdit = 0x301;
constexpr std::uint32_t kOldClassEdit = 0x302;
constexpr std::uint32_t kPauseEdit = 0x400;
constexpr std::uint32_t kPolicyEdit = 0x401;
constexpr std::uint32_t kDeleteEdit = 0x500;
constexpr std::uint32_t kWithdrawEdit = 0x600;
constexpr std::uint32_t kFailingEdit = 0x700;
constexpr std::uint32_t kAutoGrowEdit = 0x701;
constexpr std::uint32_t kTotalLossEdit = 0x702;
constexpr std::uint32_t kTlsEdit = 0x800;               // plus the mode
constexpr std::uint32_t kPlaintextClientsEdit = 0x900;  // plus the value

bool IsWhole(const Model& model, const MemberState& member) {
  const VolumeState& volume = member.volume;
  return volume.data == model.state.formed && !volume.corrupt && !volume.terminating &&
         volume.lag == 0;
}

// Whether this member's data may be lost: it is not a voter, or the others are a quorum with all
// data.
bool CanSpare(const Model& model, Name name) {
  const MemberState* spared = model.Find(name);
  if (spared == nullptr) return false;
  if (!model.IsMember(*spared) || spared->learner) return model.state.formed != 0;
  const auto whole = std::ranges::count_if(model.state, [&](const MemberState& member) {
    return &member != spared && model.IsMember(member) && !member.learner && IsWhole(model, member);
  });
  return model.state.lost == 0 && whole >= View::Quorum(model.Voters());
}

Event Each(std::string name, std::function<bool(Model&, Name)> happen) {
  return {std::move(name), std::move(happen), /*each=*/true};
}

Event Once(std::string name, std::function<bool(Model&)> happen) {
  return {std::move(name),
          [happen = std::move(happen)](Model& model, Name) { return happen(model); }};
}

// An edit of the spec, which the API server allows once the cluster is formed, or at any time.
Event Edit(std::string name, std::uint32_t key,
           const std::function<void(api::EtcdCluster&)>& change, bool when_formed = false) {
  return Once(std::move(name), [=](Model& model) {
    if (when_formed && model.state.status_id == 0) return false;
    const Word before = model.state.variant;
    model.Edit(key, change);
    return model.state.variant != before;
  });
}

// An edit that invalidates these approvals.
bool EditPastApproval(Model& model, std::uint32_t key, std::uint8_t approvals,
                      const std::function<void(api::EtcdCluster&)>& change) {
  const Word before = model.state.variant;
  model.Edit(key, change);
  model.state.gate.approved &= static_cast<std::uint8_t>(~approvals);
  return model.state.variant != before;
}

bool SetSnapshotCount(Model& model, std::uint32_t key, std::int64_t count) {
  return EditPastApproval(model, key, kPodsApproved | kVolumesApproved,
                          [=](api::EtcdCluster& one) { one.spec.config.snapshot_count = count; });
}

bool SetClass(Model& model, std::uint32_t key, const char* name) {
  return model.state.status_id != 0 &&
         EditPastApproval(model, key, kVolumesApproved, [=](api::EtcdCluster& one) {
           one.spec.storage.storage_class_name = name;
         });
}

// The voters that are lost with these, which are more than the cluster tolerates.
bool LoseMajority(Model& model) {
  const int voters = model.Voters();
  const bool whole = model.HasDesiredSize() && model.state.lost == 0;
  if (!whole || voters < 3 || !model.variant().may_recover) return false;
  int left = voters / 2 + 1;
  std::vector<Name> victims;
  for (const MemberState& member : model.state) {
    if (model.IsMember(member) && !member.learner && left-- > 0) victims.push_back(member.name);
  }
  for (const Name victim : victims) model.LoseVolume(victim);
  return true;
}

}  // namespace

std::vector<Event> operator+(std::vector<Event> some, const std::vector<Event>& others) {
  some.insert(some.end(), others.begin(), others.end());
  return some;
}

std::vector<Event> PodEvents() {
  return {
      Each("pod deleted",
           [](Model& model, Name name) { return !model.IsDoomed(name) && model.DeletePod(name); }),
      Each("server silent", [](Model& model, Name name) { return model.Silence(name); })};
}

std::vector<Event> DataEvents() {
  return {
      Each("volume lost",
           [](Model& model, Name name) { return CanSpare(model, name) && model.LoseVolume(name); }),
      Each(
          "data damaged",
          [](Model& model, Name name) { return CanSpare(model, name) && model.CorruptData(name); }),
      Each("claim deleted", [](Model& model, Name name) { return model.DeleteClaim(name); })};
}

std::vector<Event> RecordEvents() {
  return {
      Each("removed by hand", [](Model& model, Name name) { return model.RemoveByHand(name); }),
      // Without a PVC and an EtcdMember, nothing would protect the data.
      Each("record lost",
           [](Model& model, Name name) { return !model.IsDoomed(name) && model.LoseRecord(name); }),
      Once("status wiped", [](Model& model) {
        model.WipeStatus();
        return true;
      })};
}

std::vector<Event> NodeEvents() {
  std::vector<Event> events;
  for (std::size_t node = 0; node < kNodes; ++node) {
    const std::string name = "node n" + std::to_string(node + 1);
    const auto runs_pods = [node](const Model& model) {
      return std::ranges::any_of(model.state, [&](const MemberState& member) {
        return member.pod.created != 0 && member.pod.node == node + 1;
      });
    };
    events.push_back(Once(name + " cordoned", [=](Model& model) {
      return runs_pods(model) && !std::exchange(model.state.nodes[node].cordoned, true);
    }));
    events.push_back(Once(name + " drained", [=](Model& model) {
      model.state.nodes[node].cordoned = true;
      return runs_pods(model) && !std::exchange(model.state.nodes[node].drained, true);
    }));
    events.push_back(Once(name + " silent", [=](Model& model) {
      NodeState& state = model.state.nodes[node];
      if (state.silent_since != 0 || !runs_pods(model)) return false;
      state.silent_since = model.state.now;
      return true;
    }));
    events.push_back(Once(name + " deleted", [=](Model& model) {
      const bool doomed = std::ranges::any_of(model.state, [&](const MemberState& member) {
        return member.pod.node == node + 1 && member.volume.terminating;
      });
      return !doomed && model.RemoveNode(node);
    }));
  }
  return events;
}

Event ScaleTo(int replicas) {
  return Edit("replicas " + std::to_string(replicas),
              kReplicasEdit + static_cast<std::uint32_t>(replicas),
              [=](api::EtcdCluster& one) { one.spec.replicas = replicas; });
}

std::vector<Event> SizeEvents() {
  return {ScaleTo(0), ScaleTo(1), ScaleTo(2), ScaleTo(3), ScaleTo(5)};
}

std::vector<Event> SpecEvents() {
  const auto configure = [](api::EtcdCluster& one) { one.spec.config.snapshot_count = 500; };
  return {Edit("new configuration", kConfigEdit, configure),
          Once("new configuration, which no pod can have",
               [=](Model& model) {
                 const Word before = model.state.variant;
                 model.Edit(kConfigEdit, configure);
                 model.state.refuses = true;
                 return model.state.variant != before;
               }),
          Edit(
              "larger volumes", kSizeEdit,
              [](api::EtcdCluster& one) { one.spec.storage.size = {"16Gi"}; },
              /*when_formed=*/true),
          Once("file systems grow offline",
               [](Model& model) { return !std::exchange(model.state.grows_offline, true); }),
          Edit(
              "another storage class", kClassEdit,
              [](api::EtcdCluster& one) { one.spec.storage.storage_class_name = "fast"; },
              /*when_formed=*/true),
          Edit("paused", kPauseEdit, [](api::EtcdCluster& one) { one.spec.paused = true; })};
}

std::vector<Event> StoreEvents() {
  return {Once("store full", [](Model& model) {
    if (model.state.space_alarm || !model.HasQuorum()) return false;
    model.FillStore(/*with_keys=*/false);
    return true;
  })};
}

std::vector<Event> QuorumLoss() {
  return {Edit("quorumLoss: Auto", kPolicyEdit,
               [](api::EtcdCluster& one) { one.spec.repair.quorum_loss = api::Automation::kAuto; }),
          Once("a majority of the volumes lost", LoseMajority)};
}

std::vector<Event> UndoEvents() {
  return {Once("the machines of a majority are gone, and a recovery is approved",
               [](Model& model) {
                 if (!model.LoseMachines()) return false;
                 model.ApproveRecovery();
                 return true;
               }),
          Once("the recovery is undone", [](Model& model) { return model.UndoRecovery(); })};
}

std::vector<Event> RestoreEvents() {
  return {
      Once("return to a backup",
           [](Model& model) {
             if (model.variant().restore_pending) return false;
             api::RestoreSpec source;
             source.backup_ref = api::LocalRef{"monday"};
             model.Order(std::move(source));
             return true;
           }),
      Once("return taken back",
           [](Model& model) { return !model.variant().restore_pending && model.UndoRestore(); }),
      Once("return withdrawn",
           [](Model& model) {
             if (!model.variant().restore_pending) return false;
             model.Edit(kWithdrawEdit, [](api::EtcdCluster& one) {
               one.meta.annotations.erase("quorate.dev/restore");
             });
             return true;
           }),
      Once("backup damaged",
           [](Model& model) { return !std::exchange(model.state.backup_damaged, true); })};
}

std::vector<Event> SelfHealingEvents() {
  return {Once("a configuration with which no server starts",
               [](Model& model) {
                 if (model.state.status_id == 0 || model.state.broken != 0) return false;
                 model.Edit(kFailingEdit,
                            [](api::EtcdCluster& one) { one.spec.config.snapshot_count = 700; });
                 model.state.broken = model.variant().revision;
                 return true;
               }),
          Edit("storage.autoGrow", kAutoGrowEdit,
               [](api::EtcdCluster& one) {
                 one.spec.storage.auto_grow = api::AutoGrowSpec{.limit = {"64Gi"}};
               }),
          Once("volumes nearly full",
               [](Model& model) {
                 constexpr std::uint32_t kOfEight = 7400;  // MiB
                 return std::exchange(model.state.disk_use, kOfEight) != kOfEight;
               }),
          Edit("totalLoss: Auto", kTotalLossEdit,
               [](api::EtcdCluster& one) { one.spec.repair.total_loss = api::Automation::kAuto; }),
          Once("all volumes lost", [](Model& model) {
            const bool comes_back = model.spec().repair.total_loss == api::Automation::kAuto;
            if (!comes_back || model.state.came_back || !model.HasDesiredSize()) return false;
            std::vector<Name> victims;
            for (const MemberState& member : model.state) victims.push_back(member.name);
            for (const Name victim : victims) model.LoseVolume(victim);
            return true;
          })};
}

std::vector<Event> EncryptionEvents() {
  std::vector<Event> events;
  for (const api::TlsMode mode : {api::TlsMode::kSelfSigned, api::TlsMode::kNone}) {
    events.push_back(Edit("tls.mode " + std::string(api::Word(mode)),
                          kTlsEdit + static_cast<std::uint32_t>(mode),
                          [=](api::EtcdCluster& one) { one.spec.tls.mode = mode; }));
  }
  for (const auto answer : {api::PlaintextClients::kAllow, api::PlaintextClients::kRefuse}) {
    events.push_back(Edit("tls.plaintextClients " + std::string(api::Word(answer)),
                          kPlaintextClientsEdit + static_cast<std::uint32_t>(answer),
                          [=](api::EtcdCluster& one) { one.spec.tls.plaintext_clients = answer; }));
  }
  events.push_back(Once("a client uses the old protocol", [](Model& model) {
    const Variant& present = model.variant();
    const bool ends = model::AcceptsBoth(present.phase) &&
                      model::Prefers(present.phase, api::IsEncrypted(model.spec()));
    return ends && std::exchange(model.state.old_protocol_client, std::uint16_t{1}) != 1;
  }));
  return events;
}

std::vector<Event> GateEvents() {
  return {Once("the window closes",
               [](Model& model) { return !std::exchange(model.state.gate.window_closed, true); }),
          Once("the fleet gives the turn to others",
               [](Model& model) { return !std::exchange(model.state.gate.fleet_holds, true); }),
          Once("approved", [](Model& model) { return model.Approve(); }),
          Once("new configuration",
               [](Model& model) { return SetSnapshotCount(model, kConfigEdit, 500); }),
          Once("configuration reverted",
               [](Model& model) {
                 return SetSnapshotCount(model, kRevertEdit, api::ConfigSpec().snapshot_count);
               }),
          Once("a fleet arrives with another storage class, and holds updates",
               [](Model& model) {
                 model.state.gate.fleet_holds = true;
                 return SetClass(model, kClassEdit, "fast");
               }),
          Once("storage class reverted",
               [](Model& model) {
                 return model.spec().storage.storage_class_name &&
                        SetClass(model, kOldClassEdit, "standard");
               }),
          Once("a restart task", [](Model& model) { return model.StartTask(kRestartTask, 0); }),
          Each("a replace task",
               [](Model& model, Name name) { return model.StartTask(kReplaceTask, name); })};
}

std::vector<Event> RecreationEvents() {
  std::vector<Event> events;
  for (unsigned set = 1; set < 8; ++set) {
    const Model::Recreation what{(set & 1U) != 0, (set & 2U) != 0, (set & 4U) != 0};
    events.push_back(Once(std::string("re-created:") + (what.cluster ? " cluster" : "") +
                              (what.slots ? " members" : "") + (what.volumes ? " PVCs, pods" : ""),
                          [=](Model& model) { return model.Recreate(what); }));
  }
  events.push_back(Once("re-created: cluster and PVCs, and nothing else", [](Model& model) {
    return model.Recreate({.cluster = true, .volumes = true, .drops_owned = true});
  }));
  return events;
}

std::vector<Event> DeletionEvents() {
  return {Edit("cluster deleted", kDeleteEdit,
               [](api::EtcdCluster& one) { one.meta.deleted = Model::TimeOf(kModelNow); })};
}

std::vector<Event> ClosingEvents() {
  return {ScaleTo(0), ScaleTo(3), Once("closed without a record", [](Model& model) {
            return model.variant().recorded != 0 && !model.IsClosed() && model.SetClosedAlarm(true);
          })};
}

Event DeleteAndApply(Reapplied how) {
  return Once("cluster deleted, to be applied again",
              [how, deletion = DeletionEvents().front()](Model& model) {
                // In a member's first seconds, before its volume is annotated, nothing identifies
                // its data.
                const bool unsafe = std::ranges::any_of(model.state, [](const MemberState& member) {
                  return member.volume.uid != 0 && member.volume.owner == 0;
                });
                model.state.reapply = how;
                return !unsafe && model.state.finalizer && deletion.happen(model, 0);
              });
}

}  // namespace quorate::op::plan
