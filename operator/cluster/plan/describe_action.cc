// The text of each step in events and errors. A step without one does not compile.
#include <string>
#include <variant>

#include "foundation/base/bytes.h"
#include "operator/cluster/plan/plan.h"

namespace quorate::op::plan {
namespace {

struct ActionText {
  using Text = std::string;

  Text operator()(const AddFinalizer&) const { return "adding the finalizer"; }
  Text operator()(const RemoveFinalizer&) const { return "removing the finalizer"; }
  Text operator()(const RecordIdentity&) const { return "recording the cluster's identity"; }
  Text operator()(const AdoptObjects&) const { return "setting owner references"; }
  Text operator()(const EnsureServices&) const { return "applying the Services"; }
  Text operator()(const EnsureNetworkPolicy&) const { return "updating the NetworkPolicy"; }
  Text operator()(const EnsureCertificates&) const { return "updating the certificates"; }
  Text operator()(const SetDisruptionBudget& s) const {
    if (s.min_available == 0) return "deleting the PodDisruptionBudget";
    return "setting minAvailable of the PodDisruptionBudget to " + std::to_string(s.min_available);
  }
  Text operator()(const SetEncryption& s) const {
    return "starting TLS phase " + Text(api::Word(s.phase));
  }
  Text operator()(const LatchClusterId& s) const {
    return "recording etcd cluster ID " + ToHex(s.cluster_id.value);
  }

  Text operator()(const StartBackup& s) const { return "creating EtcdBackup " + s.backup; }
  Text operator()(const CancelBackup& s) const { return "deleting EtcdBackup " + s.backup; }
  Text operator()(const StartRestore& s) const { return "creating EtcdRestore " + s.restore; }
  Text operator()(const BeginAnew&) const { return "switching to the restored data"; }
  Text operator()(const EndRecovery&) const { return "removing the approval"; }
  Text operator()(const RecordRestore& s) const {
    return s.report ? "recording the restore on PVC " + s.volume : "admitting clients";
  }
  Text operator()(const BindApproval& s) const { return "applying the approval to " + s.id; }
  Text operator()(const AbortRestore&) const { return "aborting the restore"; }
  Text operator()(const RecordFormerMembers&) const { return "recording the old members"; }

  Text operator()(const CreateSlot& s) const {
    const Text text = "creating EtcdMember " + s.slot;
    if (!s.replaces.empty()) return text + " to replace " + s.replaces;
    return s.join_mode == api::JoinMode::kLearner ? text : text + " as the first member";
  }
  Text operator()(const MarkLeaving& s) const { return "marking " + s.slot + " for removal"; }
  Text operator()(const DeleteSlot& s) const { return "deleting EtcdMember " + s.slot; }

  Text operator()(const CreateVolume& s) const { return "creating the PVC of " + s.slot; }
  Text operator()(const GrowVolume& s) const {
    return "resizing PVC " + s.volume + " to " + s.size;
  }
  Text operator()(const BindVolume& s) const {
    return "recording the member ID on the PVC of " + s.slot;
  }
  Text operator()(const RetainVolume& s) const { return "retaining PVC " + s.volume; }
  Text operator()(const AdoptVolume& s) const { return "adopting PVC " + s.volume; }
  Text operator()(const DeleteVolume& s) const { return "deleting PVC " + s.volume; }

  Text operator()(const CreatePod& s) const { return "creating pod " + s.slot; }
  Text operator()(const DeletePod& s) const { return "deleting pod " + s.pod; }
  Text operator()(const LabelPod& s) const { return "labeling pod " + s.pod + " as a " + s.role; }

  Text operator()(const MemberAdd& s) const {
    return "adding " + s.slot + " to the member list as a learner";
  }
  Text operator()(const MemberRemove& s) const {
    const Text id = ToHex(s.id.value);
    return "removing " + (s.slot.empty() ? id : s.slot + " (" + id + ")") + " from the member list";
  }
  Text operator()(const MemberPromote& s) const { return "promoting " + s.slot + " to voter"; }
  Text operator()(const MemberUpdate& s) const {
    return "changing the peer URL of " + s.slot + " to " + s.peer_url;
  }
  Text operator()(const MoveLeader& s) const {
    return "transferring leadership from " + s.from + " to " + s.to;
  }

  Text operator()(const CompactHistory& s) const {
    return "compacting the history up to revision " + std::to_string(s.revision);
  }
  Text operator()(const DisarmSpaceAlarm&) const { return "disarming the alarm NOSPACE"; }
  Text operator()(const SetQuotas&) const { return "setting the quotas"; }
  Text operator()(const CloseTimeline&) const { return "closing the timeline"; }
  Text operator()(const RecordClosing& s) const {
    return s.closing ? "recording the closing" : "removing the record of the closing";
  }
  Text operator()(const AllowWrites&) const { return "allowing writes"; }
  Text operator()(const RecordRevision&) const { return "recording the members' revision"; }
  Text operator()(const RecordComparison&) const { return "recording what the stores have"; }
  Text operator()(const Defragment& s) const { return "defragmenting " + s.slot; }
  Text operator()(const AllowDowngrade& s) const {
    return "enabling a downgrade to etcd " + s.version;
  }
};

}  // namespace

std::string DescribeAction(const Step& step) {
  return std::visit(ActionText{}, step);
}

}  // namespace quorate::op::plan
