// Bootstrap: form the cluster, exactly once. A single seed starts alone with
// --initial-cluster-state=new. As soon as it answers, its cluster id is recorded. Then its pod is
// made again without that flag, so that it can never form a second cluster, not even on an emptied
// volume. Only after that is the cluster opened to clients and scaled up.
//
// A restore fills the seed's volume in a pod of its own. The seed then starts only once, and never
// has that flag.
//
// Until the cluster is formed, the spec may still change to another volume or another backup. A
// seed that never ran is then replaced by a new one. A seed whose claim is bound may hold data, and
// goes on to form the cluster.
//
// If the cluster returns to a backup that was restored in a trial, its id is recorded only once the
// seed has the same keys as that trial (act/cluster_id.cc). Otherwise it never serves a client.
//
// The seed's name is derived from the UIDs of the cluster and of the EtcdRestore that it last
// returned by, so two operators that act at the same time create the same seed.
#include "operator/cluster/plan/rules/bootstrap.h"

#include <algorithm>
#include <chrono>

#include "foundation/base/bytes.h"
#include "foundation/base/digest.h"
#include "operator/cluster/plan/addresses.h"
#include "operator/cluster/plan/earlier_data.h"
#include "operator/cluster/plan/evidence.h"
#include "operator/cluster/plan/growth.h"
#include "operator/cluster/plan/member_spec.h"
#include "operator/cluster/plan/memory.h"
#include "operator/cluster/plan/rules/recovery.h"
#include "operator/cluster/plan/rules/verdicts.h"

namespace quorate::op::plan {
namespace {

constexpr PlanMaker kBootstrap{"bootstrap", api::Operation::kBootstrap};

// A tool that creates the Secret late would overwrite the only copy of a generated password.
bool MayGetRootSecret(const View& view) {
  constexpr std::chrono::seconds kSecretArrivalTime{60};
  return view.observed().restore.lacks_root_secret &&
         view.desired().cluster.meta.created > view.now() - kSecretArrivalTime;
}

bool Restores(const View& view) {
  return view.spec().bootstrap && view.spec().bootstrap->restore;
}

Verdict MakeSeed(const View& view) {
  const auto mode = Restores(view) ? api::JoinMode::kRestore : api::JoinMode::kSeed;
  const std::string name = SeedName(view);
  const std::string& note = view.observed().restore.note;
  return kBootstrap.Act(
      CreateSlot{name, mode, api::SlotReason::kBootstrap, ""}, name,
      std::string("the cluster is bootstrapped with one member") +
          (Restores(view) ? ", restored from a backup" : "") + (note.empty() ? "" : "; " + note),
      {"CreateVolume " + name, "CreatePod " + name, "LatchClusterId once the member responds"});
}

// Whether the member's pod could still form a cluster. One that recovers has to do so first.
bool IsUnsealed(const View& view, const MemberView& member) {
  const PodFacts* pod = member.pod();
  if (pod == nullptr || !pod->starts_new || member.leaving) return false;
  return !pod->recovers || view.HasQuorum();
}

// An EtcdMember that was created before the seal, and has not joined, does not count.
bool HasOneMember(const View& view) {
  const auto has_joined = [](const MemberView& member) {
    return member.slot && !member.leaving && member.joined;
  };
  return view.active() == 1 || std::ranges::count_if(view.members(), has_joined) == 1;
}

// Makes the pod again if the cluster has only one member and its pod could still form a cluster.
// Not if the member's data would end with the pod: then ReplaceFailed adds a fresh member first.
Verdict Seal(const View& view) {
  if (!HasOneMember(view)) return std::nullopt;  // Roll does it
  for (const MemberView& member : view.members()) {
    const PodFacts* pod = member.pod();
    if (!IsUnsealed(view, member) || pod->terminating || member.doomed) continue;
    return WaitIfRefused(
        view,
        kBootstrap.Act(
            DeletePod{pod->name, pod->uid, PodOf(view, member)}, member.name,
            "the cluster is bootstrapped; its pod is recreated so that it cannot bootstrap again",
            {"CreatePod " + member.name}));
  }
  return std::nullopt;
}

// Until the seed answers again, the cluster is still being formed. This is no loss of quorum,
// because the cluster has not served any client yet.
Verdict ComeBackSealed(const View& view) {
  const MemberView* seed = Sealing(view);
  if (seed == nullptr || seed->volume() == nullptr) return std::nullopt;
  const std::string& name = seed->name;
  const PodFacts* pod = seed->pod();
  const std::string why = "the cluster is bootstrapped; its pod is being recreated";
  if (pod && pod->terminating) {
    return kBootstrap.Wait(name, why, PodDeletionWait(view, *pod));
  }
  if (pod && (pod->phase == PodPhase::kPending || pod->phase == PodPhase::kRunning)) {
    return kBootstrap.WaitBriefly(view, name, why, HealthWait(view, *seed));
  }
  if (pod || seed->volume()->terminating) return std::nullopt;  // RecreatePod does it
  CreatePod step = PodOf(view, *seed);
  if (step.start == Start::kRestore && MayGetRootSecret(view)) {
    return kBootstrap.WaitBriefly(
        view, name, why,
        "the root Secret, for up to a minute; without it, root gets a new password");
  }
  step.source = SourceForMissingPod(view, *seed);
  return WaitIfRefused(view, kBootstrap.Act(step, name, why));
}

// Whether the spec changed after this seed was recorded, and the seed never ran because its claim
// was never bound.
bool IsToBeAnother(const View& view, const MemberView& seed) {
  const VolumeFacts* volume = seed.volume();
  if (volume != nullptr && (volume->bound || volume->lost)) return false;
  const api::MemberSpec& recorded = seed.slot->object.spec;
  const api::StorageSpec& asked = view.spec().storage;
  const auto mode = Restores(view) ? api::JoinMode::kRestore : api::JoinMode::kSeed;
  return recorded.join_mode != mode || !api::IsSameAmount(recorded.storage_size, asked.size) ||
         recorded.storage_class_name != asked.storage_class_name;
}

// Removes everything that was made for a seed that is no longer wanted; its slot goes last.
Verdict Discard(const View& view, const MemberView& seed) {
  const std::string& name = seed.name;
  const std::string why = seed.slot->object.spec.leave->message;
  const VolumeFacts* volume = seed.volume();
  if (const PodFacts* pod = seed.pod()) {
    if (pod->terminating) return kBootstrap.Wait(name, why, PodDeletionWait(view, *pod));
    return kBootstrap.Act(DeletePod{pod->name, pod->uid}, name, why, {"DeleteSlot " + name});
  }
  if (volume && volume->terminating) {
    return kBootstrap.Wait(name, why, "PVC " + volume->name + " to be deleted");
  }
  if (volume && !volume->bound && !volume->lost) {
    return kBootstrap.Act(DeleteVolume{volume->name, volume->uid}, name, why,
                          {"DeleteSlot " + name});
  }
  return kBootstrap.Act(DeleteSlot{name}, name, why, {"CreateSlot " + name});
}

// A restore that finds too little room on its volume fails before it has written anything. Without
// this, a larger spec.storage.size would help only once the cluster is formed.
Verdict GiveRoom(const View& view, const MemberView& seed) {
  const bool stuck = seed.pod() != nullptr && !seed.pod()->problem.empty();
  if (!Restores(view) || !stuck || NeededVolumeChange(view, seed) != VolumeChange::kSize)
    return std::nullopt;
  const VolumeFacts& volume = *seed.volume();
  return WaitIfRefused(
      view,
      kBootstrap.Act(GrowVolume{volume.name, volume.uid, view.spec().storage.size.text}, seed.name,
                     seed.name + " cannot start, and the spec requests a larger volume"));
}

bool AwaitsHandover(const View& view, const PodFacts& pod) {
  return NamedHandover(view) && pod.phase == PodPhase::kPending && pod.problem.empty() &&
         !pod.store_digest.empty() && !pod.restore.success;
}

// The pod has the store's settings in its spec, so restarting its container repeats the failure.
bool FailsWithOldStore(const View& view, const PodFacts& pod) {
  const std::string& digest = view.observed().restore.store_digest;
  // An operator of 0.6 left out the revision. Its pod may be restoring while the source is stopped.
  const bool waits =
      AwaitsHandover(view, pod) && pod.store_digest + "-" + view.desired().revision != digest;
  return (!pod.problem.empty() || waits) && !pod.terminating && !pod.store_digest.empty() &&
         pod.store_digest != digest;
}

std::string SourceOfSeed(const VolumeFacts& volume) {
  const RestoredData data = volume.restored.value_or(RestoredData());
  if (data.copy.empty()) return data.backup.empty() ? "" : " from backup " + data.backup;
  return " from the copy of its backup in " + data.copy +
         (data.backup.empty() ? "" : " (" + data.backup + ")");
}

Start StartOfSeed(const MemberView& seed) {
  if (seed.slot->object.spec.join_mode != api::JoinMode::kRestore) return Start::kNew;
  return seed.volume()->restored ? Start::kRestored : Start::kRestore;
}

// The report of a restore moves to the volume before its pod makes way for the member's.
Verdict FinishRestore(const MemberView& seed) {
  const PodFacts& pod = *seed.pod();
  const VolumeFacts& volume = *seed.volume();
  const std::string why = "the backup is restored onto the volume of " + seed.name;
  if (pod.restore.success && !volume.restored)
    return kBootstrap.Act(RecordRestore{volume.name, volume.uid, pod.restore.success}, seed.name,
                          why);
  if (!volume.restored || !pod.restore.own_pod || pod.terminating) return std::nullopt;
  return kBootstrap.Act(DeletePod{pod.name, pod.uid}, seed.name, why, {"CreatePod " + seed.name});
}

Verdict StartSeed(const View& view, const MemberView& seed) {
  const std::string& name = seed.name;
  if (IsToBeAnother(view, seed)) {
    const std::string why =
        "the spec changed before the cluster was bootstrapped, so its first member is recreated";
    return kBootstrap.Act(MarkLeaving{name, api::SlotReason::kScaleDown, why, {}}, name, why,
                          {"DeleteSlot " + name, "CreateSlot " + name});
  }
  const VolumeFacts* volume = seed.volume();
  if (volume == nullptr) {
    return kBootstrap.Act(CreateVolume{name}, name, name + " needs a volume",
                          {"CreatePod " + name});
  }
  if (Verdict room = GiveRoom(view, seed)) return room;
  const PodFacts* pod = seed.pod();
  if (pod == nullptr) {
    if (volume->terminating) {
      return kBootstrap.Wait(name, name + " needs a volume",
                             "PVC " + volume->name + " to be deleted");
    }
    if (WaitsForItsVolume(*volume)) {
      return kBootstrap.Wait(name, name + " needs a volume",
                             "PVC " + volume->name + " to be bound");
    }
    const CreatePod step{name, StartOfSeed(seed), name + "=" + PeerUrl(view.desired(), name),
                         ClusterId{}, "learner"};
    Verdict create = kBootstrap.Act(step, name, name + " is bootstrapping the cluster",
                                    {"LatchClusterId once the member responds"});
    // A source may be waiting for this cluster. An empty one rides out the brief refusals of a new
    // namespace, because GitOps tools take Stalled for a failure.
    return step.start == Start::kNew ? create : WaitIfRefused(view, create);
  }
  if (Verdict restored = FinishRestore(seed)) return restored;
  if (pod->phase == PodPhase::kFailed && !pod->terminating) {
    return kBootstrap.Act(DeletePod{pod->name, pod->uid}, name, "its pod failed: " + pod->problem,
                          {"CreatePod " + name});
  }
  if (FailsWithOldStore(view, *pod)) {
    return kBootstrap.Act(DeletePod{pod->name, pod->uid}, name,
                          name + " cannot start, and its backup store has changed",
                          {"CreatePod " + name});
  }
  // The operator speaks as spec.tls asks now, and a pod from before may refuse that.
  const bool outdated = pod->ready && pod->revision != view.desired().revision &&
                        !RestoresWithServedSpec(view.desired());
  if (outdated && seed.server() == nullptr && !pod->terminating) {
    return kBootstrap.Act(DeletePod{pod->name, pod->uid}, name,
                          "the spec changed before the cluster was bootstrapped, and " + name +
                              " is not responding, so its pod is recreated",
                          {"CreatePod " + name});
  }
  if (AwaitsHandover(view, *pod) && !pod->terminating) {
    return kBootstrap.Wait("", "the cluster is the target of a move",
                           "handover " + view.spec().bootstrap->handover + " of " +
                               view.observed().restore.path + " to be offered and restored");
  }
  if (pod->terminating || seed.server() == nullptr || seed.server()->cluster_id.value == 0) {
    return kBootstrap.WaitBriefly(view, name, name + " is bootstrapping the cluster",
                                  HealthWait(view, seed));
  }
  return kBootstrap.Act(LatchClusterId{seed.server()->cluster_id, /*newborn=*/true}, name,
                        "the cluster was bootstrapped" + SourceOfSeed(*volume) +
                            "; recording its ID prevents a second bootstrap",
                        pod->starts_new ? std::vector{"DeletePod " + name, "CreatePod " + name}
                                        : std::vector<std::string>());
}

}  // namespace

std::string SeedName(const View& view) {
  const auto has_kept_volume = [&view](const std::string& name) {
    return std::ranges::any_of(view.observed().stray_volumes, [&](const VolumeFacts& volume) {
      return volume.retained && volume.member == name;
    });
  };
  std::string key = view.desired().uid() + view.desired().history.last_restore.restore;
  while (true) {
    const std::string name = view.desired().name() + "-" + ToHex(Sha256::Of(key)).substr(0, 5);
    if (!has_kept_volume(name)) return name;
    key += "+";
  }
}

bool IsToBeSealed(const View& view) {
  return view.formed() && HasOneMember(view) &&
         std::ranges::any_of(view.members(),
                             [&](const MemberView& member) { return IsUnsealed(view, member); });
}

const MemberView* Sealing(const View& view) {
  if (!view.formed() || !HasOneMember(view)) return nullptr;
  if (MemoryOf(view.desired()).plan.operation != api::Operation::kBootstrap) return nullptr;
  for (const MemberView& member : view.members()) {
    if (member.slot == nullptr || member.leaving || !member.joined) continue;
    const bool on_its_way = !member.healthy && FailureEvidence(view, member).empty();
    return on_its_way ? &member : nullptr;
  }
  return nullptr;
}

Verdict Bootstrap(const View& view) {
  if (view.formed()) {
    Verdict seal = Seal(view);
    return seal ? std::move(seal) : ComeBackSealed(view);
  }
  if (!view.desired().history.last_restore.failure.empty()) return std::nullopt;  // see TotalLoss
  if (Restores(view) && !view.observed().restore.problem.empty()) {
    return kBootstrap.Wait("", view.observed().restore.problem, "a backup that can be restored");
  }
  const MemberView* seed = nullptr;
  for (const MemberView& member : view.members()) {
    if (member.slot == nullptr) continue;
    if (member.leaving) return Discard(view, member);
    if (seed != nullptr || member.slot->object.spec.join_mode == api::JoinMode::kLearner) {
      return kBootstrap.Stop(
          "more than one EtcdMember exists although the cluster was never bootstrapped",
          "the EtcdMember that does not belong to this cluster to be deleted");
    }
    seed = &member;
  }
  if (view.MovesIn()) return std::nullopt;  // MigrateIn joins another cluster instead
  return seed ? StartSeed(view, *seed) : MakeSeed(view);
}

}  // namespace quorate::op::plan
