#include "operator/controllers/restore/restore_controller.h"

#include <string_view>
#include <utility>
#include <vector>

#include "foundation/base/strings.h"
#include "foundation/io/clock.h"
#include "operator/api/cluster_identity.h"
#include "operator/api/json.h"
#include "operator/api/names.h"
#include "operator/api/reached.h"
#include "operator/api/restore_validate.h"
#include "operator/backup_plan/scheduled_runs.h"
#include "operator/cluster/act/annotate_cluster.h"
#include "operator/cluster/act/second_store.h"
#include "operator/cluster/observe/restore_source.h"
#include "operator/cluster/status/conditions.h"
#include "operator/controllers/approval_ownership.h"
#include "operator/controllers/backup/usable_store.h"
#include "operator/controllers/fleet_membership.h"
#include "operator/controllers/kstatus.h"
#include "operator/controllers/listing.h"
#include "operator/controllers/outcome_record.h"
#include "operator/controllers/phases.h"
#include "operator/controllers/restore/restore_approval.h"
#include "operator/controllers/restore/restore_keys.h"
#include "operator/controllers/restore/restore_pod.h"
#include "operator/controllers/restore/restore_steps.h"
#include "operator/kube/resource.h"
#include "operator/model/restore_record.h"
#include "operator/model/restore_target.h"
#include "operator/model/served_spec.h"

namespace quorate::op::controllers::restore {
namespace {

using kube::Json;
using kube::ObjectRef;
using runtime::Requeue;
namespace resources = kube::resources;

// For what no watch reports: deadlines, the cluster's revision, and a source that becomes usable.
constexpr std::chrono::seconds kPollInterval{5};

using backup::kAnnotationMadeFor;

bool IsOurs(const api::ObjectMeta& meta, const api::EtcdRestore& restore) {
  const auto found = meta.annotations.find(kAnnotationMadeFor);
  return found != meta.annotations.end() && found->second == restore.meta.uid;
}

Error NameTaken(std::string_view kind, const std::string& name) {
  return {Code::kFailedPrecondition, std::string(kind) + " " + name +
                                         " already exists and does not belong to this EtcdRestore; "
                                         "delete it, or give the EtcdRestore another name"};
}

template <typename T>
Result<std::optional<T>> FindOurs(kube::Reader& reader, const kube::Resource& resource,
                                  const std::string& name, const api::EtcdRestore& restore) {
  const auto object = TRY(kube::FindObject(reader, resource, {restore.meta.namespace_name, name}));
  if (!object) return std::optional<T>();
  T found = TRY(api::FromJson<T>(*object));
  if (!IsOurs(found.meta, restore)) return NameTaken(resource.kind, name);
  return std::optional<T>(std::move(found));
}

std::optional<std::int64_t> LiveRevision(const MemberAccess* members,
                                         const api::EtcdCluster& cluster) {
  if (members == nullptr || !IsServing(cluster)) return std::nullopt;
  const auto connection = members->Connect(cluster);
  if (!connection.ok() || !connection->etcd) return std::nullopt;
  etcdclient::CallOptions options;
  options.timeout = std::chrono::seconds(2);
  options.one_round = true;
  std::optional<std::int64_t> newest;
  for (const auto& status : connection->etcd->StatusOfAll(connection->etcd->endpoints(), options)) {
    if (status.ok()) newest = std::max(newest.value_or(0), status->header().revision());
  }
  return newest;
}

std::string CompleteReasonOf(const api::EtcdRestoreStatus& status) {
  const api::Condition* const complete = status::FindCondition(status.conditions, "Complete");
  return complete == nullptr ? "" : complete->reason;
}

// Runs Quorate's server instead of etcd, which has no read-only mode. Both read the same data.
void RunQuorate(api::ClusterSpec& spec) {
  spec.server = api::ServerKind::kQuorate;
  spec.version = QUORATE_VERSION;
  spec.image.repository.clear();
  spec.image.tag.clear();
  spec.image.digest.clear();
}

// A one-member cluster with the restored data and the pod and volume settings of the live cluster.
// It is read-only, so that nobody mistakes it for the live one.
api::EtcdCluster MakeInspectionCluster(const api::EtcdRestore& restore,
                                       const api::EtcdCluster& live) {
  api::EtcdCluster inspection;
  inspection.meta.name = restore.meta.name;
  inspection.meta.namespace_name = restore.meta.namespace_name;
  inspection.meta.annotations = {{kAnnotationMadeFor, restore.meta.uid}};
  inspection.meta.owners = {{std::string(api::kApiVersion),
                             std::string(api::Kind<api::EtcdRestore>::kName), restore.meta.name,
                             restore.meta.uid, true, true}};
  inspection.spec.replicas = 1;
  inspection.spec.server = live.spec.server;
  inspection.spec.version = live.spec.version;
  inspection.spec.image = live.spec.image;
  inspection.spec.storage = live.spec.storage;
  inspection.spec.config = live.spec.config;
  inspection.spec.config.read_only = true;
  // The data may need the size to which the live volumes have grown.
  const api::Quantity grown = api::StorageSizeOf(live);
  if (grown.Units() > inspection.spec.storage.size.Units()) {
    inspection.spec.storage.size = grown;
    inspection.spec.storage.auto_grow.reset();
    inspection.spec.config.quota_backend = grown;
  }
  inspection.spec.storage.reclaim.on_delete = api::Reclaim::kDelete;
  inspection.spec.resources = live.spec.resources;
  inspection.spec.scheduling = live.spec.scheduling;
  inspection.spec.pod = live.spec.pod;
  inspection.spec.inherited_metadata = live.spec.inherited_metadata;
  inspection.spec.auth = live.spec.auth;
  if (live.spec.tls.mode == api::TlsMode::kNone) inspection.spec.tls.mode = api::TlsMode::kNone;
  inspection.spec.bootstrap.emplace().restore = restore.spec.source;
  inspection.spec.bootstrap->adopt = false;  // PVCs of an earlier inspection hold nothing newer
  if (inspection.spec.server == api::ServerKind::kEtcd) RunQuorate(inspection.spec);
  return inspection;
}

}  // namespace

Result<Requeue> RestoreController::Reconcile(const ObjectRef& ref) {
  // Every change of a cluster requeues its finished EtcdRestores, so those must not cost a request.
  const auto seen =
      TRY(context_.Read<api::EtcdRestore>(context_.cached, resources::kEtcdRestores, ref));
  if (!seen || seen->meta.deleted) return Requeue{};
  if (IsFinished(*seen)) return ReconcileFinished(*seen);
  KeepApprovals(context_, resources::kEtcdRestores, ref);
  const auto restore =
      TRY(context_.Read<api::EtcdRestore>(context_.live, resources::kEtcdRestores, ref));
  if (!restore || restore->meta.deleted || IsFinished(*restore)) return Requeue{};
  if (TRY(RestoreOutcome(context_.live, context_.events, resources::kEtcdRestores,
                         api::ToJson(*restore)))) {
    return Requeue{std::chrono::milliseconds(1)};
  }
  auto input = Observe(*restore);
  if (!input.ok() && input.error().code != Code::kFailedPrecondition) return input.error();
  if (!input.ok()) {  // a foreign object has a name that the restore needs
    api::EtcdRestoreStatus status = restore->status;
    status.message = input.error().message;
    TRY(WriteStatus(*restore, status));
    return Requeue{kPollInterval};
  }
  RestoreDecision decision = DecideRestore(*input);
  if (decision.action == RestoreAction::kCreatePod) {
    input->job = TRY(StartJob(*input)).state;
    if (std::holds_alternative<backup::JobBlocked>(input->job)) decision = DecideRestore(*input);
  }
  const Status done = Act(*input, decision);
  if (!done.ok() && kube::IsConflict(done.error())) return Requeue{std::chrono::seconds(1)};
  if (!done.ok() && decision.action == RestoreAction::kCreateSafetyBackup &&
      kube::ReasonOf(done.error()) == kube::Reason::kForbidden) {
    input->safety.emplace().status = {.phase = api::BackupPhase::kFailed,
                                      .message = done.error().message};
    decision = DecideRestore(*input);
  } else {
    TRY(done);
  }
  // Each status write causes another reconcile, which would find another count of discarded
  // revisions.
  const api::EtcdRestoreStatus& before = restore->status;
  const bool is_same_plan = decision.status.plan_id == before.plan_id &&
                            decision.status.message == before.message &&
                            decision.status.plan != before.plan;
  if (is_same_plan && before.plan_time && input->now - *before.plan_time < kPollInterval)
    return Requeue{kPollInterval};
  if (decision.status.plan != before.plan) decision.status.plan_time = input->now;
  TRY(WriteStatus(*restore, decision.status));
  return Requeue{kPollInterval};
}

Result<Requeue> RestoreController::ReconcileFinished(const api::EtcdRestore& restore) {
  api::EtcdRestore outcome = restore;
  // Annotations are copied to places where no keys of etcd belong.
  if (outcome.status.keys) outcome.status.keys->names.clear();
  TRY(RecordOutcome(context_.live, resources::kEtcdRestores, api::ToJson(outcome)));
  return KeptVolumes::WillExpire(restore) ? volumes_.Reconcile(restore) : Requeue{};
}

Result<RestoreInput> RestoreController::Observe(const api::EtcdRestore& restore) {
  RestoreInput input;
  input.restore = restore;
  input.now = context_.Now();
  input.invalid = api::Describe(api::Validate(restore));
  if (!input.invalid.empty()) return input;
  const ObjectRef ref{restore.meta.namespace_name, restore.spec.cluster_ref.name};
  // Read from the API server, because the order must not be written twice.
  input.cluster =
      TRY(context_.Read<api::EtcdCluster>(context_.live, resources::kEtcdClusters, ref));
  if (input.cluster && input.cluster->meta.deleted) input.cluster.reset();
  if (input.cluster) {
    input.cluster =
        WithoutHeldUpdate(TRY(ReadClusterOfFleet(context_.cached, *std::move(input.cluster))));
    api::KeepReachedVersion(*input.cluster);
    input.cluster = model::WithoutUnapprovedUpdate(*std::move(input.cluster));
  }
  LoadHistory(input);
  input.source = TRY(FindSource(input));
  if (restore.spec.mode == api::RestoreMode::kInspect) {
    input.inspection = TRY(FindOurs<api::EtcdCluster>(context_.live, resources::kEtcdClusters,
                                                      restore.meta.name, restore));
    return input;
  }
  const bool is_tested =
      restore.spec.source && restore.status.phase != api::RestorePhase::kRestoring;
  if (is_tested || api::RestoresKeys(restore.spec)) {
    const backup::Job job = TRY(jobs_.Find(restore.meta, RestorePodName(restore)));
    input.job = job.state;
    input.job_approval = kube::Annotation(job.pod, api::kAnnotationApprove);
  }
  if (input.cluster) input.blocked_by = TRY(FindBlocker(restore, input.history));
  if (input.cluster && restore.spec.mode == api::RestoreMode::kInPlace) {
    input.volumes = TRY(CountUsableVolumes(context_.live, context_.cached, *input.cluster));
    if (restore.status.phase != api::RestorePhase::kRestoring)
      input.live_revision = LiveRevision(members_, *input.cluster);
  }
  input.safety = TRY(FindOurs<api::EtcdBackup>(context_.live, resources::kEtcdBackups,
                                               SafetyBackupName(restore), restore));
  return input;
}

Result<SourceInfo> RestoreController::FindSource(const RestoreInput& input) {
  const api::EtcdRestore& restore = input.restore;
  SourceInfo source;
  std::optional<api::RestoreSpec> spec = restore.spec.source;
  if (!spec) spec = input.history.last_restore.source;
  if (!spec) return source;
  const std::string& ns = restore.meta.namespace_name;
  const plan::RestoreSource found = TRY(observe::FindRestoreSource(*spec, ns, context_.cached));
  source.problem = found.problem;
  source.store = found.store_name;
  source.path = found.path;
  source.copy_store = found.copy_store;
  source.name = "the backup at " + found.path;
  if (!spec->backup_ref || !source.problem.empty()) return source;
  source.name = "EtcdBackup " + spec->backup_ref->name;
  if (!found.note.empty()) {
    source.name += " (from its copy in EtcdBackupStore " + found.store_name + ")";
  }
  const auto object =
      TRY(kube::FindObject(context_.cached, resources::kEtcdBackups, {ns, spec->backup_ref->name}));
  if (!object) return source;
  const auto backup = TRY(api::FromJson<api::EtcdBackup>(*object));
  source.revision = backup.status.revision;
  source.size_bytes = backup.status.size_bytes;
  source.time = backup.status.completion_time;
  const auto& verification = backup.status.verification;
  if (verification && backup_plan::PassedTestRestore(backup))
    source.content_hash = verification->content_hash;
  source.foreign = input.cluster && !api::HadUid(*input.cluster, backup.status.cluster_uid);
  return source;
}

Result<std::string> RestoreController::FindBlocker(const api::EtcdRestore& restore,
                                                   const model::History& history) {
  for (const kube::ObjectPtr& object :
       TRY(context_.live.List(resources::kEtcdRestores, restore.meta.namespace_name, ""))) {
    const auto other = api::FromJson<api::EtcdRestore>(*object);
    if (other.ok() && HasPrecedence(*other, restore, history)) return other->meta.name;
  }
  return std::string();
}

Status RestoreController::Act(const RestoreInput& input, const RestoreDecision& decision) {
  switch (decision.action) {
    case RestoreAction::kNone:
    case RestoreAction::kCreatePod:  // Reconcile() has created it
      break;
    case RestoreAction::kDeletePod:
      return jobs_.Delete(TRY(jobs_.Find(input.restore.meta, RestorePodName(input.restore))));
    case RestoreAction::kCreateSafetyBackup:
      return CreateSafetyBackup(input);
    case RestoreAction::kIssueOrder:
      return IssueOrder(input, decision.status);
    case RestoreAction::kRecordStart:
      return Record(*input.cluster, HistoryWithStart(input));
    case RestoreAction::kCreateInspectionCluster:
      return CreateInspectionCluster(input);
  }
  return {};
}

Result<backup::Job> RestoreController::StartJob(const RestoreInput& input) {
  backup::JobSpec job =
      jobs_.MakeSpec(api::ToJson(input.restore), RestorePodName(input.restore), &*input.cluster);
  job.image = jobs_.RestoreImage(*input.cluster, *input.restore.spec.source);
  if (NeedsOperatorsImage(input)) job.image = jobs_.OperatorsImage(*input.cluster);
  AddRestoreStep(input, job);
  TRY(OfferCopy(input, job));
  return jobs_.Start(job, input.source.store);
}

// Lets the pod read the backup's copy if the first store does not have the backup. A problem with
// the second store is no error, because the first one may be enough.
Status RestoreController::OfferCopy(const RestoreInput& input, backup::JobSpec& job) {
  if (input.source.copy_store.empty()) return {};
  const std::string& ns = input.restore.meta.namespace_name;
  const auto first =
      TRY(backup::FindStore(context_.live, context_.cached, {ns, input.source.store}));
  const auto second =
      TRY(backup::FindStore(context_.live, context_.cached, {ns, input.source.copy_store}));
  if (!first.problem.empty() || !second.problem.empty()) return {};
  if (!TRY(act::FindObstacle(*first.store, *second.store, context_.cached)).empty()) return {};
  const auto grace_period =
      std::chrono::floor<std::chrono::seconds>(input.cluster->spec.repair.grace_period);
  const api::Time since = input.restore.meta.created.value_or(input.now);
  job.second_store = second.store->spec;
  job.second_store_after = act::FailoverTime(*first.store, since, grace_period);
  return {};
}

Status RestoreController::CreateSafetyBackup(const RestoreInput& input) {
  const api::EtcdRestore& restore = input.restore;
  const auto& store = restore.spec.safety_backup.store_ref;
  api::EtcdBackup backup;
  backup.meta.name = SafetyBackupName(restore);
  backup.meta.namespace_name = restore.meta.namespace_name;
  backup.meta.labels = {{std::string(api::kLabelManagedBy), std::string(api::kManagedBy)}};
  backup.meta.annotations = {{kAnnotationMadeFor, restore.meta.uid}};
  if (restore.spec.mode == api::RestoreMode::kInPlace && restore.spec.source) {
    std::vector<std::string> words = model::RestoreTargetArguments(PinnedSourceOf(input));
    words.insert(words.begin(), SourcePathOf(input));
    backup.meta.annotations[backup::kAnnotationReturnsTo] = strings::Join(words, " ");
  }
  backup.spec.cluster_ref = restore.spec.cluster_ref;
  backup.spec.store_ref = store ? *store : api::LocalRef{input.source.store};
  const auto created = context_.live.Create(resources::kEtcdBackups, api::ToJson(backup));
  if (!created.ok() && !kube::IsAlreadyExists(created.error())) return created.error();
  return {};
}

Status RestoreController::IssueOrder(const RestoreInput& input,
                                     const api::EtcdRestoreStatus& planned) {
  model::RestoreOrder order{input.restore.meta.uid, input.restore.meta.name, std::nullopt,
                            planned.from_revision, planned.content_hash};
  if (input.restore.spec.source) {
    order.source = PinnedSourceOf(input);
    order.source_path = SourcePathOf(input);
    order.source_revision = planned.to_revision;
  }
  model::History history = HistoryWithStart(input);
  history.order = std::move(order);
  return Record(*input.cluster, history);
}

// The write fails if the cluster has changed since it was read, so two orders never conflict.
Status RestoreController::Record(const api::EtcdCluster& cluster, const model::History& history) {
  TRY(act::AnnotateCluster(context_.live, cluster, model::WriteHistory(history)));
  return {};
}

Status RestoreController::CreateInspectionCluster(const RestoreInput& input) {
  const auto created = context_.live.Create(
      resources::kEtcdClusters, api::ToJson(MakeInspectionCluster(input.restore, *input.cluster)));
  if (!created.ok() && !kube::IsAlreadyExists(created.error())) return created.error();
  return {};
}

Status RestoreController::WriteStatus(const api::EtcdRestore& restore,
                                      const api::EtcdRestoreStatus& status) {
  api::EtcdRestore updated = restore;
  updated.status = status;
  SetKstatus(updated.status);
  const auto written = TRY(context_.WriteStatus(resources::kEtcdRestores, updated, restore.status));
  if (!written) return {};
  if (CompleteReasonOf(status) == kReasonInvalidApproval) {
    if (status.message == restore.status.message) return {};
    context_.events.Record(*written, runtime::EventType::kWarning, kReasonInvalidApproval,
                           "Restore", status.message);
    return {};
  }
  if (status.phase == restore.status.phase) return {};
  const bool failed = status.phase == api::RestorePhase::kFailed;
  context_.events.Record(*written,
                         failed ? runtime::EventType::kWarning : runtime::EventType::kNormal,
                         std::string(api::Word(status.phase)), "Restore", status.message);
  return {};
}

}  // namespace quorate::op::controllers::restore
