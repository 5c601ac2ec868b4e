// StoreSecrets: the Secrets that an EtcdBackupStore names, and whether they have the required keys.
//
// The Secrets are read from the API server, because they are not watched. Their values are not
// checked.
//
// Thread: any.
#pragma once

#include <map>
#include <string>

#include "operator/api/etcd_backup_store.h"
#include "operator/kube/client.h"

namespace quorate::op::controllers::backup {

struct StoreSecrets {
  std::map<std::string, kube::Json> objects;  // by name; complete if `problem` is empty
  std::string problem;                        // a sentence that says what is missing
  // At most the key for new backups is missing. A reader finds keys by their ID, under any name.
  bool allows_reading = false;
};

Result<StoreSecrets> ReadStoreSecrets(kube::Client& live, const api::EtcdBackupStore& store);
// Returns only StoreSecrets::problem.
Result<std::string> FindSecretProblem(kube::Client& live, const api::EtcdBackupStore& store);

// Changes whenever one of the Secrets does; "" if there are none. It is made from their resource
// versions, because a digest of their values would let a reader of the status guess weak passwords.
std::string SecretsVersionOf(const StoreSecrets& secrets);

}  // namespace quorate::op::controllers::backup
