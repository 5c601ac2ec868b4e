#include "operator/controllers/task/task_gate.h"

#include <algorithm>
#include <cstddef>
#include <tuple>
#include <utility>

#include "operator/controllers/listing.h"
#include "operator/controllers/task/task_steps.h"
#include "operator/kube/api_error.h"

namespace quorate::op::controllers::task {
namespace {

constexpr std::size_t kAdmissionsMax = 64;  // crds/etcdclusters.yaml: status.update.tasks

// The NOSPACE alarm is not a fault of the member, but CORRUPT is.
bool IsHealthyMember(const api::EtcdCluster& cluster, const std::string& name) {
  return std::ranges::any_of(cluster.status.members, [&](const api::MemberSummary& member) {
    return member.name == name && member.ready && std::ranges::count(member.alarms, "CORRUPT") == 0;
  });
}

// A step that has started is always finished, so only pending steps count.
bool WantsDisruption(const api::EtcdTask& task, const api::EtcdCluster& cluster) {
  if (IsFinished(task) || task.meta.deleted || task.spec.dry_run || !IsApproved(task)) return false;
  const auto& steps = task.status.steps;
  if (!steps.empty() &&
      std::ranges::count(steps, api::TaskOutcome::kPending, &api::TaskStep::outcome) == 0) {
    return false;
  }
  return task.spec.restart ||
         (task.spec.replace && IsHealthyMember(cluster, task.spec.replace->member));
}

const api::TaskAdmission* AdmissionOf(const api::EtcdTask& task, const api::EtcdCluster& cluster) {
  const auto& admissions = cluster.status.update.tasks;
  const auto found = std::ranges::find(admissions, task.meta.name, &api::TaskAdmission::name);
  return found == admissions.end() ? nullptr : &*found;
}

}  // namespace

Result<std::vector<std::string>> ListDisruptiveTasks(kube::Reader& cached,
                                                     const api::EtcdCluster& cluster) {
  const auto may_disrupt = [](const kube::Json& task) {
    return kube::Find(task, "/status/completionTime") == nullptr;
  };
  auto listed =
      ListOfCluster<api::EtcdTask>(cached, kube::resources::kEtcdTasks, cluster.meta.namespace_name,
                                   cluster.meta.name, may_disrupt);
  std::vector<std::string> names;
  // The operator may be newer than its CRDs and RBAC rules. In that case no task runs either.
  if (!listed.ok()) {
    const bool unknown = kube::IsNotFound(listed.error()) ||
                         kube::ReasonOf(listed.error()) == kube::Reason::kForbidden;
    if (unknown) return names;
    return std::move(listed).error();
  }
  std::ranges::sort(*listed, {}, [](const api::EtcdTask& task) {
    return std::tuple(task.meta.created, task.meta.name);
  });
  for (const api::EtcdTask& task : *listed) {
    if (names.size() == kAdmissionsMax) break;
    if (WantsDisruption(task, cluster)) names.push_back(task.meta.name);
  }
  return names;
}

std::string HoldOf(const api::EtcdTask& task, const api::EtcdCluster& cluster) {
  const api::TaskAdmission* admission = AdmissionOf(task, cluster);
  const bool held = admission != nullptr && !admission->admitted;
  return held && WantsDisruption(task, cluster) ? admission->waiting_for : "";
}

bool IsAdmitted(const api::EtcdTask& task, const api::EtcdCluster& cluster) {
  const api::TaskAdmission* admission = AdmissionOf(task, cluster);
  return (admission != nullptr && admission->admitted) || !WantsDisruption(task, cluster);
}

}  // namespace quorate::op::controllers::task
