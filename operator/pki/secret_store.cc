#include "operator/pki/secret_store.h"

#include <algorithm>
#include <utility>

#include "foundation/base/json_text.h"
#include "operator/api/cluster_identity.h"
#include "operator/api/json.h"
#include "operator/api/names.h"
#include "operator/kube/find_object.h"
#include "operator/kube/secret.h"
#include "operator/pki/kept_accounts.h"
#include "operator/pki/root_secret.h"

namespace quorate::op::pki {
namespace {

using kube::Json;
namespace resources = kube::resources;

constexpr const char* kAnnotationRequested = "quorate.dev/requested-fields";

Json MakeLabelledSecret(const api::EtcdCluster& cluster, const std::string& name, Json values) {
  Json secret = kube::MakeObject(resources::kSecrets, {cluster.meta.namespace_name, name});
  secret["metadata"]["labels"] = api::ClusterLabels(cluster.meta.name, api::IdentityOf(cluster));
  secret["stringData"] = std::move(values);
  return secret;
}

void ReplaceController(Json& secret, const Json& wanted) {
  if (kube::ControllerUid(secret) == kube::ControllerUid(wanted)) return;
  Json owners = wanted["metadata"].value("ownerReferences", Json::array());
  for (const Json& owner : secret["metadata"]["ownerReferences"]) {
    if (!kube::Flag(owner, "/controller")) owners.push_back(owner);
  }
  secret["metadata"]["ownerReferences"] = std::move(owners);
}

void EraseKey(Json& parent, const char* map, const std::string& key) {
  if (parent.contains(map) && parent[map].is_object()) parent[map].erase(key);
}

// Removes what AddRequestedFields has added to the stored Secret, except keys that are still
// wanted.
void EraseRequestedFields(Json& secret, const Json& wanted) {
  const Json record = ParseJson(kube::Annotation(secret, kAnnotationRequested));
  EraseKey(secret["metadata"], "annotations", kAnnotationRequested);
  const auto listed = [&](const char* map) {
    std::vector<std::string> keys;
    if (!record.is_object() || !record.contains(map)) return keys;
    for (const Json& key : record[map]) {
      if (key.is_string()) keys.push_back(key.get<std::string>());
    }
    return keys;
  };
  for (const char* map : {"labels", "annotations"}) {
    for (const std::string& key : listed(map)) EraseKey(secret["metadata"], map, key);
  }
  for (const std::string& key : listed("data")) {
    if (!wanted.value("stringData", Json::object()).contains(key)) EraseKey(secret, "data", key);
  }
}

Json Merged(const Json& stored, const Json& wanted, const OptionalFields& optional) {
  Json secret = stored;
  EraseRequestedFields(secret, wanted);
  for (const std::string& key : optional.annotations) {
    EraseKey(secret["metadata"], "annotations", key);
  }
  for (const std::string map : {"labels", "annotations"}) {
    for (const auto& [key, value] : kube::TextMap(wanted, "/metadata/" + map)) {
      secret["metadata"][map][key] = value;
    }
  }
  ReplaceController(secret, wanted);
  const auto values = kube::TextMap(wanted, "/stringData");
  for (const std::string& key : optional.keys) {
    if (!values.contains(key)) EraseKey(secret, "data", key);
  }
  for (const auto& [key, value] : values) {
    if (kube::SecretValue(stored, key) != value) secret["stringData"][key] = value;
  }
  return secret;
}

}  // namespace

Json MakeClusterSecret(const api::EtcdCluster& cluster, const std::string& name, Json values) {
  Json secret = MakeLabelledSecret(cluster, name, std::move(values));
  secret["metadata"]["ownerReferences"] =
      Json::array({kube::OwnerReference(resources::kEtcdClusters, api::ToJson(cluster))});
  return secret;
}

// The annotations keep Argo CD from pruning an object without an owner.
Json MakeRetainedSecret(const api::EtcdCluster& cluster, const std::string& name, Json values) {
  Json secret = MakeLabelledSecret(cluster, name, std::move(values));
  secret["metadata"]["annotations"] = api::VolumeAnnotations(cluster.meta.namespace_name);
  return secret;
}

bool IsMadeFor(const Json& object, const api::EtcdCluster& cluster) {
  return kube::Label(object, api::kLabelCluster) == cluster.meta.name &&
         !kube::Label(object, api::kLabelClusterUid).empty();
}

bool NeedsAdoption(const Json& stored, const Json& wanted) {
  return kube::Label(stored, api::kLabelClusterUid) != kube::Label(wanted, api::kLabelClusterUid) ||
         kube::ControllerUid(stored) != kube::ControllerUid(wanted);
}

void AddRequestedFields(const std::optional<api::ConnectionSecretSpec>& spec, Json& secret) {
  if (!spec) return;
  api::Labels contents = kube::TextMap(secret, "/stringData");
  const std::string& url = contents["endpoints"];
  contents["hostPort"] = url.substr(url.rfind('/') + 1);
  Json record = Json::object();
  const auto add = [&](const std::string& map, const std::string& key, const std::string& value) {
    (map == "data" ? secret["stringData"] : secret["metadata"][map])[key] = value;
    record[map].push_back(key);
  };
  for (const auto& [key, content] : spec->keys) {
    if (!contents[content].empty()) add("data", key, contents[content]);
  }
  for (const auto& [key, value] : spec->labels) add("labels", key, value);
  for (const auto& [key, value] : spec->annotations) add("annotations", key, value);
  if (!record.empty()) secret["metadata"]["annotations"][kAnnotationRequested] = DumpJson(record);
}

bool NeedsUpdate(const Json& stored, const Json& wanted) {
  return Merged(stored, wanted, {}) != stored;
}

Status StoreSecret(kube::Client& kube, const std::optional<Json>& stored, const Json& wanted,
                   const OptionalFields& optional) {
  if (!stored) {
    TRY(kube.Create(resources::kSecrets, wanted));
    return {};
  }
  const Json secret = Merged(*stored, wanted, optional);
  if (secret != *stored) TRY(kube.Update(resources::kSecrets, secret));
  return {};
}

std::vector<std::string> RetainedSecretNames(const std::string& cluster) {
  return {api::AuthoritySecretName(cluster), api::ClientCaSecretName(cluster),
          RootSecretName(cluster), AccountsSecretName(cluster)};
}

Status DeleteSecretsWithoutData(kube::Client& kube, const api::EtcdCluster& cluster) {
  const std::string& ns = cluster.meta.namespace_name;
  const std::string& name = cluster.meta.name;
  const auto volumes = TRY(kube.List(resources::kPersistentVolumeClaims, ns,
                                     std::string(api::kLabelCluster) + "=" + name));
  const auto stays = [](const kube::ObjectPtr& volume) { return !kube::IsDeleting(*volume); };
  if (std::ranges::any_of(volumes, stays)) return {};
  for (const std::string& secret : RetainedSecretNames(name)) {
    const auto found = TRY(kube::FindObject(kube, resources::kSecrets, {ns, secret}));
    if (!found || !IsMadeFor(*found, cluster)) continue;
    kube::DeleteOptions options;
    options.uid = kube::Uid(*found);
    const Status deleted = kube.Delete(resources::kSecrets, {ns, secret}, options);
    if (!deleted.ok() && !kube::IsNotFound(deleted.error())) return deleted;
  }
  return {};
}

}  // namespace quorate::op::pki
