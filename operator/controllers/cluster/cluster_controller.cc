#include "operator/controllers/cluster/cluster_controller.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <variant>

#include "foundation/base/log.h"
#include "foundation/io/clock.h"
#include "operator/api/json.h"
#include "operator/cluster/act/annotate_cluster.h"
#include "operator/cluster/status/attention.h"
#include "operator/cluster/status/conditions.h"
#include "operator/controllers/approval_ownership.h"
#include "operator/controllers/backup/archive_pod.h"
#include "operator/controllers/backup/archive_summary.h"
#include "operator/controllers/backup/backup_summary.h"
#include "operator/controllers/backup/cluster_schedules.h"
#include "operator/controllers/backup/stranded_pod_controller.h"
#include "operator/controllers/cluster/data_source.h"
#include "operator/controllers/cluster/maintenance_windows.h"
#include "operator/controllers/cluster/step_reader.h"
#include "operator/controllers/cluster/transitions.h"
#include "operator/controllers/cluster/upkeep.h"
#include "operator/controllers/fleet_membership.h"
#include "operator/controllers/listing.h"
#include "operator/controllers/task/task_gate.h"

namespace quorate::op::controllers::cluster {
namespace {

using kube::Json;
using kube::ObjectRef;
using runtime::EventType;
using runtime::Requeue;
namespace resources = kube::resources;

// After a step most changes are reported by a watch. This wait is for the others.
constexpr std::chrono::milliseconds kAfterStep{200};
constexpr std::chrono::milliseconds kNotYet{1000};
constexpr std::chrono::seconds kQuickPollsFor{3};

bool IsNamespaceEnding(const Error& error) {
  return kube::ReasonOf(error) == kube::Reason::kNamespaceTerminating;
}

// Whether the API server refused the step itself, so that only a change of some object can help.
bool IsStepRefusal(const Error& error) {
  const kube::Reason reason = kube::ReasonOf(error);
  return reason == kube::Reason::kInvalid || reason == kube::Reason::kForbidden ||
         IsNamespaceEnding(error);
}

EventType EventTypeOf(const plan::Step& step) {
  const auto* retained = std::get_if<plan::RetainVolume>(&step);
  return retained != nullptr && retained->overrides_policy ? EventType::kWarning
                                                           : EventType::kNormal;
}

// The task that is restarting or replacing members of the cluster; nullopt: none is.
std::optional<api::EtcdTask> FindMemberTask(kube::Reader& cached, const api::EtcdCluster& cluster) {
  const auto is_running = [](const Json& task) {
    return kube::Text(task, "/status/phase") == api::Word(api::TaskPhase::kRunning);
  };
  auto tasks = ListOfCluster<api::EtcdTask>(
      cached, resources::kEtcdTasks, cluster.meta.namespace_name, cluster.meta.name, is_running);
  if (!tasks.ok()) return std::nullopt;  // only the wording of the status depends on it
  for (api::EtcdTask& task : *tasks) {
    if (task.spec.restart || task.spec.replace) return std::move(task);
  }
  return std::nullopt;
}

// No step may rest on a history of which a tool could drop the only copy (model/history.h).
Result<api::EtcdCluster> RepairHistory(kube::Client& live, api::EtcdCluster cluster) {
  if (const auto changes = model::AnnotationsToRepair(cluster)) {
    const Json written = TRY(act::AnnotateCluster(live, cluster, *changes));
    cluster = TRY(api::FromJson<api::EtcdCluster>(written));
  }
  const auto history = model::StatusToRepair(cluster);
  if (!history) return cluster;
  cluster.status.history = *history;
  const auto written = TRY(live.ApplyStatus(resources::kEtcdClusters, api::StatusToJson(cluster)));
  if (!written) return cluster;
  return api::FromJson<api::EtcdCluster>(*written);
}

// Whether the plan waits for a new member to respond, which no watch reports, and which usually
// takes less than a second.
bool AwaitsNewMember(const plan::Plan& plan, api::Time now) {
  const bool adds_member =
      plan.operation == api::Operation::kBootstrap || plan.operation == api::Operation::kScaleUp;
  return adds_member && plan.look_again && !plan.NeedsUser() && now - plan.since < kQuickPollsFor;
}

// Removes the choices that the CRDs of 0.5 reject, or else those that the CRDs of 0.4 do, if
// `error` is a rejection. Returns whether the status has changed.
bool FitOlderCrds(const Error& error, api::ClusterStatus& status) {
  if (kube::ReasonOf(error) != kube::Reason::kInvalid) return false;
  const auto reopens = [](const api::Choice& one) {
    return one.action == api::ChoiceAction::kReopen;
  };
  if (std::erase_if(status.choices, reopens) > 0) return true;
  // The choices after Adopt go too, so that none of them looks like the best one. The message still
  // has the ID of the first.
  const auto adopt =
      std::ranges::find(status.choices, api::ChoiceAction::kAdopt, &api::Choice::action);
  if (adopt == status.choices.end()) return false;
  status.choices.erase(adopt, status.choices.end());
  return true;
}

double ConditionValue(api::ConditionStatus status) {
  switch (status) {
    case api::ConditionStatus::kTrue:
      return 1;
    case api::ConditionStatus::kFalse:
      return 0;
    case api::ConditionStatus::kUnknown:
      return -1;
  }
  return -1;
}

// Whether the plan restores an identity that `kubectl replace` has removed.
bool RestoresIdentity(const plan::Plan& plan, const plan::Desired& desired) {
  if (!plan.step() || desired.cluster.status.cluster_id.empty()) return false;
  const auto* step = std::get_if<plan::RecordIdentity>(plan.step());
  return step != nullptr && step->identity != desired.identity();
}

}  // namespace

ClusterController::ClusterController(const Context& context, ClusterWorld& world,
                                     runtime::Metrics& metrics, Options options)
    : context_(context),
      world_(world),
      metrics_(metrics),
      options_(options),
      backups_(context.cached),
      losses_(context),
      closings_(context) {}

Result<Json> ClusterController::ReadCluster(const ObjectRef& ref) {
  auto cached = context_.cached.Get(resources::kEtcdClusters, ref);
  {
    const MutexLock lock(mutex_);
    const auto outdated = outdated_versions_.find(ref);
    if (outdated == outdated_versions_.end()) return cached;
    if (!cached.ok() || kube::ResourceVersion(*cached) != outdated->second) {
      outdated_versions_.erase(outdated);
      return cached;
    }
  }
  return context_.live.Get(resources::kEtcdClusters, ref);
}

Result<Requeue> ClusterController::Reconcile(const ObjectRef& ref) {
  const auto object = ReadCluster(ref);
  if (!object.ok() && kube::IsNotFound(object.error())) {
    RunUpkeep(context_, ref, nullptr, /*is_valid=*/false);
    metrics_.ForgetCluster(ref.ns, ref.name);
    losses_.Forget(ref);
    closings_.Forget(ref);
    backups_.Forget(ref);
    return Requeue{};
  }
  if (!object.ok()) return object.error();
  auto cluster = api::FromJson<api::EtcdCluster>(*object);
  if (!cluster.ok()) {
    RunUpkeep(context_, ref, nullptr, /*is_valid=*/false);
    // The schema should have refused this object. Its fields cannot be read, so not even a status
    // can be written.
    context_.events.Record(*object, EventType::kWarning, "InvalidSpec", "Validate",
                           cluster.error().message);
    metrics_.Waiting(resources::kEtcdClusters.kind, ref.ns, ref.name, "InvalidSpec");
    return Requeue{};
  }
  KeepApprovals(context_, resources::kEtcdClusters, ref);
  auto pass = Begin(*cluster);
  auto upkeep = RunUpkeep(context_, ref, pass.ok() ? &pass->cluster : &*cluster, pass.ok());
  if (!pass.ok() && pass.error().code == Code::kUnavailable)
    return Unreadable(*cluster, pass.error());
  if (!pass.ok()) return Refused(*cluster, pass.error());
  const Status looked = Look(*pass, context_.cached);
  if (!looked.ok()) return Unreadable(*cluster, looked.error());
  if (pass->plan.step() || model::AnnotationsToRepair(*cluster) ||
      model::StatusToRepair(*cluster)) {
    const Status taken = TakeStep(*pass);
    if (!taken.ok() && kube::IsNotFound(taken.error())) return Requeue{};  // deleted by now
    TRY(taken);
    // This pass has looked for the members under the wrong identity, so its status would be wrong.
    if (!pass->outcome.error && RestoresIdentity(pass->plan, pass->desired)) return NextLook(*pass);
  }
  pass->outcome.upkeep = std::move(upkeep);
  TRY(Tell(*pass));
  if (!pass->outcome.error) return NextLook(*pass);
  // This is no failure. The state has changed since it was read, or etcd is not ready for the step,
  // for example because a learner has not caught up.
  if (pass->outcome.error->code == Code::kFailedPrecondition) return Requeue{kNotYet};
  // The failure is in the status now. The queue waits longer after each one.
  return *pass->outcome.error;
}

Result<ClusterController::Pass> ClusterController::Begin(api::EtcdCluster cluster) {
  Pass pass;
  FleetCluster read = TRY(ReadClusterOfFleet(context_.cached, std::move(cluster)));
  pass.cluster = std::move(read.cluster);
  model::StopIfHandedOver(pass.cluster);
  pass.desired = TRY(plan::MakeDesired(pass.cluster, context_.image, context_.user_ids));
  pass.observed.fleet = std::move(read.fleet);
  return pass;
}

Status ClusterController::Look(Pass& pass, kube::Reader& reader) {
  plan::Observed observed = TRY(world_.Observe(pass.desired, reader));
  observed.fleet = std::move(pass.observed.fleet);
  observed.window = FindWindow(pass.cluster, context_.Now());
  observed.disruptive_tasks = TRY(task::ListDisruptiveTasks(context_.cached, pass.cluster));
  observed.member_task = FindMemberTask(context_.cached, pass.cluster);
  TRY(ForgetManagedSource(context_.cached, pass.desired, observed));
  observed.data_source = TRY(FindDataSourceFacts(context_.cached, pass.desired, observed));
  observed.loss = TRY(losses_.Observe(plan::View(pass.desired, observed, context_.Now()), reader));
  observed.closing = TRY(closings_.Observe(plan::View(pass.desired, observed, context_.Now())));
  pass.observed = std::move(observed);
  pass.plan = plan::MakePlan(pass.desired, pass.observed, context_.Now());
  return {};
}

Status ClusterController::TakeStep(Pass& pass) {
  const ObjectRef ref{pass.cluster.meta.namespace_name, pass.cluster.meta.name};
  const Json object = TRY(context_.live.Get(resources::kEtcdClusters, ref));
  if (kube::Uid(object) != pass.cluster.meta.uid) {
    return Error{Code::kNotFound,
                 "another EtcdCluster has been created with the name " + ToString(ref)};
  }
  if (kube::ResourceVersion(object) != pass.cluster.meta.resource_version) {
    const MutexLock lock(mutex_);
    outdated_versions_.emplace(ref, pass.cluster.meta.resource_version);
  }
  api::EtcdCluster fresh = TRY(api::FromJson<api::EtcdCluster>(object));
  fresh = TRY(RepairHistory(context_.live, std::move(fresh)));
  pass = TRY(Begin(std::move(fresh)));
  pass.from_cache = false;
  StepReader reader(context_.live, context_.cached);
  TRY(Look(pass, reader));
  if (HasVolumeWithoutNode(pass.observed)) {
    reader.BypassCache();
    TRY(Look(pass, reader));
  }
  while (pass.plan.step()) {
    const plan::Step step = *pass.plan.step();
    const std::string name = plan::NameOf(step);
    Status done = world_.Act(pass.desired, pass.observed, step);
    metrics_.Step(name, done.ok() ? "done" : "failed");
    if (done.ok()) {
      log::Info("step taken", {{"cluster", ToString(ref)},
                               {"step", plan::Describe(step)},
                               {"rule", pass.plan.rule},
                               {"reason", pass.plan.reason}});
      context_.events.Record(object, EventTypeOf(step), name, name,
                             plan::DescribeAction(step) + ": " + pass.plan.reason);
      return {};
    }
    // Another client wrote the object in the meantime. That is no failure of the step; the next
    // pass plans again.
    if (kube::IsConflict(done.error())) return done;
    NoteFailure(pass, step, done.error(), object);
    if (!IsStepRefusal(done.error()) || !PlanAround(pass, step, done.error())) return {};
    pass.outcome.error.reset();
  }
  return {};
}

bool ClusterController::PlanAround(Pass& pass, const plan::Step& step, const Error& refusal) {
  const std::string name = plan::NameOf(step);
  const std::string subject = plan::SubjectOf(step);
  pass.observed.refusals.push_back({name, subject, refusal.message, IsNamespaceEnding(refusal)});
  plan::Plan other = plan::MakePlan(pass.desired, pass.observed, context_.Now());
  const bool same = other.step() && plan::NameOf(*other.step()) == name &&
                    plan::SubjectOf(*other.step()) == subject;
  if (!same) pass.plan = std::move(other);
  return !same;
}

void ClusterController::NoteFailure(Pass& pass, const plan::Step& step, const Error& error,
                                    const Json& object) {
  pass.outcome.error = Annotate(error, plan::DescribeAction(step));
  const std::string& text = pass.outcome.error->message;
  if (error.code == Code::kFailedPrecondition) {
    log::Info("step not possible yet",
              {{"cluster", kube::ToString(kube::RefOf(object))}, {"why", text}});
    return;
  }
  // A refusal stays until somebody acts. It is recorded as an event once, and stays in the status.
  const api::PlanStatus& before = pass.cluster.status.plan;
  const bool was_held = before.wait_reason == api::WaitReason::kStepRefused ||
                        before.wait_reason == api::WaitReason::kStepFailed;
  if (was_held && before.operation == pass.plan.operation && before.member == pass.plan.member) {
    return;
  }
  const std::string name = plan::NameOf(step);
  context_.events.Record(object, EventType::kWarning, name + "Failed", name, text);
}

Result<Requeue> ClusterController::Refused(const api::EtcdCluster& cluster, const Error& error) {
  const api::ClusterStatus status = status::MakeInvalidStatus(cluster, error, context_.Now());
  Export(cluster, status, "Stalled");
  TRY(WriteClusterStatus(cluster, status, /*from_cache=*/true));
  return Requeue{};  // until the spec changes
}

Result<Requeue> ClusterController::Unreadable(const api::EtcdCluster& cluster, const Error& error) {
  const api::ClusterStatus status = status::MakeUnknownStatus(cluster, error, context_.Now());
  Export(cluster, status, "NotObserved");
  const Status told = WriteClusterStatus(cluster, status, /*from_cache=*/true);
  if (!told.ok()) log::Debug("failed to write status", {{"error", told.error().message}});
  return error;
}

Status ClusterController::Tell(const Pass& pass) {
  const auto backups = TRY(Backups(pass.cluster));
  status::BackupSummary told = backups;
  // A lost cluster returns to the end of its archive, so its status has the newest moment.
  if (status::IsTrue(pass.cluster.status.conditions, "Available")) {
    backup::KeepRecentStatus(pass.cluster.status.backup, told.last);
  }
  const api::ClusterStatus status = status::MakeStatus(pass.desired, pass.observed, pass.plan,
                                                       pass.outcome, told, context_.Now());
  const plan::View view(pass.desired, pass.observed, context_.Now());
  Export(pass.cluster, status, status::FindAttention(view, pass.plan, status));
  metrics_.ClusterBackups(pass.cluster.meta.namespace_name, pass.cluster.meta.name,
                          backup::FiguresOf(backups, pass.cluster));
  TRY(WriteMemberStatuses(pass, status));
  return WriteClusterStatus(pass.cluster, status, pass.from_cache);
}

void ClusterController::Export(const api::EtcdCluster& cluster, const api::ClusterStatus& status,
                               const std::optional<std::string>& attention) {
  const api::ObjectMeta& meta = cluster.meta;
  metrics_.Waiting(resources::kEtcdClusters.kind, meta.namespace_name, meta.name, attention);
  metrics_.ClusterInfo(meta.namespace_name, meta.name, status.summary, status.current_version,
                       status.leader);
  // Most conditions are absent while they are false.
  for (const api::Condition& before : cluster.status.conditions) {
    if (status::FindCondition(status.conditions, before.type) != nullptr) continue;
    metrics_.ClusterCondition(meta.namespace_name, meta.name, before.type,
                              ConditionValue(api::ConditionStatus::kFalse));
  }
  for (const api::Condition& condition : status.conditions) {
    metrics_.ClusterCondition(meta.namespace_name, meta.name, condition.type,
                              ConditionValue(condition.status));
  }
  // This one is absent where no backups are asked for, and 0 would mean that they fail.
  if (status::FindCondition(status.conditions, "BackupHealthy") == nullptr) {
    metrics_.ForgetClusterCondition(meta.namespace_name, meta.name, "BackupHealthy");
  }
}

Status ClusterController::WriteClusterStatus(const api::EtcdCluster& cluster,
                                             const api::ClusterStatus& status, bool from_cache) {
  if (status == cluster.status) return {};
  api::EtcdCluster told = cluster;
  told.status = status;
  // The status continues the previous one, so it must not overwrite a newer one that the cache
  // does not have yet. The conflict repeats the pass.
  const auto write = [&] {
    return context_.WriteStatus(resources::kEtcdClusters, told, cluster.status,
                                from_cache ? kube::OnConflict::kFail : kube::OnConflict::kRetry);
  };
  auto applied = write();
  while (!applied.ok() && FitOlderCrds(applied.error(), told.status)) applied = write();
  if (!applied.ok()) return std::move(applied).error();
  const std::optional<Json>& written = *applied;
  if (!written) return {};
  for (const Transition& change : Transitions(cluster.status, status)) {
    // For a deleted cluster only a change that holds up the deletion is worth an event.
    if (cluster.meta.deleted && change.reason != "Stalled") continue;
    context_.events.Record(*written, change.warning ? EventType::kWarning : EventType::kNormal,
                           change.reason, "Reconcile", change.note);
  }
  return {};
}

Status ClusterController::WriteMemberStatuses(const Pass& pass, const api::ClusterStatus& cluster) {
  for (const plan::Slot& slot : pass.observed.slots) {
    const api::MemberStatus status = status::MakeMemberStatus(
        pass.desired, pass.observed, slot.object.meta.name, context_.Now(), cluster.members);
    api::EtcdMember told = slot.object;
    told.status = status;
    TRY(context_.WriteStatus(resources::kEtcdMembers, told, slot.object.status));
  }
  return {};
}

Requeue ClusterController::NextLook(const Pass& pass) const {
  if (pass.plan.step() || AwaitsNewMember(pass.plan, context_.Now())) return {kAfterStep};
  std::chrono::milliseconds wait = options_.poll_period;
  if (pass.plan.look_again) {
    const auto left = *pass.plan.look_again - context_.Now();
    wait = std::clamp<std::chrono::milliseconds>(left, kAfterStep, wait);
  }
  return {wait};
}

Result<status::BackupSummary> ClusterController::Backups(const api::EtcdCluster& cluster) {
  const std::string& ns = cluster.meta.namespace_name;
  const auto schedules = TRY(backup::ListSchedulesOf(context_.cached, cluster));
  const auto backups = TRY(backups_.OfCluster({ns, cluster.meta.name}));
  status::BackupSummary summary = backup::SummarizeCluster(backups, cluster, !schedules.empty());
  // No backup is late before a run was due. A suspended or invalid schedule has no next time.
  const auto awaits_first_run = [&](const api::EtcdBackupSchedule& schedule) {
    return schedule.status.last_schedule_time < cluster.meta.created &&
           schedule.status.next_schedule_time > context_.Now();
  };
  if (std::ranges::all_of(schedules, awaits_first_run)) summary.scheduled = false;
  summary.missing_key = TRY(backup::FindMissingKey(context_.cached, cluster, backups));
  if (cluster.spec.archive) {
    std::optional<Json> pod;  // a cluster that sleeps has none
    if (cluster.spec.replicas > 0) {
      auto found =
          context_.cached.Get(resources::kPods, {ns, backup::ArchivePodName(cluster.meta.name)});
      if (found.ok()) pod.emplace(std::move(found).value());
      if (pod && options_.archives != nullptr) options_.archives->ApplyNewest(*pod);
    }
    std::optional<api::Time> enabled;
    if (options_.archives != nullptr)
      enabled = options_.archives->EnabledAt({ns, cluster.meta.name}, context_.Now());
    backup::ArchiveSummary archive =
        backup::SummarizeArchive(cluster, pod ? &*pod : nullptr, backups, context_.Now(), enabled);
    if (options_.archives != nullptr) {
      archive.blocker = options_.archives->BlockerOf(cluster);
      options_.archives->KeepWindow(cluster, context_.clock.WallNow(), archive);
    }
    if (auto why = pod ? backup::BlameNodeOfArchiver(context_.cached, *pod, context_.Now())
                       : std::nullopt) {
      archive.blocker = *std::move(why);
      archive.current = false;
    }
    backup::AddArchive(archive, summary);
  }
  backup::WarnOfStuckRun(context_.cached, backups, cluster, context_.Now(), summary);
  return summary;
}

}  // namespace quorate::op::controllers::cluster
