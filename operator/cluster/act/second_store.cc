#include "operator/cluster/act/second_store.h"

#include <algorithm>
#include <utility>

#include "backup/contract/contract.h"
#include "operator/cluster/act/store_access.h"
#include "operator/kube/find_object.h"
#include "operator/kube/resource.h"

namespace quorate::op::act {

namespace contract = backup_contract;

namespace {

using kube::Json;

constexpr const char* kBelow = "/to";

bool SetsFlag(const std::string& argument, const char* flag) {
  return argument.starts_with(contract::Argument(flag, ""));
}

// "--s3-region=x" -> "--to-s3-region=x"
std::string ForSecondStore(const std::string& argument) {
  return contract::Argument(contract::kToFlagPrefix + argument.substr(2));
}

// Rewrites the path of a mounted file in `text` to the second store's mount point.
std::string Moved(std::string text, const std::vector<std::string>& paths) {
  for (const std::string& path : paths) {
    const std::size_t at = text.find(path);
    if (at != std::string::npos) return text.insert(at, kBelow);
  }
  return text;
}

std::vector<std::string> SecondArguments(const api::BackupStoreSpec& store,
                                         const std::vector<std::string>& paths) {
  std::vector<std::string> words;
  for (const std::string& word : StoreArguments(store)) {
    if (SetsFlag(word, contract::kStoreFlag)) {
      const std::string address = word.substr(word.find('=') + 1);
      words.push_back(contract::Argument(contract::kToFlag, Moved(address, paths)));
    } else if (SetsFlag(word, contract::kUploadLimitFlag)) {
      words.push_back(word);
    } else if (!SetsFlag(word, contract::kCompressionLevelFlag)) {  // a copy stays compressed
      words.push_back(ForSecondStore(Moved(word, paths)));
    }
  }
  return words;
}

// Adds the second store's variables under their own names. Where it has none, an empty variable
// masks that of the first store, whose credentials would otherwise be sent to the second one.
void AddVariables(const Json& variables, const std::vector<std::string>& paths, Json& container) {
  Json added = Json::array();
  const auto add = [&](Json variable) {
    variable["name"] = contract::kToVariablePrefix + variable["name"].get<std::string>();
    added.push_back(std::move(variable));
  };
  for (const Json& first : container["env"]) {
    const bool has_own = std::ranges::any_of(
        variables, [&](const Json& own) { return own["name"] == first["name"]; });
    if (!has_own) add({{"name", first["name"]}, {"value", ""}});
  }
  for (Json variable : variables) {
    if (variable.contains("value"))
      variable["value"] = Moved(kube::Text(variable, "/value"), paths);
    add(std::move(variable));
  }
  for (Json& variable : added) container["env"].push_back(std::move(variable));
}

// Lets the container start without the second store's Secrets.
void MakeOptional(Json& pod_spec, Json& container) {
  for (Json& variable : container["env"]) {
    if (!variable["name"].get<std::string>().starts_with(contract::kToVariablePrefix)) continue;
    if (variable.contains("valueFrom")) variable["valueFrom"]["secretKeyRef"]["optional"] = true;
  }
  for (Json& volume : pod_spec["volumes"]) {
    const bool second = volume["name"].get<std::string>().starts_with("to-");
    if (second && volume.contains("secret")) volume["secret"]["optional"] = true;
  }
}

}  // namespace

std::optional<std::vector<std::string>> AddSecondAccess(const api::BackupStoreSpec& store,
                                                        Json& pod_spec, Json& container) {
  Json spec{{"volumes", Json::array()}};
  Json access{{"env", Json::array()}, {"volumeMounts", Json::array()}};
  api::BackupStoreSpec target = store;
  target.encryption.reset();  // a copy is sent and read as it is stored
  AddStoreAccess(target, spec, access);
  const std::string account = kube::Text(spec, "/serviceAccountName");
  if (account != kube::Text(pod_spec, "/serviceAccountName")) return std::nullopt;
  std::vector<std::string> paths;
  for (const Json& mount : access["volumeMounts"]) paths.push_back(mount["mountPath"]);
  AddVariables(access["env"], paths, container);
  for (Json mount : access["volumeMounts"]) {
    mount["name"] = "to-" + mount["name"].get<std::string>();
    mount["mountPath"] = kBelow + mount["mountPath"].get<std::string>();
    container["volumeMounts"].push_back(std::move(mount));
  }
  for (Json volume : spec["volumes"]) {
    volume["name"] = "to-" + volume["name"].get<std::string>();
    pod_spec["volumes"].push_back(std::move(volume));
  }
  return SecondArguments(target, paths);
}

bool OfferSecondStore(const api::BackupStoreSpec& store, std::optional<api::Time> after,
                      Json& pod_spec, Json& container) {
  const auto words = AddSecondAccess(store, pod_spec, container);
  if (!words) return false;
  MakeOptional(pod_spec, container);
  std::string text;
  for (const std::string& word : *words) {
    if (!text.empty()) text += contract::kSecondStoreSeparator;
    text += SetsFlag(word, contract::kUploadLimitFlag) ? ForSecondStore(word) : word;
  }
  container["env"].push_back({{"name", contract::kSecondStoreVariable}, {"value", text}});
  if (after) {
    container["env"].push_back(
        {{"name", contract::kSecondStoreAfterVariable}, {"value", api::FormatTime(*after)}});
  }
  return true;
}

Result<std::string> FindObstacle(const api::EtcdBackupStore& first,
                                 const api::EtcdBackupStore& second, kube::Reader& reader) {
  const std::string what = "EtcdBackupStore " + second.meta.name +
                           " cannot be used together with " + first.meta.name + ": ";
  if (first.spec.service_account_name != second.spec.service_account_name) {
    return what + "it uses a different service account; use the same one for both";
  }
  if (!second.spec.pvc) return std::string();
  const std::string& name = second.spec.pvc->claim_name;
  const auto claim = TRY(kube::FindObject(reader, kube::resources::kPersistentVolumeClaims,
                                          {second.meta.namespace_name, name}));
  const Json* modes = claim ? kube::Find(*claim, "/spec/accessModes") : nullptr;
  const bool shared =
      modes != nullptr && std::ranges::find(*modes, "ReadWriteMany") != modes->end();
  if (shared) return std::string();
  return what + "PVC " + name +
         (claim ? " needs the access mode ReadWriteMany" : " does not exist; create it");
}

api::Time FailoverTime(const api::EtcdBackupStore& first, api::Time since,
                       std::chrono::seconds patience) {
  for (const api::Condition& condition : first.status.conditions) {
    const bool out = condition.type == "Ready" && condition.status == api::ConditionStatus::kFalse;
    if (out && condition.last_transition) since = std::min(since, *condition.last_transition);
  }
  return since + patience;
}

}  // namespace quorate::op::act
