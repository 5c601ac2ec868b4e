#include "operator/controllers/cluster/data_source.h"

#include <algorithm>

#include "foundation/base/bytes.h"
#include "operator/cluster/plan/view.h"
#include "operator/controllers/listing.h"
#include "operator/model/restore_record.h"

namespace quorate::op::controllers::cluster {
namespace {

// The whole manifest, as kubectl apply stores it.
constexpr const char* kAppliedManifest = "kubectl.kubernetes.io/last-applied-configuration";

bool ManifestHasMigrateFrom(const api::EtcdCluster& cluster) {
  const auto manifest = cluster.meta.annotations.find(kAppliedManifest);
  return manifest != cluster.meta.annotations.end() &&
         manifest->second.find(R"("migrateFrom":{)") != std::string::npos;
}

// Asks the EtcdMembers, which users cannot write. One has a member ID once it was in the member
// list.
Result<bool> IsOfAnotherCluster(kube::Reader& cached, const plan::Desired& desired, ClusterId id) {
  const auto members = TRY(
      cached.ListByField(kube::resources::kEtcdMembers, "", "/status/clusterID", ToHex(id.value)));
  return std::ranges::any_of(members, [&](const kube::ObjectPtr& member) {
    const bool is_ours = kube::Namespace(*member) == desired.ns() &&
                         kube::Text(*member, "/spec/clusterName") == desired.name();
    return !is_ours && !kube::Text(*member, "/status/memberID").empty();
  });
}

}  // namespace

Status ForgetManagedSource(kube::Reader& cached, const plan::Desired& desired,
                           plan::Observed& observed) {
  plan::OutsideFacts& outside = observed.outside;
  // Until the cluster is formed, CheckDataSource blocks the only possible step.
  if (outside.servers.empty() || !plan::View(desired, observed, {}).formed()) return {};
  bool is_managed = false;
  for (const plan::OutsideServer& server : outside.servers) {
    is_managed |= TRY(IsOfAnotherCluster(cached, desired, server.facts.cluster_id));
  }
  if (!is_managed) return {};
  if (outside.cluster_id.value != 0) {  // they gave the member list
    observed.members.reset();
    outside.cluster_id = {};
    outside.remembered = true;  // so that MigrateIn reports the problem
  }
  outside.servers.clear();
  outside.problem = "it is another EtcdCluster, which an operator already manages";
  return {};
}

Result<plan::DataSourceFacts> FindDataSourceFacts(kube::Reader& cached,
                                                  const plan::Desired& desired,
                                                  const plan::Observed& observed) {
  plan::DataSourceFacts facts;
  if (!observed.slots.empty()) return facts;
  const auto& bootstrap = desired.spec().bootstrap;
  if (!bootstrap || !bootstrap->migrate_from) {
    facts.migrate_from_pruned = ManifestHasMigrateFrom(desired.cluster);
    return facts;
  }
  const ClusterId source = observed.outside.cluster_id;
  if (source.value == 0) return facts;
  for (const api::EtcdCluster& other :
       TRY(ListObjects<api::EtcdCluster>(cached, kube::resources::kEtcdClusters, ""))) {
    if (other.meta.uid == desired.uid() || model::RecordedClusterId(other) != ToHex(source.value)) {
      continue;
    }
    facts.managed_by =
        "EtcdCluster " + other.meta.name + " in namespace " + other.meta.namespace_name;
    break;
  }
  return facts;
}

}  // namespace quorate::op::controllers::cluster
