#include <algorithm>

#include "foundation/base/log.h"
#include "operator/api/names.h"
#include "operator/cluster/act/steps.h"
#include "operator/kube/resource.h"
#include "operator/pki/kept_accounts.h"
#include "operator/pki/secret_store.h"

namespace quorate::op::act {
namespace {

// Writes the finalizers, if the object has not changed since it was read.
Status WriteFinalizers(const Context& context, const api::EtcdCluster& cluster,
                       const std::vector<std::string>& finalizers) {
  return context.Merge(
      kube::resources::kEtcdClusters, cluster.meta.name,
      {{"metadata",
        {{"finalizers", finalizers}, {"resourceVersion", cluster.meta.resource_version}}}});
}

}  // namespace

Status Do(const Context& context, const plan::AddFinalizer&) {
  const api::EtcdCluster cluster = TRY(context.LiveCluster());
  std::vector<std::string> finalizers = cluster.meta.finalizers;
  if (std::find(finalizers.begin(), finalizers.end(), api::kFinalizer) != finalizers.end()) {
    return {};
  }
  if (cluster.meta.deleted) return OutOfDate("the cluster is being deleted");
  finalizers.emplace_back(api::kFinalizer);
  return WriteFinalizers(context, cluster, finalizers);
}

Status Do(const Context& context, const plan::RemoveFinalizer&) {
  const auto cluster = context.LiveCluster();
  if (!cluster.ok() && kube::IsNotFound(cluster.error())) return {};
  if (!cluster.ok()) return cluster.error();
  if (!cluster->meta.deleted) return OutOfDate("the cluster is not being deleted");
  TRY(pki::KeepPasswordsWithData(context.kube, *cluster));
  // Secrets that the operator may not delete do not hold up the deletion of the cluster.
  Status cleaned = pki::DeleteSecretsWithoutData(context.kube, *cluster);
  if (!cleaned.ok()) {
    if (kube::ReasonOf(cleaned.error()) != kube::Reason::kForbidden) return cleaned;
    log::Warn("failed to delete the Secrets of a deleted cluster",
              {{"error", cleaned.error().message}});
  }
  std::vector<std::string> finalizers = cluster->meta.finalizers;
  std::erase(finalizers, api::kFinalizer);
  return WriteFinalizers(context, *cluster, finalizers);
}

}  // namespace quorate::op::act
