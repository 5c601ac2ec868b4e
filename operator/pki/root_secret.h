// RootSecret: the Secret with the password of etcd's root user.
//
// The operator generates it, unless the user has created it first. A supplied Secret stays the
// user's: it gets no label and no owner, and is never deleted.
//
// Errors: those of Kubernetes. No message contains a password.
// Thread: any.
#pragma once

#include <optional>
#include <string>

#include "foundation/base/result.h"
#include "operator/api/etcd_cluster.h"
#include "operator/kube/reader.h"

namespace quorate::op::pki {

std::string RootSecretName(const std::string& cluster);  // "<cluster>-root"

struct RootSecret {
  std::optional<kube::Json> stored;  // nullopt: there is none
  bool supplied = false;             // by the user
  std::string password;
  std::string problem;  // message: why the password cannot be used; "": it can, or there is none
};

Result<RootSecret> ReadRootSecret(kube::Reader& reader, const api::EtcdCluster& cluster);
// The Secret for a password that the operator has generated.
kube::Json MakeRootSecret(const api::EtcdCluster& cluster, const std::string& password);

// Returns why the password supplied under this key cannot be used, as a phrase to follow "Secret
// NAME ", or "". A password is used verbatim, so a trailing newline from a file would be part of
// it.
std::string PasswordProblem(const std::string& password, const std::string& key);

// Why authentication cannot be enabled, whatever the Secret holds; "": it can.
std::string AuthenticationObstacle(const api::EtcdCluster& cluster,
                                   const std::string& operator_certificate);

}  // namespace quorate::op::pki
