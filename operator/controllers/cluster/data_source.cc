#include "operator/controllers/cluster/data_source.h"

#include "foundation/base/bytes.h"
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

}  // namespace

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
