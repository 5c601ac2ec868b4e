#include "operator/controllers/cluster/loss_observer.h"

#include <set>

#include "foundation/base/json_text.h"
#include "operator/api/json.h"
#include "operator/api/truncated_name.h"
#include "operator/cluster/plan/choices.h"
#include "operator/controllers/backup/cluster_schedules.h"
#include "operator/controllers/listing.h"
#include "operator/controllers/phases.h"
#include "operator/kube/find_object.h"
#include "operator/model/restore_target.h"
#include "operator/model/served_spec.h"

namespace quorate::op::controllers::cluster {
namespace {

using backup_contract::Resolution;
using kube::Json;
namespace resources = kube::resources;

// On the pod: as a label the cluster's name, and as an annotation Question::digest.
constexpr const char* kLabelResolves = "quorate.dev/resolves";
constexpr std::chrono::minutes kAskAgainAfter{1};
// After this, the other choices are offered with a warning.
constexpr std::chrono::minutes kAnswerTimeout{1};

std::string ResolverSelector(const api::EtcdCluster& cluster) {
  return std::string(kLabelResolves) + "=" + cluster.meta.name;
}

// Every store that the cluster writes to, has written to, or was restored from.
Result<std::set<std::string>> StoresOfCluster(kube::Reader& cached, const api::EtcdCluster& cluster,
                                              const std::vector<api::EtcdBackup>& backups) {
  std::set<std::string> stores;
  const auto add = [&](const auto& spec) {
    stores.insert(spec.store_ref.name);
    if (spec.copy_store_ref) stores.insert(spec.copy_store_ref->name);
  };
  if (cluster.spec.archive) add(*cluster.spec.archive);
  for (const api::EtcdBackup& backup : backups) add(backup.spec);
  for (const auto& schedule : TRY(backup::ListSchedulesOf(cached, cluster))) add(schedule.spec);
  const auto& bootstrap = cluster.spec.bootstrap;
  if (bootstrap && bootstrap->restore && bootstrap->restore->store_ref)
    stores.insert(bootstrap->restore->store_ref->name);
  return stores;
}

Resolution NoAnswer(std::string reason, std::string message) {
  return {.obstacle = backup_contract::Obstacle{std::move(reason), std::move(message)}};
}

// nullopt: the job has not ended.
std::optional<Resolution> AnswerOf(const backup::Job& job) {
  if (const auto* failed = job.As<backup::JobFailed>())
    return NoAnswer(failed->reason, failed->message);
  if (const auto* blocked = job.As<backup::JobBlocked>()) {
    if (blocked->cause == backup::JobBlocked::Cause::kTerminating) return std::nullopt;
    return NoAnswer("NoAnswer", blocked->message);
  }
  const auto* done = job.As<backup::JobSucceeded>();
  if (done == nullptr) return std::nullopt;
  const auto resolution = backup_contract::ParseResolution(done->report);
  return resolution.ok() ? *resolution : NoAnswer("NoAnswer", resolution.error().message);
}

}  // namespace

Result<plan::LossFacts> LossObserver::Observe(const plan::View& view, kube::Reader& reader) {
  const api::EtcdCluster& cluster = view.desired().cluster;
  const kube::ObjectRef ref{cluster.meta.namespace_name, cluster.meta.name};
  plan::LossFacts facts;
  if (!plan::LossOf(view) || cluster.spec.paused) {
    Forget(ref);
    // The pod of a store on a PVC would keep that volume from the restore.
    if (!IsServing(cluster)) TRY(DeleteJobs(cluster));
    return facts;
  }
  facts.restores = TRY(ListOfCluster<api::EtcdRestore>(
      reader, resources::kEtcdRestores, cluster.meta.namespace_name, cluster.meta.name));
  auto backups = TRY(ListOfCluster<api::EtcdBackup>(
      cached_, resources::kEtcdBackups, cluster.meta.namespace_name, cluster.meta.name));
  std::erase_if(backups, [&](const api::EtcdBackup& backup) {
    return backup.status.phase != api::BackupPhase::kCompleted || backup.meta.deleted ||
           !api::HadUid(cluster, backup.status.cluster_uid);
  });
  for (const api::EtcdBackup& backup : backups) facts.backups.push_back(backup.meta.name);

  Questions* questions = nullptr;  // only this worker uses or erases the entry
  {
    const MutexLock lock(mutex_);
    questions = &questions_[ToString(ref)];
  }
  // A restore that fails may have recorded damage.
  const auto finished = std::ranges::count_if(
      facts.restores, [](const api::EtcdRestore& restore) { return IsFinished(restore); });
  for (const std::string& name : TRY(StoresOfCluster(cached_, cluster, backups))) {
    const auto store = TRY(kube::FindObject(cached_, resources::kEtcdBackupStores, {ref.ns, name}));
    if (!store) continue;
    const std::string digest = api::ShortHash(DumpJson(Json::array(
        {cluster.meta.uid, store->value("spec", Json()), view.desired().history.sequence,
         cluster.status.backup.archived_revision, backups.size(), finished})));
    Question& question = (*questions)[name];
    if (question.digest != digest) question = {digest, view.now()};
    TRY(Ask(view, name, question));
    facts.stores.push_back({name, question.answer});
  }
  return facts;
}

Status LossObserver::Ask(const plan::View& view, const std::string& store, Question& question) {
  if (question.answer && view.now() < question.since + kAskAgainAfter) return {};
  const api::EtcdCluster cluster = model::WithoutUnapprovedUpdate(view.desired().cluster);
  const std::string name =
      api::TruncatedName(cluster.meta.name + "-resolve-" + store, api::kObjectNameBytesMax);
  backup::Job job = TRY(jobs_.Find(cluster.meta, name));
  if (job.As<backup::JobAbsent>()) {
    backup::JobSpec spec = jobs_.MakeSpec(api::ToJson(cluster), name, &cluster);
    spec.image = model::ResolverImageOf(cluster.spec, view.desired().installed_repository);
    spec.command = {backup_contract::kResolveCommand,
                    view.desired().ns() + "/" + cluster.meta.name};
    spec.environment[backup_contract::kClusterUidsVariable] = api::UidsOf(cluster);
    backup::AddTimelines(cluster, spec);
    spec.labels[kLabelResolves] = cluster.meta.name;
    spec.annotations[kLabelResolves] = question.digest;
    job = TRY(jobs_.Start(spec, store));
  }
  if (job.exists() && kube::Annotation(job.pod, kLabelResolves) != question.digest) {
    TRY(jobs_.Delete(job));
  } else if (auto answer = AnswerOf(job)) {
    question.answer = std::move(answer);
    question.since = view.now();
    return jobs_.Delete(job);
  }
  if (!question.answer && view.now() >= question.since + kAnswerTimeout) {
    const auto* running = job.As<backup::JobRunning>();
    const bool has_problem = running != nullptr && !running->problem.empty();
    question.answer = NoAnswer("NoAnswer", "pod " + name + " has not finished" +
                                               (has_problem ? ": " + running->problem : ""));
  }
  return {};
}

Status LossObserver::DeleteJobs(const api::EtcdCluster& cluster) {
  for (const kube::ObjectPtr& pod : TRY(cached_.List(resources::kPods, cluster.meta.namespace_name,
                                                     ResolverSelector(cluster)))) {
    const backup::Job job = TRY(jobs_.FindCached(cluster.meta, kube::Name(*pod)));
    TRY(jobs_.Delete(job));
  }
  return {};
}

void LossObserver::Forget(const kube::ObjectRef& cluster) {
  const MutexLock lock(mutex_);
  questions_.erase(ToString(cluster));
}

}  // namespace quorate::op::controllers::cluster
