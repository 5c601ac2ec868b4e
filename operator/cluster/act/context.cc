#include "operator/cluster/act/context.h"

#include <utility>

#include "operator/api/json.h"
#include "operator/api/names.h"
#include "operator/kube/resource.h"
#include "operator/model/fleet_defaults.h"

namespace quorate::op::act {

using kube::Json;
namespace resources = kube::resources;

Result<api::EtcdCluster> Context::LiveCluster() const {
  const Json object = TRY(kube.Get(resources::kEtcdClusters, ClusterRef()));
  if (kube::Uid(object) != desired.uid())
    return OutOfDate("another EtcdCluster has been created with this name");
  const api::EtcdCluster cluster = TRY(api::FromJson<api::EtcdCluster>(object));
  // As the plan saw it: with what it has from its fleet.
  model::DefaultedCluster completed =
      TRY(model::ApplyFleetDefaults(cluster, observed.fleet.part.defaults));
  return std::move(completed.cluster);
}

Result<std::optional<api::EtcdMember>> Context::LiveSlot(const std::string& name) const {
  const auto object = kube.Get(resources::kEtcdMembers, Ref(name));
  if (!object.ok() && kube::IsNotFound(object.error())) return std::optional<api::EtcdMember>();
  if (!object.ok()) return object.error();
  auto slot = TRY(api::FromJson<api::EtcdMember>(*object));
  if (slot.spec.cluster_uid != desired.identity()) {
    return OutOfDate("member " + name + " belongs to another cluster");
  }
  return std::optional<api::EtcdMember>(std::move(slot));
}

// An operator that was frozen may have lost the lease since it made its plan.
Result<std::unique_ptr<etcdclient::Client>> Context::Etcd() const {
  TRY(kube.MayWrite("change members"));
  std::vector<std::string> endpoints;
  for (const plan::Slot& slot : observed.slots) {
    const bool serves = slot.server && slot.server->leader.value != 0 && !slot.server->learner;
    if (serves && slot.pod && !slot.unfit) endpoints.push_back(slot.pod->endpoint);
  }
  std::vector<std::string> outside;
  for (const plan::OutsideServer& server : observed.outside.servers) {
    const bool serves = server.facts.leader.value != 0 && !server.facts.learner;
    if (serves) outside.push_back(server.endpoint);
  }
  if (!outside.empty() && (endpoints.empty() || desired.deleted())) {
    return Outside(std::move(outside));
  }
  if (endpoints.empty()) return Error{Code::kUnavailable, "no member is responding"};
  return connect(TRY(cert_store.MemberOptions(desired.cluster, std::move(endpoints))));
}

Result<std::unique_ptr<etcdclient::Client>> Context::Outside(
    std::vector<std::string> endpoints) const {
  TRY(kube.MayWrite("change members"));
  return connect(TRY(cert_store.ForeignMemberOptions(desired.cluster, std::move(endpoints))));
}

etcdclient::CallOptions Context::Call() const {
  etcdclient::CallOptions options;
  options.timeout = patience;
  return options;
}

Result<etcdserverpb::MemberListResponse> Context::LiveMembers(etcdclient::Client& etcd) const {
  auto list = etcd.MemberList(/*linearizable=*/true, Call());
  if (!list.ok()) return Annotate(list.error(), "list members");
  // The address of a foreign member may lead to another cluster by now.
  const auto& foreign = observed.outside.servers;
  if (!foreign.empty() && list->header().cluster_id() != foreign.front().facts.cluster_id.value) {
    return OutOfDate("the members that respond belong to another cluster");
  }
  return list;
}

Json Context::Owner() const {
  Json owner = kube::MakeObject(resources::kEtcdClusters, ClusterRef());
  owner["metadata"]["uid"] = desired.uid();
  return kube::OwnerReference(resources::kEtcdClusters, owner);
}

Json Context::MakeLabelled(const kube::Resource& resource, const std::string& name) const {
  Json object = kube::MakeObject(resource, Ref(name));
  object["metadata"]["labels"] = api::ClusterLabels(desired.name(), desired.identity());
  object["metadata"]["annotations"] = api::NoPruneAnnotations();
  return object;
}

Json Context::MakeOwned(const kube::Resource& resource, const std::string& name) const {
  Json object = MakeLabelled(resource, name);
  object["metadata"].erase("annotations");
  object["metadata"]["ownerReferences"] = Json::array({Owner()});
  return object;
}

Status Context::CreateOnce(const kube::Resource& resource, const Json& object) const {
  const auto created = kube.Create(resource, object);
  if (created.ok()) return {};
  if (!kube::IsAlreadyExists(created.error())) return created.error();
  const Json present = TRY(kube.Get(resource, kube::RefOf(object)));
  if (kube::Label(present, api::kLabelClusterUid) == desired.identity()) return {};
  return Error{Code::kFailedPrecondition,
               std::string(resource.kind) + " " + kube::Name(object) +
                   " exists and does not belong to this cluster; delete it"};
}

Status Context::DeleteOnce(const kube::Resource& resource, const std::string& name,
                           const std::string& uid) const {
  kube::DeleteOptions options;
  options.uid = uid;
  const Status deleted = kube.Delete(resource, Ref(name), options);
  if (!deleted.ok() && kube::IsNotFound(deleted.error())) return {};
  // Another object has the name, so the one to delete is gone.
  if (!deleted.ok() && kube::IsConflict(deleted.error())) return {};
  return deleted;
}

// A patch has no precondition on the uid. But a uid cannot be changed, so a patch that names
// another uid is refused as invalid (apimachinery, ValidateObjectMetaAccessorUpdate). Reading the
// object then shows whether that was the reason.
Status Context::MergeOnce(const kube::Resource& resource, const std::string& name,
                          const std::string& uid, Json patch) const {
  patch["metadata"]["uid"] = uid;
  Status merged = Merge(resource, name, patch);
  if (merged.ok() || kube::IsNotFound(merged.error())) return {};
  if (kube::ReasonOf(merged.error()) != kube::Reason::kInvalid) return merged;
  const auto present = kube.Get(resource, Ref(name));
  if (!present.ok()) return kube::IsNotFound(present.error()) ? Status() : present.error();
  return kube::Uid(*present) == uid ? merged : Status();
}

Status Context::Merge(const kube::Resource& resource, const std::string& name,
                      const Json& patch) const {
  const auto merged = kube.Patch(resource, Ref(name), kube::PatchType::kMerge, patch, {});
  if (!merged.ok()) return merged.error();
  return {};
}

}  // namespace quorate::op::act
