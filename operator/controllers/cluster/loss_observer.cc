#include "operator/controllers/cluster/loss_observer.h"

#include <set>

#include "foundation/base/json_text.h"
#include "foundation/base/strings.h"
#include "operator/api/json.h"
#include "operator/api/truncated_name.h"
#include "operator/cluster/plan/choices.h"
#include "operator/cluster/plan/earlier_data.h"
#include "operator/cluster/plan/other_copies.h"
#include "operator/cluster/plan/rules/failed_restore.h"
#include "operator/controllers/backup/store_placement.h"
#include "operator/controllers/cluster/cluster_stores.h"
#include "operator/controllers/listing.h"
#include "operator/controllers/phases.h"
#include "operator/kube/find_object.h"
#include "operator/model/origin.h"
#include "operator/model/served_spec.h"
#include "operator/model/tools_release.h"

namespace quorate::op::controllers::cluster {
namespace {

using backup_contract::Resolution;
using kube::Json;
namespace resources = kube::resources;

constexpr std::chrono::seconds kAskAgainAfter{60};
constexpr std::chrono::seconds kAskSourceAgainAfter{10};
// While the cluster serves, the pauses grow with the age of its origin, up to this.
constexpr std::chrono::minutes kCompareAgainAfterMax{30};
// After this, the other choices are offered with a warning.
constexpr std::chrono::minutes kAnswerTimeout{1};
// A store that is applied together with the cluster may be created a moment after it.
constexpr std::chrono::seconds kStoreArrivalTime{10};

std::string ResolverSelector(const api::EtcdCluster& cluster) {
  return std::string(kLabelResolves) + "=" + cluster.meta.name;
}

// NAMESPACE/NAME of a path that may go on with a UID, a backup or "latest".
std::string ClusterFolderOf(const std::string& path) {
  std::vector<std::string> parts = strings::Split(path, '/');
  if (!parts.empty() && parts.back() == "latest") parts.pop_back();
  parts.resize(std::min<std::size_t>(parts.size(), 2));
  return strings::Join(parts, "/");
}

// A manifest from Git does not list the earlier UIDs, and the PVCs have only the first one. Until
// the cluster has a backup of its own, its data may be in the folder of any of them.
bool KnowsItsFolders(const plan::View& view, const std::vector<api::EtcdBackup>& backups) {
  if (!view.desired().history.position.comparison.others.empty()) return false;
  if (!plan::HasNeverFormed(view) && !plan::WasAdopted(view)) return true;
  return std::ranges::any_of(backups, [&](const api::EtcdBackup& backup) {
    return backup.status.cluster_uid == view.desired().uid();
  });
}

std::string ResolverName(const plan::View& view, const std::string& suffix) {
  return api::TruncatedName(view.desired().name() + suffix, api::kObjectNameBytesMax);
}

// The UID in a path that asks for the newest state of one folder; empty: it has none.
std::string UidInPath(const plan::View& view, const std::string& path) {
  const std::vector<std::string> parts = strings::Split(path, '/');
  return plan::AsksForNewestState(view) && parts.size() == 3 ? parts[2] : "";
}

// Whether clients are served while the stores are asked.
bool ComparesInBackground(const plan::View& view) {
  return !plan::LossOf(view) && !view.desired().history.position.comparison.holds_clients;
}

std::chrono::seconds PauseBetweenQuestions(const plan::View& view, bool is_watching) {
  if (is_watching) return kAskSourceAgainAfter;
  if (!ComparesInBackground(view)) return kAskAgainAfter;
  const api::Time created = view.desired().cluster.meta.created.value_or(view.now());
  return std::clamp<std::chrono::seconds>((view.now() - created) / 20, kAskAgainAfter,
                                          kCompareAgainAfterMax);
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
  const plan::StoresToAsk stores = plan::FindStoresToAsk(view);
  plan::LossFacts facts;
  std::vector<Subject> subjects;
  if (stores == plan::StoresToAsk::kNamed) subjects = TRY(FindSubjectsToCompare(view));
  const bool needs_stores = stores == plan::StoresToAsk::kAll || !subjects.empty();
  if (needs_stores || plan::IsRestoreFailing(view)) {
    facts.restores = TRY(ListOfCluster<api::EtcdRestore>(
        reader, resources::kEtcdRestores, cluster.meta.namespace_name, cluster.meta.name));
  }
  if (!needs_stores || cluster.spec.paused) {
    // The pod of a store on a PVC would keep that volume from the restore.
    if (Forget(ref) || !IsServing(cluster)) TRY(DeleteJobs(cluster));
    return facts;
  }
  // A restore that fails may have recorded damage.
  Json inputs = {std::ranges::count_if(
      facts.restores, [](const api::EtcdRestore& restore) { return IsFinished(restore); })};
  if (stores == plan::StoresToAsk::kAll) {
    auto backups = TRY(ListOfCluster<api::EtcdBackup>(
        cached_, resources::kEtcdBackups, cluster.meta.namespace_name, cluster.meta.name));
    std::erase_if(backups, [&](const api::EtcdBackup& backup) {
      return backup.status.phase != api::BackupPhase::kCompleted || backup.meta.deleted ||
             (!plan::HasNeverFormed(view) && !api::HadUid(cluster, backup.status.cluster_uid));
    });
    for (const api::EtcdBackup& backup : backups) facts.backups.push_back(backup.meta.name);
    subjects = TRY(FindSubjectsAfterLoss(view, backups));
    inputs.push_back(
        {view.desired().history.sequence, cluster.status.backup.archived_revision, backups.size()});
  }
  Questions* questions = nullptr;  // only this worker uses or erases the entry
  {
    const MutexLock lock(mutex_);
    questions = &questions_[ToString(ref)];
  }
  for (const Subject& subject : subjects) {
    if (auto answer = TRY(FindAnswer(view, subject, inputs, (*questions)[subject.pod])))
      facts.stores.push_back(*std::move(answer));
  }
  return facts;
}

// nullopt: the store does not exist, and the cluster has not needed it so far.
Result<std::optional<plan::StoreAnswer>> LossObserver::FindAnswer(const plan::View& view,
                                                                  const Subject& subject,
                                                                  const Json& inputs,
                                                                  Question& question) {
  const api::ObjectMeta& meta = view.desired().cluster.meta;
  std::optional answer = plan::StoreAnswer{subject.store, std::nullopt,
                                           subject.folder != OwnFolder(view), subject.is_named};
  const auto store = TRY(kube::FindObject(cached_, resources::kEtcdBackupStores,
                                          {meta.namespace_name, subject.store}));
  if (!store) {
    const bool compares = plan::FindStoresToAsk(view) == plan::StoresToAsk::kNamed;
    if ((compares || plan::Continues(view)) && meta.created > view.now() - kStoreArrivalTime)
      return answer;
    const bool is_new = plan::HasNeverFormed(view) || plan::IsResuming(view);
    answer->resolution = NoAnswer("NoAnswer", "it does not exist");
    if (!compares && ((answer->of_source && !plan::Continues(view)) || !is_new)) answer.reset();
    return answer;
  }
  const std::string digest = api::ShortHash(
      DumpJson(Json::array({meta.uid, store->value("spec", Json()), inputs, subject.folder,
                            subject.as_new_cluster, subject.origin.given_up.size()})));
  if (question.digest != digest) question = {digest, view.now(), std::move(question.copies)};
  TRY(Ask(view, subject, question));
  answer->resolution = question.answer;
  if (!answer->resolution || plan::FindStoresToAsk(view) != plan::StoresToAsk::kNamed)
    return answer;
  // A copy does not cease to exist because its store fails to answer.
  if (plan::IsRead(*answer)) question.copies = answer->resolution->copies;
  answer->resolution->copies = question.copies;
  if (subject.is_named) WatchArchive(view, *answer, question);
  return answer;
}

// A source that was lost has left no closing. So volumes that lack its writes wait until its
// archive grows, or has not for a while. Only this operator's clock is used, and only to add a
// question.
void LossObserver::WatchArchive(const plan::View& view, plan::StoreAnswer& answer,
                                Question& question) {
  question.is_watching = false;
  const bool is_undecided =
      !view.formed() || view.desired().history.position.comparison.holds_clients;
  if (!answer.resolution->copies || !is_undecided || plan::Continues(view)) return;
  Resolution& source = *answer.resolution;
  if (question.archive_end.empty()) {
    question.archive_end = source.archive_end;
    question.archive_end_seen = view.now();
  }
  if (source.archive_end.empty() || source.archive_end != question.archive_end) return;
  if (question.since >= question.archive_end_seen + backup_contract::kArchiverSilenceMax) {
    for (backup_contract::Copy& copy : *source.copies) copy.has_stopped = true;
    return;
  }
  question.is_watching = plan::WouldYieldIfStopped(view, answer);
  if (question.is_watching) answer.resolution.reset();
}

Result<std::vector<LossObserver::Subject>> LossObserver::FindSubjectsAfterLoss(
    const plan::View& view, const std::vector<api::EtcdBackup>& backups) {
  const api::EtcdCluster& cluster = view.desired().cluster;
  const std::optional<plan::NamedSource> source = plan::NamedSourceOf(view);
  std::set<std::string> stores = TRY(StoresWrittenBy(cached_, cluster, backups));
  const auto& bootstrap = cluster.spec.bootstrap;
  if (bootstrap && bootstrap->restore && bootstrap->restore->store_ref)
    stores.insert(bootstrap->restore->store_ref->name);
  if (plan::Continues(view)) stores.insert(source->store);
  const std::string uids = KnowsItsFolders(view, backups) ? api::UidsOf(cluster) : "";
  const bool is_new = plan::HasNeverFormed(view);
  std::vector<Subject> subjects;
  subjects.reserve(stores.size() + 1);
  for (const std::string& store : stores)
    subjects.push_back(
        {ResolverName(view, "-resolve-" + store), store, OwnFolder(view), uids, is_new});
  const std::string folder = source ? ClusterFolderOf(source->path) : "";
  if (is_new && !folder.empty() && folder != OwnFolder(view)) {
    const std::string uid = UidInPath(view, source->path);
    subjects.push_back(
        {ResolverName(view, "-source-resolve"), source->store, folder, uid, uid.empty()});
  }
  return subjects;
}

Result<std::vector<LossObserver::Subject>> LossObserver::FindSubjectsToCompare(
    const plan::View& view) {
  const model::History& history = view.desired().history;
  model::VolumePosition data{history.timelines, history.position};
  if (!view.formed())
    data = plan::EarlierVolumeSets(view).front().newest->position.value_or(model::VolumePosition());
  const backup_contract::FolderOrigin& origin = data.record.origin;
  // A cluster that was restored from a source that runs on is meant to be behind it.
  const bool has_resumed = !view.formed() || origin.kind == backup_contract::kOriginVolumes;
  const auto source = has_resumed ? plan::SourceToCompare(view, data.timelines) : std::nullopt;
  std::set<std::string> stores;
  if (view.formed() || plan::Continues(view))
    stores = TRY(StoresWrittenBy(cached_, view.desired().cluster, {}));
  if (plan::Continues(view)) stores.insert(plan::NamedSourceOf(view)->store);
  const std::string folder = source ? ClusterFolderOf(source->path) : "";
  std::vector<Subject> subjects;
  if (source && !folder.empty()) {
    const bool is_own = folder == OwnFolder(view);
    subjects.push_back(
        {ResolverName(view, is_own ? "-resolve-" + source->store : "-source-resolve"),
         source->store, folder, UidInPath(view, source->path), false, true, origin});
    if (is_own) stores.erase(source->store);
    // Only its own folder tells how PVCs without an origin descend from another cluster.
    if (!is_own && !origin.known() && !data.timelines.empty() &&
        ClusterFolderOf(data.timelines.front().source) == OwnFolder(view))
      stores.insert(source->store);
  }
  for (const std::string& store : stores)
    subjects.push_back({ResolverName(view, "-resolve-" + store), store, OwnFolder(view), "", false,
                        false, origin});
  const model::Comparison& comparison = history.position.comparison;
  if (!view.formed() || comparison.holds_clients || !comparison.others.empty()) return subjects;
  std::erase_if(subjects, [&](const Subject& subject) {
    const std::string key = plan::ComparisonKey(subject.store, subject.folder != OwnFolder(view));
    return std::ranges::count(comparison.stores, key) > 0;
  });
  return subjects;
}

Status LossObserver::Ask(const plan::View& view, const Subject& subject, Question& question) {
  if (question.answer &&
      view.now() < question.since + PauseBetweenQuestions(view, question.is_watching))
    return {};
  const api::EtcdCluster cluster = model::WithoutUnapprovedUpdate(view.desired().cluster);
  const std::string& name = subject.pod;
  backup::Job job = TRY(jobs_.Find(cluster.meta, name));
  if (job.As<backup::JobAbsent>()) {
    backup::JobSpec spec = jobs_.MakeSpec(api::ToJson(cluster), name, &cluster);
    // An older resolver reads no origins, so a rehearsal could win.
    const bool needs_lineage =
        subject.uids.empty() && !model::HasToolsOf(cluster.spec, model::kOriginRelease);
    spec.image = needs_lineage ? jobs_.OperatorsImage(cluster) : jobs_.ResolverImage(cluster);
    spec.command = {backup_contract::kResolveCommand, subject.folder};
    if (!subject.uids.empty())
      spec.environment[backup_contract::kClusterUidsVariable] = subject.uids;
    if (subject.as_new_cluster)
      spec.environment[backup_contract::kNewClusterVariable] = OwnFolder(view);
    const auto handover = plan::NamedHandover(view);
    if (handover && subject.as_new_cluster && subject.folder == view.observed().restore.path)
      spec.environment[backup_contract::kHandoverVariable] = *handover;
    // The annotations of a re-created cluster may be older than the store's timelines.
    if (!plan::IsResuming(view) && plan::FindStoresToAsk(view) == plan::StoresToAsk::kAll)
      backup::AddTimelines(cluster, spec);
    if (subject.origin.known())
      spec.environment[backup_contract::kOriginVariable] = FormatFolderOrigin(subject.origin);
    TRY(backup::PreferArchiverNode(cached_, cluster, subject.store, spec));
    spec.labels[kLabelResolves] = cluster.meta.name;
    spec.annotations[kLabelResolves] = question.digest;
    job = TRY(jobs_.Start(spec, subject.store));
  }
  if (job.exists() && kube::Annotation(job.pod, kLabelResolves) != question.digest) {
    TRY(jobs_.Delete(job));
  } else if (auto answer = AnswerOf(job)) {
    question.answer = std::move(answer);
    question.since = view.now();
    return jobs_.Delete(job);
  }
  // While an archive is watched, the last answer decides nothing.
  const bool is_overdue = question.is_watching
                              ? view.now() >= question.since + kAskSourceAgainAfter + kAnswerTimeout
                              : !question.answer && view.now() >= question.since + kAnswerTimeout;
  if (is_overdue) {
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
    if (kube::Annotation(*pod, kLabelResolves).empty()) continue;  // see ClosingObserver
    const backup::Job job = TRY(jobs_.FindCached(cluster.meta, kube::Name(*pod)));
    TRY(jobs_.Delete(job));
  }
  return {};
}

bool LossObserver::Forget(const kube::ObjectRef& cluster) {
  const MutexLock lock(mutex_);
  return questions_.erase(ToString(cluster)) > 0;
}

}  // namespace quorate::op::controllers::cluster
