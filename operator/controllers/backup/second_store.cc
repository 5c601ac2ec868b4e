#include "operator/controllers/backup/second_store.h"

#include <utility>

#include "backup/contract/contract.h"
#include "operator/cluster/act/second_store.h"

namespace quorate::op::controllers::backup {

using kube::Json;

std::string AddSecondStore(const api::EtcdBackupStore& store, Json& pod) {
  Json& container = pod["spec"]["containers"][0];
  const auto words = act::AddSecondAccess(store.spec, pod["spec"], container);
  if (!words) {
    return "backups cannot be copied to EtcdBackupStore " + store.meta.name +
           ": its service account differs from that of the first store; use the same one for both";
  }
  const std::string limit = backup_contract::Argument(backup_contract::kUploadLimitFlag, "");
  Json command = Json::array();
  for (const Json& word : container["command"]) {
    // The first store's limit is for uploads to it.
    if (!word.get<std::string>().starts_with(limit)) command.push_back(word);
  }
  for (const std::string& word : *words) command.push_back(word);
  container["command"] = std::move(command);
  return {};
}

}  // namespace quorate::op::controllers::backup
