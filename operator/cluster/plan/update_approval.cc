#include "operator/cluster/plan/update_approval.h"

#include <algorithm>
#include <array>
#include <cstddef>

#include "foundation/base/bytes.h"
#include "foundation/base/digest.h"
#include "operator/api/names.h"
#include "operator/cluster/plan/growth.h"
#include "operator/cluster/plan/memory.h"
#include "operator/cluster/plan/update.h"
#include "operator/model/approval.h"
#include "operator/model/served_spec.h"

namespace quorate::op::plan {
namespace {

constexpr std::size_t kUpdateIdDigits = 10;
constexpr std::array kOlderUpdateApprovals = {api::kAnnotationUpdate};

std::string DigestId(const std::string& text) {
  return ToHex(Sha256::Of(text)).substr(0, kUpdateIdDigits);
}

// A rollback by the operator is not an edit, so the ID remains that of the spec the user requested.
std::string FirstId(const Desired& desired, UpdateScope scope) {
  const std::string& revision = desired.given_up.empty() ? desired.revision : desired.given_up;
  if (scope == UpdateScope::kPods) return revision;
  const api::StorageSpec& storage = desired.spec().storage;
  return DigestId(revision + " " + storage.storage_class_name.value_or("*") + " " +
                  api::CanonicalText(storage.size));
}

bool IsExpired(const Desired& desired, const std::string& id) {
  return MemoryOf(desired).update.expired_approval.find(id) != std::string::npos;
}

// Each annotation can hold one expired ID, so an update has one ID more than there are annotations.
model::Approval ApprovalOfUpdate(const Desired& desired, UpdateScope scope) {
  model::Approval approval{.older_annotations = kOlderUpdateApprovals};
  const auto add_ids = [&](UpdateScope of) {
    const std::string first = FirstId(desired, of);
    const std::string second = DigestId(first);
    for (const std::string& id : {first, second, DigestId(second)}) {
      if (!IsExpired(desired, id)) approval.aliases.push_back(id);
    }
  };
  add_ids(scope);
  if (scope == UpdateScope::kPods) add_ids(UpdateScope::kVolumes);
  if (!approval.aliases.empty()) approval.id = approval.aliases.front();
  return approval;
}

}  // namespace

bool IsUpdateApproved(const Desired& desired, UpdateScope scope) {
  return desired.spec().update.policy == api::Automation::kAuto ||
         ApprovalOfUpdate(desired, scope).IsGiven(desired.cluster.meta);
}

bool HasUnapprovedUpdate(const Desired& desired) {
  const std::string& served = MemoryOf(desired).update.served;
  return !served.empty() && served != desired.revision &&
         !IsUpdateApproved(desired, UpdateScope::kPods);
}

std::string UpdateApprovalId(const View& view) {
  const bool volumes = std::ranges::any_of(view.members(), [&](const MemberView& member) {
    return NeededVolumeChange(view, member) == VolumeChange::kNewVolume ||
           NeedsNewPod(view, member);
  });
  return ApprovalOfUpdate(view.desired(), volumes ? UpdateScope::kVolumes : UpdateScope::kPods).id;
}

std::optional<api::Choice> UpdateChoice(const View& view) {
  if (view.spec().update.policy == api::Automation::kAuto) return std::nullopt;
  std::string text;
  for (const PausedDisruption& paused : PausedDisruptions(view)) {
    if (paused.hold.wait_reason == api::WaitReason::kUpdateApproval) text += paused.what + ". ";
  }
  // Without running members the gate holds nothing, but a restore would use the served spec.
  if (text.empty() && (view.list_known() || !HasUnapprovedUpdate(view.desired())))
    return std::nullopt;
  const std::string changes = model::DescribeChanges(MemoryOf(view.desired()).update.served_spec,
                                                     model::WritePodParts(view.spec()));
  text += changes.empty() ? "The members get the current spec." : "It changes " + changes + ".";
  return api::Choice{.id = UpdateApprovalId(view),
                     .action = api::ChoiceAction::kUpdate,
                     .description = text,
                     .discarded_revisions = 0};
}

std::string NextExpiredApproval(const View& view) {
  std::string expired;
  for (const std::string& value :
       model::ApprovalValues(view.desired().cluster.meta, kOlderUpdateApprovals)) {
    if (value.size() > kUpdateIdDigits ||
        ApprovalOfUpdate(view.desired(), UpdateScope::kPods).Accepts(value))
      continue;
    expired += (expired.empty() ? "" : ",") + value;
  }
  return expired;
}

}  // namespace quorate::op::plan
