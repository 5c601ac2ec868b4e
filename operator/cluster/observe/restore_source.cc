#include "operator/cluster/observe/restore_source.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "foundation/base/json_text.h"
#include "operator/api/json.h"
#include "operator/api/truncated_name.h"
#include "operator/api/validate.h"
#include "operator/kube/api_error.h"
#include "operator/kube/resource.h"
#include "operator/model/restore_target.h"
#include "operator/model/tools_release.h"
#include "operator/model/trust.h"
#include "operator/pki/root_secret.h"

namespace quorate::op::observe {
namespace {

namespace resources = kube::resources;

std::string Missing(const char* kind, const std::string& name, const std::string& ns) {
  return std::string(kind) + " " + name + " does not exist in namespace " + ns +
         "; create it or choose another one";
}

// Sets store_name, copy_store and path, or problem.
Status ReadBackup(const std::string& name, const std::string& ns, kube::Reader& reader,
                  plan::RestoreSource& source) {
  const auto object = reader.Get(resources::kEtcdBackups, {ns, name});
  if (!object.ok() && kube::IsNotFound(object.error())) {
    source.problem = Missing("backup", name, ns);
    return {};
  }
  if (!object.ok()) return object.error();
  const auto backup = api::FromJson<api::EtcdBackup>(*object);
  if (!backup.ok()) return backup.error();
  if (backup->status.phase != api::BackupPhase::kCompleted || backup->status.location.empty()) {
    source.problem = "backup " + name + " is not complete (phase " +
                     std::string(api::Word(backup->status.phase)) + ")";
    if (!backup->status.message.empty()) source.problem += ": " + backup->status.message;
    return {};
  }
  source.store_name = backup->spec.store_ref.name;
  source.path = backup->status.location;
  const auto& copy = backup->status.copy;
  const bool copied = copy && copy->phase == api::BackupPhase::kCompleted;
  if (copied && backup->spec.copy_store_ref) source.copy_store = backup->spec.copy_store_ref->name;
  return {};
}

// Why the store cannot be used, as a sentence; "": it can. with_claim: whether its volume counts.
Result<std::string> FindStoreProblem(const std::string& name, const std::string& ns,
                                     kube::Reader& reader, bool with_claim) {
  const auto object = reader.Get(resources::kEtcdBackupStores, {ns, name});
  if (!object.ok() && kube::IsNotFound(object.error())) return Missing("backup store", name, ns);
  if (!object.ok()) return object.error();
  const auto store = api::FromJson<api::EtcdBackupStore>(*object);
  const std::string broken =
      store.ok() ? api::Describe(api::Validate(*store)) : store.error().message;
  if (!broken.empty()) return "backup store " + name + ": " + broken;
  if (!with_claim || !store->spec.pvc) return std::string();
  const std::string& claim = store->spec.pvc->claim_name;
  const auto found = reader.Get(resources::kPersistentVolumeClaims, {ns, claim});
  if (found.ok()) return std::string();
  if (!kube::IsNotFound(found.error())) return found.error();
  return Missing("PVC", claim, ns);
}

// The copy has the same bytes, so it takes the place of a backup whose store is gone.
Status ChooseStore(const std::string& ns, kube::Reader& reader, plan::RestoreSource& source) {
  const std::string copy = std::exchange(source.copy_store, "");
  source.problem = TRY(FindStoreProblem(source.store_name, ns, reader, !copy.empty()));
  if (copy.empty() || !TRY(FindStoreProblem(copy, ns, reader, true)).empty()) return {};
  if (source.problem.empty()) {
    source.copy_store = copy;
    return {};
  }
  source.note = "the backup comes from its copy in EtcdBackupStore " + copy +
                ", because EtcdBackupStore " + source.store_name + " cannot be used";
  source.store_name = copy;
  source.problem.clear();
  return {};
}

// A container reads the root Secret only when it starts, and may then wait for days.
Status AddLogin(const api::EtcdCluster& cluster, kube::Reader& reader,
                plan::RestoreSource& source) {
  const model::RestoredLogin login = model::RestoredLoginOf(cluster);
  if (login == model::RestoredLogin::kRefused) source.store_digest += "-anonymous";
  if (login != model::RestoredLogin::kSet) return {};
  const pki::RootSecret root = TRY(pki::ReadRootSecret(reader, cluster));
  source.store_digest += "-root" + (root.stored ? kube::ResourceVersion(*root.stored) : "");
  source.lacks_root_secret = !root.stored;
  return {};
}

}  // namespace

Result<plan::RestoreSource> FindRestoreSource(const api::RestoreSpec& named, const std::string& ns,
                                              kube::Reader& reader) {
  plan::RestoreSource source;
  if (named.backup_ref) {
    TRY(ReadBackup(named.backup_ref->name, ns, reader, source));
  } else if (named.store_ref) {
    source.store_name = named.store_ref->name;
    source.path = named.path;
  }
  source.spec = named;
  if (!source.problem.empty()) return source;
  TRY(ChooseStore(ns, reader, source));
  if (const auto store = reader.Get(resources::kEtcdBackupStores, {ns, source.store_name});
      store.ok()) {
    if (const kube::Json* conditions = kube::Find(*store, "/status/conditions")) {
      source.is_store_reached = std::ranges::any_of(*conditions, [](const kube::Json& one) {
        return kube::Text(one, "/type") == "Reachable" && kube::Text(one, "/status") == "True";
      });
    }
    source.store_digest = api::ShortHash(DumpJson(kube::Json::array(
        {store->value("spec", kube::Json()), source.path, model::RestoreTargetArguments(named)})));
  }
  return source;
}

Result<plan::RestoreSource> FindRestoreSource(const plan::Desired& desired, kube::Reader& reader) {
  const auto& bootstrap = desired.spec().bootstrap;
  const std::optional<api::RestoreSpec> named = desired.history.order
                                                    ? desired.history.order->source
                                                : bootstrap ? bootstrap->restore
                                                            : std::nullopt;
  if (!named) return plan::RestoreSource();
  plan::RestoreSource source = TRY(FindRestoreSource(*named, desired.ns(), reader));
  // An older quoratectl would not wait, and restore whatever the store has now.
  if (!desired.history.order && !bootstrap->handover.empty() &&
      !model::HasToolsOf(desired.spec(), model::kClosingRelease)) {
    source.problem = "spec.bootstrap.handover needs server Quorate with version 0.6.0 or later";
  }
  // A pod that fails with the members' settings is created again with the store's alone.
  if (source.is_store_reached && desired.history.last_restore.restore.empty() &&
      desired.spec().pod != api::ClusterSpec().pod)
    source.store_digest += "-reached";
  // A target that waits is created again for another member's pod, which is then tried first.
  if (!desired.history.order && !bootstrap->handover.empty())
    source.store_digest += "-" + desired.revision;
  TRY(AddLogin(desired.cluster, reader, source));
  source.revision_bump = model::RevisionBumpOf(desired.history.last_restore);
  return source;
}

}  // namespace quorate::op::observe
