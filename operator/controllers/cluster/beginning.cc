#include "operator/controllers/cluster/beginning.h"

#include <utility>
#include <variant>

#include "foundation/base/bytes.h"
#include "operator/controllers/listing.h"
#include "operator/model/restore_record.h"

namespace quorate::op::controllers::cluster {
namespace {

struct Hold {
  std::string reason;
  std::string waiting_for;
};

// The whole manifest, as kubectl apply keeps it.
constexpr const char* kAppliedManifest = "kubectl.kubernetes.io/last-applied-configuration";

std::optional<Hold> HoldDropped(const plan::Desired& desired) {
  const auto& bootstrap = desired.spec().bootstrap;
  if (bootstrap && bootstrap->migrate_from) return std::nullopt;
  const api::Labels& annotations = desired.cluster.meta.annotations;
  const auto manifest = annotations.find(kAppliedManifest);
  if (manifest == annotations.end()) return std::nullopt;
  if (manifest->second.find(R"("migrateFrom":{)") == std::string::npos) return std::nullopt;
  return Hold{
      "the manifest has spec.bootstrap.migrateFrom, but the CustomResourceDefinitions are older "
      "and "
      "have dropped it",
      "newer definitions, and the manifest applied again"};
}

// The EtcdCluster that has this etcd cluster already.
Result<std::optional<Hold>> HoldTaken(kube::Reader& reader, const plan::Desired& desired,
                                      ClusterId id) {
  for (const api::EtcdCluster& other :
       TRY(ListObjects<api::EtcdCluster>(reader, kube::resources::kEtcdClusters, ""))) {
    if (other.meta.uid == desired.uid() || model::RecordedClusterId(other) != ToHex(id.value)) {
      continue;
    }
    const std::string name =
        "EtcdCluster " + other.meta.name + " in namespace " + other.meta.namespace_name;
    return std::optional<Hold>(
        {"spec.bootstrap.migrateFrom leads to " + name +
             ", which an operator runs already; two of them would remove each other's members",
         "another way to begin: a backup of that cluster in spec.bootstrap.restore"});
  }
  return std::optional<Hold>();
}

}  // namespace

Status HoldBeginning(kube::Reader& reader, const plan::Desired& desired,
                     const plan::Observed& observed, api::Time now, plan::Plan& plan) {
  if (!plan.next || !observed.slots.empty()) return {};
  std::optional<Hold> hold;
  const bool returned = !desired.incarnation.restore.empty();
  if (std::holds_alternative<plan::CreateSlot>(*plan.next) && !returned) {
    hold = HoldDropped(desired);
  }
  const auto* latch = std::get_if<plan::LatchClusterId>(&*plan.next);
  const auto& bootstrap = desired.spec().bootstrap;
  if (latch != nullptr && bootstrap && bootstrap->migrate_from) {
    hold = TRY(HoldTaken(reader, desired, latch->cluster_id));
  }
  if (!hold) return {};
  plan.next.reset();
  plan.then.clear();
  plan.operation = api::Operation::kBlocked;
  plan.reason = std::move(hold->reason);
  plan.waiting_for = std::move(hold->waiting_for);
  plan.hopeless = true;
  plan.look_again = now + std::chrono::minutes(1);
  return {};
}

}  // namespace quorate::op::controllers::cluster
