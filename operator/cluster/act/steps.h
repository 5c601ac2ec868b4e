// Do: carries out a step. There is one overload for each step, in the file that the comment names.
//
// Thread: one thread for each cluster.
#pragma once

#include "operator/cluster/act/context.h"
#include "operator/cluster/plan/step.h"

namespace quorate::op::act {

// finalizer.cc
Status Do(const Context& context, const plan::AddFinalizer& step);
Status Do(const Context& context, const plan::RemoveFinalizer& step);
// identity.cc
Status Do(const Context& context, const plan::RecordIdentity& step);
Status Do(const Context& context, const plan::AdoptObjects& step);
// services.cc
Status Do(const Context& context, const plan::EnsureServices& step);
// network_policy.cc
Status Do(const Context& context, const plan::EnsureNetworkPolicy& step);
// start_backup.cc
Status Do(const Context& context, const plan::StartBackup& step);
Status Do(const Context& context, const plan::CancelBackup& step);
// start_restore.cc
Status Do(const Context& context, const plan::StartRestore& step);
// certificates.cc
Status Do(const Context& context, const plan::EnsureCertificates& step);
// disruption_budget.cc
Status Do(const Context& context, const plan::SetDisruptionBudget& step);
// cluster_id.cc
Status Do(const Context& context, const plan::LatchClusterId& step);
Status Do(const Context& context, const plan::SetEncryption& step);
Status Do(const Context& context, const plan::BeginAnew& step);
Status Do(const Context& context, const plan::EndRecovery& step);
Status Do(const Context& context, const plan::BindApproval& step);
Status Do(const Context& context, const plan::AbortRestore& step);
Status Do(const Context& context, const plan::RecordFormerMembers& step);
// closing.cc
Status Do(const Context& context, const plan::CloseTimeline& step);
Status Do(const Context& context, const plan::RecordClosing& step);
Status Do(const Context& context, const plan::AllowWrites& step);
// origin.cc
Status Do(const Context& context, const plan::RecordRevision& step);
Status Do(const Context& context, const plan::RecordComparison& step);
// slot.cc
Status Do(const Context& context, const plan::CreateSlot& step);
Status Do(const Context& context, const plan::MarkLeaving& step);
Status Do(const Context& context, const plan::DeleteSlot& step);
// volume.cc
Status Do(const Context& context, const plan::CreateVolume& step);
Status Do(const Context& context, const plan::GrowVolume& step);
Status Do(const Context& context, const plan::BindVolume& step);
Status Do(const Context& context, const plan::RetainVolume& step);
Status Do(const Context& context, const plan::AdoptVolume& step);
Status Do(const Context& context, const plan::DeleteVolume& step);
// Marks the PVCs of other clusters with this name, so that none is adopted later without approval.
Status SupersedeOtherVolumes(const Context& context, const plan::LatchClusterId& step);
// pod.cc
Status Do(const Context& context, const plan::CreatePod& step);
Status Do(const Context& context, const plan::DeletePod& step);
Status Do(const Context& context, const plan::LabelPod& step);
Status Do(const Context& context, const plan::RecordRestore& step);
// membership.cc
Status Do(const Context& context, const plan::MemberAdd& step);
Status Do(const Context& context, const plan::MemberRemove& step);
Status Do(const Context& context, const plan::MemberPromote& step);
Status Do(const Context& context, const plan::MemberUpdate& step);
Status Do(const Context& context, const plan::MoveLeader& step);
// etcd_maintenance.cc
Status Do(const Context& context, const plan::Defragment& step);
Status Do(const Context& context, const plan::AllowDowngrade& step);
// space.cc
Status Do(const Context& context, const plan::CompactHistory& step);
Status Do(const Context& context, const plan::DisarmSpaceAlarm& step);
Status Do(const Context& context, const plan::SetQuotas& step);

}  // namespace quorate::op::act
