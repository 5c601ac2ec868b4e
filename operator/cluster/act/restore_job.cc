#include "operator/cluster/act/restore_job.h"

#include <algorithm>

#include "backup/contract/closing.h"
#include "backup/contract/contract.h"
#include "backup/contract/database_format.h"
#include "backup/contract/resolution.h"
#include "operator/api/json.h"
#include "operator/api/names.h"
#include "operator/cluster/act/etcd_server.h"
#include "operator/cluster/act/member_pod.h"
#include "operator/cluster/act/second_store.h"
#include "operator/cluster/act/server_arguments.h"
#include "operator/cluster/act/store_pod.h"
#include "operator/cluster/plan/member_spec.h"
#include "operator/model/account_record.h"
#include "operator/model/restore_target.h"
#include "operator/model/trust.h"
#include "operator/model/urls.h"
#include "operator/pki/root_secret.h"

namespace quorate::op::act {
namespace contract = backup_contract;
namespace {

using kube::Json;

// Clients may know revisions that are newer than the backup. The new cluster starts above them, and
// its earlier history counts as compacted, so that such a client lists its keys again.
std::vector<std::string> RestoreCommand(const plan::Desired& desired, const plan::CreatePod& step,
                                        const plan::RestoreSource& source) {
  std::vector<std::string> words = {
      contract::kRestoreCommand,
      source.path,
      contract::Argument(contract::kSkipExistingFlag),
      Flag(contract::kBumpRevisionFlag, source.revision_bump),
      contract::Argument(contract::kMarkCompactedFlag),
      Flag(contract::kDataDirFlag, kDataFolder),
      Flag(contract::kNameFlag, step.slot),
      Flag(contract::kInitialClusterFlag, step.initial_cluster),
      Flag(contract::kInitialAdvertisePeerUrlsFlag, model::PeerUrl(desired.cluster, step.slot)),
      Flag(contract::kInitialClusterTokenFlag, TokenOf(desired))};
  std::ranges::move(model::RestoreTargetArguments(source.spec), std::back_inserter(words));
  return words;
}

std::map<std::string, std::string> RestoreVariables(const plan::Desired& desired,
                                                    const plan::RestoreSource& source) {
  const std::string cluster = desired.ns() + "/" + desired.name();
  const model::AccountRecord accounts = model::AccountRecordOf(desired.cluster);
  std::map<std::string, std::string> variables = {
      {contract::kTargetClusterVariable, cluster},
      {contract::kStartAboveStoreVariable, "true"},
      {contract::kDeletedAccountsVariable,
       model::FormatAccountRecord({accounts.deleted_users, accounts.deleted_roles})},
      {contract::kTimelinesVariable,
       model::TimelinesForSource(desired.cluster, source.path, source.spec)}};
  std::erase_if(variables, [](const auto& variable) { return variable.second.empty(); });
  if (IsInPlace(desired)) return variables;
  if (source.spec.newest.value_or(false) || source.spec.path.ends_with("/latest"))
    variables[contract::kNewClusterVariable] = cluster;
  if (const auto& bootstrap = desired.spec().bootstrap; bootstrap && !bootstrap->handover.empty()) {
    variables[contract::kHandoverVariable] = bootstrap->handover;
    variables[contract::kNewClusterUidVariable] = desired.uid();
  }
  return variables;
}

bool HasNamed(const Json& object, const char* list, const Json& name) {
  return std::ranges::any_of(object.value(list, Json::array()),
                             [&](const Json& item) { return item.value("name", Json()) == name; });
}

void AddMetadataOfMember(const Json& member, bool all, Json& pod) {
  for (const char* map : {"labels", "annotations"}) {
    // The first of several pods that attract each other is scheduled only if it has their labels.
    const bool selects_itself = map == std::string_view("labels") &&
                                kube::Find(member, "/spec/affinity/podAffinity") != nullptr;
    for (const auto& [key, value] : member["metadata"][map].items()) {
      if (all || selects_itself || key.starts_with(api::kAnnotationPrefix) ||
          key == api::kLabelInstance)
        pod["metadata"][map].emplace(key, value);
    }
  }
}

// Without `all`, only the init containers that prepare the data volume are taken, such as one that
// sets its owner.
void AddSettingsOfMember(const Json& member, bool all, Json& pod) {
  const Json& from = member["spec"];
  Json& spec = pod["spec"];
  for (const char* field : {"serviceAccountName", "automountServiceAccountToken", "hostNetwork"}) {
    if (all && from.contains(field)) spec[field] = from[field];
  }
  Json containers = Json::array();
  for (const Json& one : from.value("initContainers", Json::array())) {
    const Json name = one.value("name", Json());
    const bool prepares = HasNamed(one, "volumeMounts", "data") && !one.contains("restartPolicy");
    if ((all || prepares) && name != kGuardContainer && !HasNamed(spec, "initContainers", name))
      containers.push_back(one);
  }
  for (const Json& volume : from.value("volumes", Json::array())) {
    const Json name = volume.value("name", Json());
    const auto mounts = [&](const Json& one) { return HasNamed(one, "volumeMounts", name); };
    if (name != "data" && std::ranges::any_of(containers, mounts) &&
        !HasNamed(spec, "volumes", name))
      spec["volumes"].push_back(volume);
  }
  for (const Json& own : spec.value("initContainers", Json::array())) containers.push_back(own);
  if (!containers.empty()) spec["initContainers"] = std::move(containers);
}

// The store with a copy of the backup that is restored; nullopt: there is none. Whatever is wrong
// with it, the first store is enough.
std::optional<api::EtcdBackupStore> FindSecondStore(const Context& context,
                                                    const api::EtcdBackupStore& first) {
  const std::string& name = context.observed.restore.copy_store;
  if (name.empty()) return std::nullopt;
  const auto object = context.kube.Get(kube::resources::kEtcdBackupStores, context.Ref(name));
  if (!object.ok()) return std::nullopt;
  auto second = api::FromJson<api::EtcdBackupStore>(*object);
  if (!second.ok()) return std::nullopt;
  const auto obstacle = FindObstacle(first, *second, context.kube);
  if (!obstacle.ok() || !obstacle->empty()) return std::nullopt;
  return std::move(second).value();
}

}  // namespace

bool IsInPlace(const plan::Desired& desired) {
  return desired.history.order || !desired.history.last_restore.restore.empty();
}

Json MakeRestorePod(const Context& context, const plan::CreatePod& step,
                    const api::EtcdBackupStore& store,
                    const std::optional<api::EtcdBackupStore>& second) {
  const plan::Desired desired = plan::DesiredForPod(context.desired, context.observed, step);
  const plan::RestoreSource& source = context.observed.restore;
  const Json member = MakeMemberPod(context, step);
  const std::string image =
      model::RestoreImageOf(desired.spec(), source.spec, desired.operator_image.repository);
  JobSpec job{.owner = api::ToJson(desired.cluster),
              .name = step.slot,
              .image = model::ReferenceOf(desired.operator_image, desired.cluster, image),
              .placement = PlacementOf(desired.cluster, desired.user_ids),
              .command = RestoreCommand(desired, step, source),
              .environment = RestoreVariables(desired, source),
              .annotations = {{"kubectl.kubernetes.io/default-container", "restore"},
                              {std::string(api::kAnnotationStoreDigest), source.store_digest}}};
  RunAsMember(desired.spec(), job);
  if (model::RestoredLoginOf(desired.cluster) != model::RestoredLogin::kUnchanged)
    RequireRootLogin(desired.cluster, job);
  PlaceAsMember(member["spec"], job);
  if (second) {
    job.second_store = second->spec;
    job.second_store_after =
        FailoverTime(store, std::chrono::floor<std::chrono::seconds>(context.clock.WallNow()),
                     std::chrono::floor<std::chrono::seconds>(desired.spec().repair.grace_period));
  }
  Json pod = MakeJobPod(job, store);
  // A manifest that only restores may have what its pods need in the cluster's spec.pod alone.
  const bool is_untested = !IsInPlace(desired) && !source.is_store_reached;
  AddMetadataOfMember(member, is_untested, pod);
  AddSettingsOfMember(member, is_untested && !pod["spec"].contains("serviceAccountName"), pod);
  Json& spec = pod["spec"];
  spec["restartPolicy"] = "OnFailure";
  spec.erase("activeDeadlineSeconds");  // it may wait for a handover
  spec["volumes"].push_back(
      {{"name", "data"}, {"persistentVolumeClaim", {{"claimName", api::VolumeName(step.slot)}}}});
  Json& container = spec["containers"][0];
  container["name"] = "restore";
  container["volumeMounts"].push_back({{"name", "data"}, {"mountPath", kVolumeFolder}});
  const Json& server = member["spec"]["containers"][0];
  for (const char* field : {"resources", "imagePullPolicy"}) {
    if (server.contains(field)) container[field] = server[field];  // spec.pod may remove it
  }
  // A server from another image may be older, and gets etcd's format, which every release imports.
  if (desired.spec().server == api::ServerKind::kQuorate &&
      container["image"] == desired.reference) {
    container["env"].push_back(
        {{"name", contract::kDatabaseFormatVariable}, {"value", contract::kQuorateDatabaseFormat}});
  }
  return pod;
}

Result<bool> LacksRootSecret(const Context& context, const plan::CreatePod& step) {
  const plan::Desired desired = plan::DesiredForPod(context.desired, context.observed, step);
  if (model::RestoredLoginOf(desired.cluster) != model::RestoredLogin::kSet) return false;
  const pki::RootSecret root = TRY(pki::ReadRootSecret(context.kube, desired.cluster));
  if (!root.problem.empty()) return Error{Code::kInvalidArgument, root.problem};
  return !root.stored;
}

Result<Json> MakePodFor(const Context& context, const plan::CreatePod& step) {
  if (step.start != plan::Start::kRestore) return MakeMemberPod(context, step);
  const Json object = TRY(context.kube.Get(kube::resources::kEtcdBackupStores,
                                           context.Ref(context.observed.restore.store_name)));
  const auto store = TRY(api::FromJson<api::EtcdBackupStore>(object));
  return MakeRestorePod(context, step, store, FindSecondStore(context, store));
}

}  // namespace quorate::op::act
