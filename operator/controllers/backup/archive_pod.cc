#include "operator/controllers/backup/archive_pod.h"

#include <utility>

#include "backup/contract/contract.h"
#include "foundation/base/bytes.h"
#include "foundation/base/check.h"
#include "foundation/base/digest.h"
#include "foundation/base/duration.h"
#include "foundation/base/json_text.h"
#include "operator/api/cluster_defaults.h"
#include "operator/api/json.h"
#include "operator/api/names.h"
#include "operator/cluster/act/certificate_access.h"
#include "operator/cluster/act/pod_template.h"
#include "operator/cluster/act/restricted.h"
#include "operator/cluster/act/second_store.h"
#include "operator/cluster/act/store_access.h"
#include "operator/controllers/backup/backup_pod.h"
#include "operator/model/encryption.h"
#include "operator/model/urls.h"

namespace quorate::op::controllers::backup {

namespace contract = backup_contract;

namespace {

using kube::Json;

constexpr int kSecondsOfADay = 86400;

Json ArchiveResources(const api::EtcdBackupStore& store) {
  if (store.spec.resources) return api::ToJson(store)["spec"]["resources"];
  // Both limits are set, because a quota on limits refuses pods that leave one out.
  return {{"requests", {{"cpu", "20m"}, {"memory", "64Mi"}}},
          {"limits", {{"cpu", "1"}, {"memory", "512Mi"}}}};
}

std::string EndpointsOf(const api::EtcdCluster& cluster) {
  std::string endpoints;
  for (const std::string& url : cluster.status.endpoints.members) endpoints += url + ",";
  return endpoints + model::ServiceUrl(cluster);
}

Json ArchiveCommandOf(const api::EtcdCluster& cluster, const api::EtcdBackupStore& store) {
  Json command = {
      "/usr/local/bin/quoratectl",
      contract::kBackupCommand,
      contract::kArchiveCommand,
      contract::Argument(contract::kClusterNamespaceFlag, cluster.meta.namespace_name),
      contract::Argument(contract::kClusterNameFlag, cluster.meta.name),
      contract::Argument(contract::kClusterUidFlag, cluster.meta.uid),
      contract::Argument(contract::kIntervalFlag, FormatDuration(cluster.spec.archive->interval)),
      contract::Argument(contract::kKeepForFlag, FormatDuration(cluster.spec.archive->keep_for)),
      contract::Argument(contract::kListenFlag, ":" + std::to_string(api::kMetricsPort))};
  for (const std::string& word : act::StoreArguments(store.spec)) command.push_back(word);
  command.push_back(contract::Argument(contract::kTerminationLogFlag, "/dev/termination-log"));
  return command;
}

}  // namespace

std::string ArchivePodName(std::string_view cluster) {
  return std::string(cluster) + "-archive";
}

Json MakeArchivePod(const api::EtcdCluster& cluster, const api::EtcdBackupStore& store,
                    const api::EtcdBackupStore* copy, const std::string& image,
                    const Json& placement) {
  CHECK(cluster.spec.archive.has_value());
  Json pod = kube::MakeObject(kube::resources::kPods,
                              {cluster.meta.namespace_name, ArchivePodName(cluster.meta.name)});
  Json& meta = pod["metadata"];
  meta["labels"] = {{std::string(api::kLabelArchive), cluster.meta.name},
                    {std::string(api::kLabelManagedBy), std::string(api::kManagedBy)},
                    {std::string(api::kLabelName), "quorate"},
                    {std::string(api::kLabelComponent), "archive"}};
  meta["ownerReferences"] =
      Json::array({kube::OwnerReference(kube::resources::kEtcdClusters, api::ToJson(cluster))});
  const Json port{{"name", "metrics"}, {"containerPort", api::kMetricsPort}, {"protocol", "TCP"}};
  Json container{{"name", "archive"},
                 {"image", image},
                 {"imagePullPolicy", "IfNotPresent"},
                 {"command", ArchiveCommandOf(cluster, store)},
                 {"env", Json::array()},
                 {"ports", Json::array({port})},
                 {"volumeMounts", Json::array({{{"name", "tmp"}, {"mountPath", "/tmp"}}})},
                 {"terminationMessagePolicy", "FallbackToLogsOnError"},
                 {"resources", ArchiveResources(store)},
                 {"securityContext", act::RestrictedContainer()}};
  pod["spec"] = {{"restartPolicy", "Never"},
                 {"activeDeadlineSeconds", kSecondsOfADay},
                 {"automountServiceAccountToken", false},
                 {"enableServiceLinks", false},
                 {"volumes", Json::array({{{"name", "tmp"}, {"emptyDir", Json::object()}}})}};
  pod["spec"].update(placement);
  act::AddStoreAccess(store.spec, pod["spec"], container);
  if (copy != nullptr) act::OfferSecondStore(copy->spec, std::nullopt, pod["spec"], container);
  AddTimelines(cluster, container);
  act::AddRootAccess(cluster, pod["spec"], container);
  pod["spec"]["containers"] = Json::array({std::move(container)});
  act::AddPodTemplate(store.spec, pod);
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
  meta["annotations"][kAnnotationArchiveSettings] = ToHex(std::string_view(digest)).substr(0, 16);
  return pod;
}

}  // namespace quorate::op::controllers::backup
