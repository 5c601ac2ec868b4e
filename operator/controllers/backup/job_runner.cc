#include "operator/controllers/backup/job_runner.h"

#include <utility>

#include "operator/api/cluster_defaults.h"
#include "operator/api/names.h"
#include "operator/cluster/act/restricted.h"
#include "operator/controllers/backup/stranded_pod_controller.h"
#include "operator/controllers/backup/usable_store.h"
#include "operator/kube/find_object.h"
#include "operator/kube/pull_secrets.h"
#include "operator/model/restore_target.h"

namespace quorate::op::controllers::backup {
namespace {

using kube::Json;
namespace resources = kube::resources;

bool IsOrphanedPod(const Json& pod) {
  const std::string component = kube::Label(pod, api::kLabelComponent);
  return kube::ControllerUid(pod).empty() &&
         kube::Label(pod, api::kLabelManagedBy) == api::kManagedBy &&
         (component == "backup" || component == "archive");
}

JobBlocked Terminating(const Json& pod, api::Time now) {
  return {JobBlocked::Cause::kTerminating,
          DescribeStuckPod(pod, now).value_or("the previous pod " + kube::Name(pod) +
                                              " is terminating")};
}

}  // namespace

JobSpec JobRunner::MakeSpec(Json owner, std::string name, const api::EtcdCluster* cluster) const {
  JobSpec spec;
  spec.owner = std::move(owner);
  spec.name = std::move(name);
  if (cluster != nullptr) {
    spec.image = model::ReferenceOf(context_.image, *cluster,
                                    api::ToolsImageOf(cluster->spec, context_.image.repository));
    spec.placement = PlacementOf(*cluster, context_.user_ids);
  } else {
    spec.image = OperatorsImage({});
    spec.placement["securityContext"] = act::RestrictedPod(context_.user_ids);
  }
  return spec;
}

std::string JobRunner::OperatorsImage(const api::EtcdCluster& cluster) const {
  return model::ReferenceOf(context_.image, cluster,
                            context_.image.repository + ":" + QUORATE_VERSION);
}

std::string JobRunner::ResolverImage(const api::EtcdCluster& cluster) const {
  return model::ReferenceOf(context_.image, cluster,
                            model::ResolverImageOf(cluster.spec, context_.image.repository));
}

std::string JobRunner::RestoreImage(const api::EtcdCluster& cluster,
                                    const api::RestoreSpec& source) const {
  return model::ReferenceOf(context_.image, cluster,
                            model::RestoreImageOf(cluster.spec, source, context_.image.repository));
}

Result<Job> JobRunner::Find(const api::ObjectMeta& owner, const std::string& name) {
  if (name.empty()) return Job{};
  auto pod = TRY(kube::FindObject(context_.live, resources::kPods, {owner.namespace_name, name}));
  return JobOf(owner.uid, std::move(pod));
}

Result<Job> JobRunner::FindCached(const api::ObjectMeta& owner, const std::string& name,
                                  const std::string& selector) {
  if (name.empty()) return Job{};
  if (selector.empty()) {
    auto pod =
        TRY(kube::FindObject(context_.cached, resources::kPods, {owner.namespace_name, name}));
    return JobOf(owner.uid, std::move(pod));
  }
  for (const auto& pod :
       TRY(context_.cached.List(resources::kPods, owner.namespace_name, selector))) {
    if (kube::Name(*pod) == name) return JobOf(owner.uid, std::make_optional(*pod));
  }
  return Job{};
}

Result<Job> JobRunner::JobOf(const std::string& owner_uid, std::optional<Json> pod) {
  if (!pod) return Job{};
  Job job;
  job.pod = *std::move(pod);
  if (IsOrphanedPod(job.pod)) TRY(Delete(job));
  if (kube::ControllerUid(job.pod) != owner_uid) return Job{};
  job.state =
      kube::IsDeleting(job.pod) ? JobState(Terminating(job.pod, context_.Now())) : ReadJob(job.pod);
  auto* running = std::get_if<JobRunning>(&job.state);
  if (IsStrandedPod(context_.cached, job.pod)) {
    const std::string problem = DescribeStrandedPod(context_, job.pod);
    if (running != nullptr) running->problem = problem;
    if (auto* blocked = std::get_if<JobBlocked>(&job.state)) blocked->message = problem;
    return job;
  }
  if (running == nullptr || running->started) return job;
  const auto failure = kube::FindPullFailure(
      context_.live, {context_.image.repository, context_.image.pull_secrets}, job.pod);
  if (!failure) return job;
  running->problem += failure->advice;
  if (failure->late_secret.empty()) return job;
  TRY(Delete(job));
  job.state = Terminating(job.pod, context_.Now());
  return job;
}

Result<Job> JobRunner::Start(const JobSpec& spec, const std::string& store) {
  const UsableStore found =
      TRY(FindStore(context_.live, context_.cached, {kube::Namespace(spec.owner), store}));
  if (!found.store || !found.problem.empty()) {
    return Job{JobBlocked{JobBlocked::Cause::kUnusableStore, found.problem}};
  }
  return StartPod(spec.owner, MakeJobPod(spec, *found.store));
}

Result<Job> JobRunner::StartPod(const Json& owner, Json pod) {
  using Cause = JobBlocked::Cause;
  TRY(kube::AddPullSecrets(context_.live, {context_.image.repository, context_.image.pull_secrets},
                           pod));
  const auto created = context_.live.Create(resources::kPods, pod);
  if (created.ok()) return JobOf(kube::Uid(owner), std::make_optional(*created));
  const kube::Reason reason = kube::ReasonOf(created.error());
  const std::string rejected = "the API server rejected the " +
                               kube::Label(pod, api::kLabelComponent) +
                               " pod: " + created.error().message;
  if (reason == kube::Reason::kNamespaceTerminating)
    return Job{JobBlocked{Cause::kNamespaceDeleted, rejected}};
  if (reason == kube::Reason::kForbidden || reason == kube::Reason::kInvalid) {
    context_.events.Record(owner, runtime::EventType::kWarning, "PodRefused", "CreatePod",
                           rejected);
    return Job{JobBlocked{Cause::kRefused, rejected}};
  }
  if (reason != kube::Reason::kAlreadyExists) return created.error();
  const auto existing = TRY(kube::FindObject(context_.live, resources::kPods, kube::RefOf(pod)));
  // An earlier reconcile may have created the pod, and stopped before it wrote the status.
  Job job = TRY(JobOf(kube::Uid(owner), existing));
  if (job.exists()) return job;
  if (!existing || IsOrphanedPod(*existing)) return Job{Terminating(pod, context_.Now())};
  return Job{JobBlocked{Cause::kNameTaken, "pod " + kube::Name(pod) +
                                               " already exists and does not belong to this " +
                                               kube::Text(owner, "/kind") + "; delete it"}};
}

Status JobRunner::Delete(const Job& job) {
  if (!job.exists() || kube::IsDeleting(job.pod)) return {};
  const auto done =
      context_.live.Delete(resources::kPods, kube::RefOf(job.pod), {.uid = kube::Uid(job.pod)});
  // A conflict means that another pod has the name by now.
  if (done.ok() || kube::IsNotFound(done.error()) || kube::IsConflict(done.error())) return {};
  return done.error();
}

}  // namespace quorate::op::controllers::backup
