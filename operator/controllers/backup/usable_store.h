// FindStore: the EtcdBackupStore that a backup names, or why it cannot be used.
//
// Thread: any.
#pragma once

#include <optional>
#include <string>

#include "operator/api/etcd_backup_store.h"
#include "operator/kube/client.h"

namespace quorate::op::controllers::backup {

struct UsableStore {
  std::optional<api::EtcdBackupStore> store;
  std::string problem;            // why it cannot be used and what to do; empty if it can
  std::string save_problem;       // the same for a new backup, which also needs the current key
  api::StoreSettings settings{};  // that a new backup gets
};

Result<UsableStore> FindStore(kube::Client& live, kube::Reader& cached, const kube::ObjectRef& ref);

}  // namespace quorate::op::controllers::backup
