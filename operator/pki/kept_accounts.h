// KeptAccounts: what outlives a cluster's EtcdUsers and EtcdRoles, in a Secret beside its PVCs.
//
// `helm uninstall` deletes those objects when no member is left to remove their accounts. After a
// reinstall, a user that is declared again gets its password back, and the others are removed.
//
// Other tools delete the users first. Their passwords are set aside as revoked, and count again
// only if the rest of the release follows within minutes.
//
// Errors: those of Kubernetes. No message contains a password.
// Thread: any.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "operator/api/etcd_cluster.h"
#include "operator/kube/client.h"

namespace quorate::op::pki {

struct KeptPassword {
  std::string password;
  api::Time generated;
  std::optional<api::Time> expires{};  // set once its user has been removed

  bool operator==(const KeptPassword&) const = default;
};

struct KeptAccounts {
  std::map<std::string, KeptPassword> passwords;  // generated ones, by the user's name in etcd
  // Of users that were just deleted from a running cluster. No EtcdUser gets one of these.
  std::map<std::string, KeptPassword> revoked;
  std::map<std::string, api::Time> deletions;  // the latest ones, by user/NAME or role/NAME
  // Accounts that are still in the data, although their objects have been deleted.
  std::set<std::string> users_to_remove;
  std::set<std::string> roles_to_remove;
  std::string removals_of;  // the identity of the cluster from which they were deleted

  bool has_removals() const { return !users_to_remove.empty() || !roles_to_remove.empty(); }
  bool operator==(const KeptAccounts&) const = default;
};

std::string AccountsSecretName(const std::string& cluster);

// Empty if the Secret is missing, or is somebody else's.
Result<KeptAccounts> ReadKeptAccounts(kube::Reader& reader, const api::EtcdCluster& cluster);

// Writes only if `edit` changes something, and calls it again after a conflict. Errors:
// kPermissionDenied also if the Secret is somebody else's.
Status EditKeptAccounts(kube::Client& live, const api::EtcdCluster& cluster,
                        const std::function<void(KeptAccounts&)>& edit);

// Makes the revoked passwords that have not expired by `now` usable, until `expires`.
void ReinstatePasswords(KeptAccounts& kept, api::Time now, api::Time expires);

// For a cluster that is being deleted: the users that were deleted just before it count as deleted
// with it. A quota or policy that refuses the Secret is not an error.
Status KeepPasswordsWithData(kube::Client& live, const api::EtcdCluster& cluster);

}  // namespace quorate::op::pki
