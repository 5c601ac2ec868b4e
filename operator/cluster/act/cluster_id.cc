#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <optional>
#include <string>

#include "foundation/base/bytes.h"
#include "foundation/base/json_text.h"
#include "foundation/base/restored_hash.h"
#include "operator/api/names.h"
#include "operator/cluster/act/steps.h"
#include "operator/kube/find_object.h"
#include "operator/kube/resource.h"
#include "operator/model/defaults_record.h"
#include "operator/model/encryption.h"
#include "operator/model/former_members.h"
#include "operator/model/restore_record.h"
#include "operator/model/timeline.h"

namespace quorate::op::act {
namespace {

// How long the first member may take to hash all that it has.
constexpr std::chrono::minutes kHashPatience{10};

// Changes annotations of the cluster. Fails if the cluster has changed since it was read.
Status WriteRecord(const Context& context, const api::EtcdCluster& cluster,
                   const model::AnnotationChanges& changes) {
  kube::Json annotations = kube::Json::object();
  for (const auto& [key, value] : changes) {
    annotations[key] = value ? kube::Json(*value) : kube::Json();
  }
  return context.Merge(
      kube::resources::kEtcdClusters, cluster.meta.name,
      {{"metadata",
        {{"annotations", annotations}, {"resourceVersion", cluster.meta.resource_version}}}});
}

// How the keys of the restored member differ from those that the trial restored, as a sentence; "":
// they are the same, or its server does not say what it has hashed (etcd before 3.6).
Result<std::string> FindDifference(const Context& context, const std::string& content_hash) {
  const auto etcd = TRY(context.Etcd());
  etcdclient::CallOptions options = context.Call();
  options.timeout = kHashPatience;
  const std::string endpoint = etcd->endpoints().front();
  auto hash = TRY(etcd->HashKv(endpoint, Revision{0}, options));
  if (hash.hash_revision() > hash.compact_revision() && hash.compact_revision() > 0) {
    // Somebody who knows the member's own address has written already.
    hash = TRY(etcd->HashKv(endpoint, Revision{hash.compact_revision()}, options));
  }
  const bool tells = hash.hash_revision() != 0 && hash.hash_revision() == hash.compact_revision();
  if (!tells) return std::string();
  const auto content = static_cast<std::uint32_t>(std::strtoul(content_hash.c_str(), nullptr, 10));
  const std::uint32_t expected = HashKvOfRestored(content, hash.compact_revision());
  if (hash.hash() == expected) return std::string();
  return "the restored member's keys differ from those of the test restore: its HashKV at "
         "revision " +
         std::to_string(hash.hash_revision()) + " is " + std::to_string(hash.hash()) + ", not " +
         std::to_string(expected);
}

api::Time WallSeconds(const Context& context) {
  return std::chrono::floor<std::chrono::seconds>(context.clock.WallNow());
}

// The location of the backup that `source` names; "": its EtcdBackup is gone.
Result<std::string> LocationOf(const Context& context, const api::RestoreSpec& source) {
  if (!source.backup_ref) return source.path;
  const auto backup = TRY(kube::FindObject(context.kube, kube::resources::kEtcdBackups,
                                           context.Ref(source.backup_ref->name)));
  return backup ? kube::Text(*backup, "/status/location") : "";
}

// Which backup spec.bootstrap.restore took, and whether the store had a newer one. An EtcdRestore
// shows both in its own status.
model::AnnotationChanges RecordOfRestoredBackup(const Context& context) {
  model::AnnotationChanges changes;
  if (!context.desired.incarnation.restore.empty()) return changes;
  const plan::RestoreSource& source = context.observed.restore;
  std::string store = source.store_name;
  for (const plan::Slot& slot : context.observed.slots) {
    if (!slot.pod || slot.pod->restored_backup.empty()) continue;
    if (!slot.pod->restored_copy.empty() && !source.copy_store.empty()) store = source.copy_store;
    changes[std::string(api::kAnnotationRestoredFrom)] = slot.pod->restored_backup;
  }
  if (const auto& newer = context.observed.identity.newer_backup) {
    changes[std::string(api::kAnnotationNewerBackup)] = DumpJson(kube::Json{
        {"storeRef", {{"name", store}}}, {"path", newer->path}, {"revision", newer->revision}});
  }
  return changes;
}

}  // namespace

// A cluster that returned to an earlier state is compared first. Until its id is on record, no
// Service leads to its member.
Status Do(const Context& context, const plan::LatchClusterId& step) {
  const api::EtcdCluster cluster = TRY(context.LiveCluster());
  const std::string id = ToHex(step.cluster_id.value);
  const std::string key(api::kAnnotationClusterId);
  const model::Incarnation incarnation = model::IncarnationOf(cluster);
  // A cluster that returned before its id was on record has no past: the id is that of before.
  const bool returned = incarnation.restore != context.desired.incarnation.restore;
  if (returned || model::IsPast(incarnation, id)) {
    return OutOfDate("cluster " + id + " was replaced by a restore");
  }
  const auto present = cluster.meta.annotations.find(key);
  if (present != cluster.meta.annotations.end() && !model::IsPast(incarnation, present->second)) {
    if (present->second == id) return {};
    return OutOfDate("the cluster ID is recorded as " + present->second + ", not " + id);
  }
  if (step.newborn && !incarnation.content_hash.empty()) {
    const std::string difference = TRY(FindDifference(context, incarnation.content_hash));
    if (!difference.empty()) {
      return WriteRecord(context, cluster, model::RejectRestoredData(cluster, difference));
    }
  }
  model::AnnotationChanges changes = {
      {key, id},
      {std::string(api::kAnnotationDefaults), model::DefaultsRecord(cluster, step.newborn)}};
  const auto& bootstrap = context.desired.spec().bootstrap;
  if (step.newborn && bootstrap && bootstrap->restore) {
    const std::string source = TRY(LocationOf(context, *bootstrap->restore));
    changes.merge(model::BranchForBootstrap(cluster, source, WallSeconds(context)));
    changes.merge(RecordOfRestoredBackup(context));
  }
  return WriteRecord(context, cluster, changes);
}

// Only over the very object that was planned on: a phase must never be skipped.
Status Do(const Context& context, const plan::SetEncryption& step) {
  return WriteRecord(context, context.desired.cluster,
                     {{std::string(api::kAnnotationEncryption),
                       model::FormatEncryptionRecord(step.phase, step.since)}});
}

// Two clusters must never run at once. So neither a pod nor a slot may be left, from which another
// operator could make one.
Status Do(const Context& context, const plan::BeginAnew& step) {
  const api::EtcdCluster cluster = TRY(context.LiveCluster());
  for (const auto* resource : {&kube::resources::kPods, &kube::resources::kEtcdMembers}) {
    const auto left = TRY(context.kube.List(*resource, context.desired.ns(),
                                            api::MemberSelector(context.desired.identity())));
    if (!left.empty()) {
      return OutOfDate(std::string(resource->kind) + " " + kube::Name(*left.front()) +
                       " still exists");
    }
  }
  model::AnnotationChanges changes = TRY(model::BeginIncarnation(cluster, step.restore));
  if (const auto order = model::OrderOf(cluster)) {
    changes.merge(model::BranchForRestore(cluster, *order, WallSeconds(context)));
  }
  changes[std::string(model::kAnnotationUndoRecovery)] = std::nullopt;  // it was about this cluster
  return WriteRecord(context, cluster, changes);
}

// Only over the very object that was planned on: a late record would let members start on data that
// the cluster has left behind. Revisions that were lost are given again from the take-over on, so
// backups must know its time.
Status Do(const Context& context, const plan::RecordFormerMembers& step) {
  model::AnnotationChanges changes = {
      {std::string(model::kAnnotationFormerMembers), model::RecordOfFormerMembers(step.record)}};
  if (step.takes_over) {
    const auto left = TRY(context.kube.List(kube::resources::kPods, context.desired.ns(),
                                            api::MemberSelector(context.desired.identity())));
    if (!left.empty()) return OutOfDate("pod " + kube::Name(*left.front()) + " still exists");
    const api::Time now = WallSeconds(context);
    changes.merge(model::BranchForUndoOfRecovery(context.desired.cluster, now));
    changes[std::string(api::kAnnotationRecovered)] = api::FormatTime(now);
    changes[std::string(api::kAnnotationRecover)] = std::nullopt;
    changes[std::string(model::kAnnotationUndoRecovery)] = std::nullopt;
  }
  return WriteRecord(context, context.desired.cluster, changes);
}

Status Do(const Context& context, const plan::EndRecovery&) {
  return context.Merge(
      kube::resources::kEtcdClusters, context.desired.name(),
      {{"metadata", {{"annotations", {{std::string(api::kAnnotationRecover), nullptr}}}}}});
}

}  // namespace quorate::op::act
