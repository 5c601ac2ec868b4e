#include "operator/controllers/restore/restore_approval.h"

#include <algorithm>
#include <chrono>

#include "foundation/base/json_text.h"
#include "operator/api/json.h"
#include "operator/api/truncated_name.h"
#include "operator/controllers/approval.h"
#include "operator/controllers/restore/restore_steps.h"
#include "operator/controllers/restore/test_restore.h"
#include "operator/kube/object.h"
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
bool CameWithBootstrappedCluster(const api::EtcdRestore& restore, const api::EtcdCluster& cluster) {
  const auto& bootstrap = cluster.spec.bootstrap;
  const bool is_new = model::RecordedClusterId(cluster).empty() &&
                      model::HistoryOf(cluster).last_restore.restores.empty();
  return is_new && bootstrap && bootstrap->restore && restore.meta.created &&
         cluster.meta.created && *restore.meta.created <= *cluster.meta.created + kAppliedTogether;
}

// Why the approval that the restore has does not count.
std::string WhyApprovalIsInvalid(const api::EtcdRestore& restore) {
  const std::string value = ApprovalOf(restore);
  const std::string lead = std::string(api::kAnnotationApprove) + "=" +
                           value.substr(0, kQuotedApprovalBytesMax) + " does not approve this plan";
  if (value != restore.spec.cluster_ref.name) {
    return lead + ": it is neither the current status.planID nor the name of the cluster";
  }
  const std::string& required = restore.status.plan_id_required;
  return lead + ", because " + (required.empty() ? "no test restore could run" : required);
}

}  // namespace

std::string ApprovalOf(const api::EtcdRestore& restore) {
  const auto found = restore.meta.annotations.find(std::string(api::kAnnotationApprove));
  return found == restore.meta.annotations.end() ? "" : found->second;
}

bool IsApproved(const api::EtcdRestore& restore) {
  const api::EtcdRestoreStatus& status = restore.status;
  if (!status.plan_id.empty() && ApprovalOf(restore) == status.plan_id) return true;
  return controllers::IsApproved(restore.meta, restore.spec.cluster_ref.name) &&
         status.plan_id_required.empty() && !IsUntested(status);
}

RestoreDecision AwaitApproval(const RestoreInput& input) {
  const api::EtcdRestore& restore = input.restore;
  std::string text = "read status.plan; to approve it";
  if (restore.meta.created) {
    text += " before " + api::FormatTime(std::chrono::floor<std::chrono::seconds>(
                             *restore.meta.created + restore.spec.approve_within));
  }
  text += ": " + ApprovalCommand("etcdrestore", restore.meta, restore.status.plan_id);
  if (ApprovalOf(restore).empty()) {
    return SetPhase(input, api::RestorePhase::kAwaitingApproval, text);
  }
  return SetPhase(input, api::RestorePhase::kAwaitingApproval,
                  WhyApprovalIsInvalid(restore) + "; " + text, RestoreAction::kNone,
                  kReasonInvalidApproval);
}

std::string PlanIdOf(const RestoreInput& input) {
  const api::EtcdRestoreStatus& status = input.restore.status;
  const Json plan = Json::array({input.restore.meta.uid, input.cluster->meta.uid,
                                 model::CurrentTimelineId(*input.cluster), SourcePathOf(input),
                                 status.to_revision, status.content_hash, IsUntested(status),
                                 status.keys ? status.keys->planned_at : 0});
  return "plan-" + api::ShortHash(DumpJson(plan));
}

std::string WhyPlanIdIsRequired(const RestoreInput& input) {
  const api::EtcdRestore& restore = input.restore;
  const api::EtcdCluster& cluster = *input.cluster;
  if (!restore.status.plan_id_required.empty()) return restore.status.plan_id_required;
  const std::string key = RestoreKeyOf(restore);
  for (const model::StartedRestore& started : model::HistoryOf(cluster).started) {
    if (started.key == key && started.uid != restore.meta.uid)
      return StartedBefore(api::FormatTime(started.time));
  }
  if (ApprovalOf(restore).empty()) return "";
  if (CameWithBootstrappedCluster(restore, cluster)) {
    return "this EtcdRestore was created together with a cluster that has spec.bootstrap.restore, "
           "so it may be a copy of one that has already run";
  }
  // Typically a mistyped restore that was left beside the corrected one.
  if (HasFailedTest(restore.status) && restore.meta.created &&
      model::BranchTimeOf(cluster) > restore.meta.created) {
    return "the cluster was restored or recovered while the test restore of this one was failing";
  }
  return "";
}

void NoteReceipt(const std::string& report, api::EtcdRestoreStatus& status) {
  const std::string time =
      kube::Text(ParseJson(report), std::string("/") + backup_contract::kRestoredAtField);
  if (!time.empty()) status.plan_id_required = StartedBefore(time);
}

std::string ReceiptKeyOf(const api::EtcdRestore& restore) {
  return restore.meta.namespace_name + "/" + restore.spec.cluster_ref.name + "/restores/" +
         RestoreKeyOf(restore) + ".json";
}

model::History HistoryWithStart(const RestoreInput& input) {
  model::History history = model::HistoryOf(*input.cluster);
  auto& started = history.started;
  std::erase_if(started, [&](const auto& one) { return one.uid == input.restore.meta.uid; });
  started.push_back({RestoreKeyOf(input.restore), input.restore.meta.uid, input.now});
  if (started.size() > kStartedRestoresMax) started.erase(started.begin());
  return history;
}

}  // namespace quorate::op::controllers::restore
