#include "operator/controllers/restore/restore_approval.h"

#include <algorithm>
#include <chrono>

#include "foundation/base/json_text.h"
#include "operator/api/json.h"
#include "operator/api/truncated_name.h"
#include "operator/controllers/restore/restore_plan.h"
#include "operator/controllers/restore/restore_steps.h"
#include "operator/controllers/restore/test_restore.h"
#include "operator/kube/object.h"
#include "operator/model/approval.h"
#include "operator/model/restore_record.h"
#include "operator/model/timeline.h"

namespace quorate::op::controllers::restore {
namespace {

using kube::Json;

constexpr std::size_t kStartedRestoresMax = 32;
constexpr std::size_t kQuotedApprovalBytesMax = 64;
// Objects whose creation times differ by less come from one `kubectl apply` or one sync.
constexpr std::chrono::minutes kAppliedTogether{1};

std::string RestoreKeyOf(const api::EtcdRestore& restore) {
  return restore.meta.name + "-" + api::ShortHash(DumpJson(api::ToJson(restore)["spec"]));
}

std::string StartedBefore(const std::string& time) {
  return "an EtcdRestore with the same name and spec was already approved and started at " + time;
}

// Restores of earlier releases, and those from a read-only store, have left no receipt.
bool CameWithBootstrappedCluster(const RestoreInput& input) {
  const api::EtcdRestore& restore = input.restore;
  const api::EtcdCluster& cluster = *input.cluster;
  // The operator has created it for a choice that was approved on this very EtcdCluster.
  const auto made_for = restore.meta.labels.find(std::string(api::kLabelClusterUid));
  if (made_for != restore.meta.labels.end() && made_for->second == cluster.meta.uid) return false;
  const auto& bootstrap = cluster.spec.bootstrap;
  const bool is_new = model::RecordedClusterId(cluster, input.history).empty() &&
                      input.history.last_restore.restores.empty();
  const bool takes_stored_data = bootstrap && (bootstrap->restore || bootstrap->continue_from);
  return is_new && takes_stored_data && restore.meta.created && cluster.meta.created &&
         *restore.meta.created <= *cluster.meta.created + kAppliedTogether;
}

// The usual plan adds no term, so that it keeps its ID when the operator is upgraded.
std::string PlanIdOf(const RestoreInput& input, const api::Choice& plan) {
  const api::EtcdRestoreStatus& status = input.restore.status;
  Json terms = Json::array({input.restore.meta.uid, input.cluster->meta.uid,
                            model::CurrentTimelineId(input.history), SourcePathOf(input),
                            status.to_revision, status.content_hash, IsUntested(status),
                            status.keys ? status.keys->planned_at : 0});
  if (input.restore.spec.mode == api::RestoreMode::kInPlace) {
    if (!plan.undoable) terms.push_back("no undo");
    if (OutageOf(input)) terms.push_back("no quorum");
  }
  if (!status.lapsed_approval.empty()) terms.push_back(status.lapsed_approval);
  return model::MakePlanId(DumpJson(terms));
}

std::vector<std::string> AdvanceApprovals(const api::EtcdRestore& restore) {
  return {model::RequestIdOf(restore), restore.spec.cluster_ref.name};
}

model::Approval ApprovalOfPlan(const api::EtcdRestore& restore) {
  model::Approval approval{.id = restore.status.plan_id};
  if (restore.status.plan_id_required.empty() && !IsUntested(restore.status))
    approval.aliases = AdvanceApprovals(restore);
  return approval;
}

// Why the approval that the restore has does not count.
std::string WhyApprovalIsInvalid(const api::EtcdRestore& restore) {
  const std::string value = ApprovalOf(restore);
  const std::string lead = std::string(api::kAnnotationApprove) + "=" +
                           value.substr(0, kQuotedApprovalBytesMax) + " does not approve this plan";
  if (std::ranges::count(AdvanceApprovals(restore), value) == 0) {
    return lead + ": it is neither the current status.planID nor the name of the cluster";
  }
  const std::string& required = restore.status.plan_id_required;
  return lead + ", because " + (required.empty() ? "no test restore could run" : required);
}

}  // namespace

std::string ApprovalOf(const api::EtcdRestore& restore) {
  return model::ApprovalValue(restore.meta);
}

bool IsApproved(const api::EtcdRestore& restore) {
  return ApprovalOfPlan(restore).IsGiven(restore.meta);
}

std::optional<RestoreDecision> SubmitPlan(RestoreInput& input, api::Choice plan) {
  const api::EtcdRestore& restore = input.restore;
  api::EtcdRestoreStatus& status = input.restore.status;
  plan.id = status.plan_id = PlanIdOf(input, plan);
  if (!status.approved_plan_id.empty() && status.approved_plan_id != plan.id &&
      status.plan_id_required.empty()) {
    status.plan_id_required = "the plan has changed since it was approved";
  }
  if (!status.plan_id_required.empty())
    plan.description += " Note: " + status.plan_id_required + ".";
  status.plan = plan.description;
  if (IsApproved(restore)) {
    // A plan that waits for another restore, or for a new cluster, is not final yet.
    const bool is_final = input.blocked_by.empty() &&
                          !model::RecordedClusterId(*input.cluster, input.history).empty();
    if (is_final && ApprovalOf(restore) != plan.id) status.approved_plan_id = plan.id;
    return std::nullopt;
  }
  std::string text = "read status.plan; to approve it";
  if (restore.meta.created) {
    text += " before " + api::FormatTime(std::chrono::floor<std::chrono::seconds>(
                             *restore.meta.created + restore.spec.approve_within));
  }
  text += ": " + ApprovalOfPlan(restore).Hint(restore.meta, "etcdrestore");
  const bool is_invalid = !ApprovalOf(restore).empty();
  RestoreDecision wait = SetPhase(input, api::RestorePhase::kAwaitingApproval,
                                  is_invalid ? WhyApprovalIsInvalid(restore) + "; " + text : text,
                                  RestoreAction::kNone, is_invalid ? kReasonInvalidApproval : "");
  wait.status.choices = {std::move(plan)};
  return wait;
}

RestoreDecision Block(const RestoreInput& input, const std::string& obstacle) {
  RestoreDecision wait =
      SetPhase(input, api::RestorePhase::kPending, obstacle, RestoreAction::kNone, kReasonBlocked);
  wait.status.plan.clear();
  wait.status.plan_id.clear();
  const std::string approval = ApprovalOf(input.restore);
  if (approval.empty()) return wait;
  wait.status.lapsed_approval = approval.substr(0, kQuotedApprovalBytesMax);
  wait.status.plan_id_required = "the restore was blocked after it was approved";
  return wait;
}

std::string WhyPlanIdIsRequired(const RestoreInput& input) {
  const api::EtcdRestore& restore = input.restore;
  if (!restore.status.plan_id_required.empty()) return restore.status.plan_id_required;
  const std::string key = RestoreKeyOf(restore);
  for (const model::StartedRestore& started : input.history.started) {
    if (started.key == key && started.uid != restore.meta.uid)
      return StartedBefore(api::FormatTime(started.time));
  }
  if (ApprovalOf(restore).empty()) return "";
  if (CameWithBootstrappedCluster(input)) {
    return "this EtcdRestore was created together with a cluster that takes its data from a backup "
           "store, "
           "so it may be a copy of one that has already run";
  }
  // Typically a mistyped restore that was left beside the corrected one.
  if (HasFailedTest(restore.status) && restore.meta.created &&
      model::BranchTimeOf(input.history) > restore.meta.created) {
    return "the cluster was restored or recovered while the test restore of this one was failing";
  }
  return "";
}

void NoteReceipt(const kube::Json& report, api::EtcdRestoreStatus& status) {
  const std::string time = kube::Text(report, std::string("/") + backup_contract::kRestoredAtField);
  if (!time.empty()) status.plan_id_required = StartedBefore(time);
}

std::string ReceiptKeyOf(const api::EtcdRestore& restore) {
  return restore.meta.namespace_name + "/" + restore.spec.cluster_ref.name + "/restores/" +
         RestoreKeyOf(restore) + ".json";
}

model::History HistoryWithStart(const RestoreInput& input) {
  model::History history = input.history;
  auto& started = history.started;
  std::erase_if(started, [&](const auto& one) { return one.uid == input.restore.meta.uid; });
  started.push_back({RestoreKeyOf(input.restore), input.restore.meta.uid, input.now});
  if (started.size() > kStartedRestoresMax) started.erase(started.begin());
  return history;
}

}  // namespace quorate::op::controllers::restore
