#include "operator/controllers/backup/archive_pod.h"

#include "backup/contract/contract.h"
#include "foundation/base/bytes.h"
#include "foundation/base/check.h"
#include "foundation/base/digest.h"
#include "foundation/base/duration.h"
#include "foundation/base/json_text.h"
#include "operator/api/names.h"
#include "operator/model/urls.h"

namespace quorate::op::controllers::backup {

namespace contract = backup_contract;

namespace {

using kube::Json;

std::string EndpointsOf(const api::EtcdCluster& cluster) {
  std::string endpoints;
  for (const std::string& url : cluster.status.endpoints.members) endpoints += url + ",";
  return endpoints + model::ServiceUrl(cluster);
}

}  // namespace

std::string ArchivePodName(std::string_view cluster) {
  return std::string(cluster) + "-archive";
}

Json MakeArchivePod(const api::EtcdCluster& cluster, const api::EtcdBackupStore& store,
                    const api::EtcdBackupStore* copy, JobSpec job) {
  CHECK(cluster.spec.archive.has_value());
  job.command = {
      contract::kArchiveCommand,
      contract::Argument(contract::kClusterNamespaceFlag, cluster.meta.namespace_name),
      contract::Argument(contract::kClusterNameFlag, cluster.meta.name),
      contract::Argument(contract::kClusterUidFlag, cluster.meta.uid),
      contract::Argument(contract::kIntervalFlag, FormatDuration(cluster.spec.archive->interval)),
      contract::Argument(contract::kKeepForFlag, FormatDuration(cluster.spec.archive->keep_for)),
      contract::Argument(contract::kListenFlag, ":" + std::to_string(api::kMetricsPort))};
  job.labels = {{std::string(api::kLabelArchive), cluster.meta.name}};
  job.deadline = std::chrono::hours(24);
  job.connects_to = cluster;
  if (copy != nullptr) job.second_store = copy->spec;
  AddTimelines(cluster, job);
  Json pod = MakeJobPod(job, store);
  Json& meta = pod["metadata"];
  std::string settings = DumpJson(pod["spec"]) + store.status.secrets_version;
  if (copy != nullptr) settings += copy->status.secrets_version;
  if (const auto& second = cluster.spec.archive->copy_store_ref) {
    meta["annotations"][kAnnotationArchiveCopy] = second->name;
    settings += second->name;
  }
  for (const api::Labels& more : {store.spec.pod.labels, store.spec.pod.annotations}) {
    for (const auto& [key, value] : more) settings.append(key).append("=").append(value) += '\n';
  }
  const std::string digest = Sha256::Of(settings);
  // The endpoints are not part of the digest. The Service stays, so a change of members needs no
  // new pod.
  pod["spec"]["containers"][0]["command"].push_back(
      contract::Argument(contract::kEndpointsFlag, EndpointsOf(cluster)));
  // Nor is this, so that upgrading the operator restarts no archiver.
  pod["spec"]["containers"][0]["env"].push_back(
      {{"name", contract::kFollowShutdownVariable}, {"value", "true"}});
  // It holds no data, but its emptyDir would keep Cluster Autoscaler from removing its node.
  meta["annotations"].emplace("cluster-autoscaler.kubernetes.io/safe-to-evict", "true");
  meta["annotations"][kAnnotationArchiveSettings] = ToHex(std::string_view(digest)).substr(0, 16);
  return pod;
}

}  // namespace quorate::op::controllers::backup
