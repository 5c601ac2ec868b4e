#include "operator/controllers/cluster/closing_observer.h"

#include <algorithm>

#include "foundation/base/bytes.h"
#include "foundation/base/strings.h"
#include "operator/api/json.h"
#include "operator/api/truncated_name.h"
#include "operator/api/validate.h"
#include "operator/cluster/plan/approval.h"
#include "operator/cluster/plan/closing.h"
#include "operator/controllers/cluster/cluster_stores.h"
#include "operator/controllers/listing.h"
#include "operator/model/served_spec.h"
#include "operator/model/timeline.h"
#include "operator/model/tools_release.h"

namespace quorate::op::controllers::cluster {
namespace {

using plan::ClosingJob;

constexpr std::chrono::seconds kCloseRetryPause{5};
// Leaves the last attempt time to end, so that the status has its error.
constexpr std::chrono::seconds kLastRetry{45};
constexpr std::chrono::minutes kPodStartTimeMax{1};
constexpr std::chrono::minutes kClosingJobTimeMax{2};
constexpr std::chrono::minutes kDeletedStoreMemory{5};
constexpr std::chrono::seconds kHandoverAnswerAgeMin{30};

// A forgotten source may wait for months, so the pauses between its pods grow.
std::chrono::seconds GrowingPause(const plan::View& view, std::chrono::seconds first) {
  return std::clamp<std::chrono::seconds>((view.now() - plan::ClosingOf(view)->time) / 10, first,
                                          std::chrono::minutes(10));
}

// An answer from before the offer was stored would look as if the store had lost the offer.
const char* StageOf(const model::Closing& closing) {
  return closing.stored == true ? " stored" : "";
}

ClosingJob StateOfJob(const std::string& store, const backup::Job& job, api::Time now) {
  if (job.As<backup::JobSucceeded>()) return {store, ClosingJob::State::kDone};
  if (const auto* failed = job.As<backup::JobFailed>())
    return {store, ClosingJob::State::kFailed, failed->message};
  const auto* blocked = job.As<backup::JobBlocked>();
  if (blocked != nullptr && blocked->cause != backup::JobBlocked::Cause::kTerminating)
    return {store, ClosingJob::State::kFailed, blocked->message};
  const auto* running = job.As<backup::JobRunning>();
  if (running == nullptr) return {store};
  if (running->started || now < running->created.value_or(now) + kPodStartTimeMax)
    return {store, ClosingJob::State::kRunning, running->problem};
  return {store, ClosingJob::State::kFailed, "its pod has not started. " + running->problem};
}

}  // namespace

Result<plan::ClosingFacts> ClosingObserver::Observe(const plan::View& view) {
  const api::ObjectMeta& meta = view.desired().cluster.meta;
  plan::ClosingFacts facts;
  PodNames needed;
  const bool may_act = view.formed() && (!view.spec().paused || meta.deleted) &&
                       view.observed().identity.state != api::IdentityState::kCopied;
  if (model::HasToolsOf(view.spec(), model::kClosingRelease)) TRY(RememberStores(view));
  if (may_act && plan::IsStoringClosing(view)) facts.jobs = TRY(StoreClosing(view, needed));
  if (may_act && plan::AsksToReopen(view)) {
    facts.handover = TRY(AskAboutHandover(view, needed));
  } else {
    RememberedFor(view).handover = {};
  }
  if (view.desired().history.sequence == 0) return facts;  // it was never closed
  for (const kube::ObjectPtr& pod : TRY(cached_.List(kube::resources::kPods, meta.namespace_name,
                                                     kLabelResolves + ("=" + meta.name)))) {
    const bool is_resolver = !kube::Annotation(*pod, kLabelResolves).empty();
    if (is_resolver || needed.contains(kube::Name(*pod))) continue;
    const backup::Job job = TRY(jobs_.FindCached(meta, kube::Name(*pod)));
    TRY(jobs_.Delete(job));
  }
  return facts;
}

ClosingObserver::Remembered& ClosingObserver::RememberedFor(const plan::View& view) {
  const MutexLock lock(mutex_);
  return clusters_[OwnFolder(view)];
}

Status ClosingObserver::RememberStores(const plan::View& view) {
  auto& stores = RememberedFor(view).stores;
  for (const kube::ObjectPtr& store :
       TRY(cached_.List(kube::resources::kEtcdBackupStores, view.desired().ns(), "")))
    stores[kube::Name(*store)] = {store, view.now()};
  std::erase_if(stores, [&](const auto& store) {
    return !view.desired().deleted() && store.second.time + kDeletedStoreMemory < view.now();
  });
  return {};
}

Result<std::vector<ClosingJob>> ClosingObserver::StoreClosing(const plan::View& view,
                                                              PodNames& needed) {
  const api::EtcdCluster& cluster = view.desired().cluster;
  const model::Closing& closing = *plan::ClosingOf(view);
  auto backups = TRY(ListOfCluster<api::EtcdBackup>(cached_, kube::resources::kEtcdBackups,
                                                    view.desired().ns(), cluster.meta.name));
  std::erase_if(backups, [&](const api::EtcdBackup& backup) {
    return backup.status.phase != api::BackupPhase::kCompleted ||
           backup.status.cluster_uid != cluster.meta.uid;
  });
  std::set<std::string> stores = TRY(StoresWrittenBy(cached_, cluster, backups));
  if (!closing.store.empty()) stores.insert(closing.store);
  // The EtcdCluster may have been re-created since its final backup.
  const std::string folder = closing.backup.empty()
                                 ? OwnFolder(view) + "/" + cluster.meta.uid
                                 : closing.backup.substr(0, closing.backup.rfind('/'));
  std::vector<ClosingJob> states;
  for (const std::string& store : stores) {
    const backup::Job job = TRY(Run(view, store, {backup_contract::kCloseCommand, folder}, needed));
    ClosingJob& state = states.emplace_back(StateOfJob(store, job, view.now()));
    // The store's Secret or PVC may have been deleted together with the cluster.
    if (cluster.meta.deleted && !state.problem.empty()) state.state = ClosingJob::State::kFailed;
    if (state.state != ClosingJob::State::kFailed) continue;
    // Only these are expected to have the last writes.
    const bool has_archive = cluster.spec.archive && cluster.spec.archive->store_ref.name == store;
    const auto* failed = job.As<backup::JobFailed>();
    const bool is_expected = store == closing.store || has_archive;
    if (!is_expected &&
        (failed == nullptr || failed->reason == backup_contract::kReasonBackupNotFound)) {
      state = {store, ClosingJob::State::kDone};
    } else if (failed != nullptr) {
      state.state = ClosingJob::State::kRunning;  // until the planner gives up
      if (failed->finished <= view.now() - GrowingPause(view, kCloseRetryPause) &&
          (plan::IsHandedOver(view) || view.now() < closing.time + kLastRetry))
        TRY(jobs_.Delete(job));
    }
  }
  return states;
}

Result<std::optional<plan::HandoverAnswer>> ClosingObserver::AskAboutHandover(
    const plan::View& view, PodNames& needed) {
  const model::Closing& closing = *plan::ClosingOf(view);
  LastAnswer* const last = &RememberedFor(view).handover;
  const std::string subject = view.desired().uid() + " " + closing.handover + StageOf(closing);
  if (last->subject != subject) *last = {subject};
  std::optional<plan::HandoverAnswer>& answer = last->answer;
  const bool withdraws = answer && plan::IsApproved(view, plan::ReopenChoice(view, *answer).id);
  if (answer) {
    const bool is_recent = view.now() < last->time + GrowingPause(view, kHandoverAnswerAgeMin);
    if (withdraws ? answer->after_withdrawal : is_recent) return answer;
  }
  std::vector<std::string> command = {backup_contract::kHandoverCommand, OwnFolder(view),
                                      closing.handover};
  if (withdraws) command.push_back(backup_contract::Argument(backup_contract::kWithdrawFlag));
  const backup::Job job = TRY(Run(view, closing.store, command, needed));
  const ClosingJob state = StateOfJob(closing.store, job, view.now());
  if (state.state == ClosingJob::State::kRunning) return answer;
  answer = {std::nullopt, state.problem, withdraws};
  last->time = view.now();
  if (const auto* done = job.As<backup::JobSucceeded>()) {
    const auto parsed = backup_contract::ParseHandoverState(done->report);
    if (parsed.ok()) answer->state = *parsed;
  }
  TRY(jobs_.Delete(job));
  return answer;
}

// The name of the pod covers its input, so the result of another closing is never read.
Result<backup::Job> ClosingObserver::Run(const plan::View& view, const std::string& store,
                                         const std::vector<std::string>& command,
                                         PodNames& needed) {
  const api::EtcdCluster cluster = model::WithoutUnapprovedUpdate(view.desired().cluster);
  const model::Closing& closing = *plan::ClosingOf(view);
  const bool has_backup = store == closing.store;
  const std::string input = backup_contract::FormatClosing(
      {ToHex(view.cluster_id().value), model::CurrentTimelineId(view.desired().history),
       closing.revision, api::FormatTime(closing.time), closing.handover,
       has_backup ? closing.backup : ""});
  const std::string name =
      cluster.meta.name + "-" + command.front() + "-" +
      api::ShortHash(store + input + strings::Join(command, " ") + StageOf(closing));
  needed.insert(name);
  backup::Job job = TRY(jobs_.Find(cluster.meta, name));
  if (!job.As<backup::JobAbsent>()) return job;
  backup::JobSpec spec = jobs_.MakeSpec(api::ToJson(cluster), name, &cluster);
  spec.command = command;
  spec.environment[backup_contract::kClosingVariable] = input;
  backup::AddTimelines(cluster, spec);
  spec.labels[kLabelResolves] = cluster.meta.name;
  spec.deadline = kClosingJobTimeMax;
  const auto& stores = RememberedFor(view).stores;
  const auto seen = stores.find(store);
  const bool exists =
      cached_.Get(kube::resources::kEtcdBackupStores, {view.desired().ns(), store}).ok();
  if (exists || !cluster.meta.deleted || seen == stores.end()) return jobs_.Start(spec, store);
  const auto deleted = api::FromJson<api::EtcdBackupStore>(*seen->second.object);
  if (!deleted.ok() || !api::Validate(*deleted).empty()) return jobs_.Start(spec, store);
  return jobs_.StartPod(spec.owner, backup::MakeJobPod(spec, *deleted));
}

void ClosingObserver::Forget(const kube::ObjectRef& cluster) {
  const MutexLock lock(mutex_);
  clusters_.erase(cluster.ns + "/" + cluster.name);
}

}  // namespace quorate::op::controllers::cluster
