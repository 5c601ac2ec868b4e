// RootSecret: the Secret with the password of etcd's user root.
//
// The operator generates it, unless the user has created it first. A supplied Secret stays the
// user's: it gets no label and no owner, and is never deleted.
//
// Errors: those of Kubernetes. No text contains a password.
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
  std::string problem;  // sentence: why the password cannot be used; "": it can, or there is none
};

Result<RootSecret> ReadRootSecret(kube::Reader& reader, const api::EtcdCluster& cluster);

// Why a password that the user supplied under this key cannot be used, to follow "Secret NAME ";
// "": it can. A password is used as it is, so a line break that came from a file would be part of
// it.
std::string PasswordProblem(const std::string& password, const std::string& key);

// Why authentication cannot be enabled, whatever the Secret holds; "": it can.
std::string AuthenticationObstacle(const api::EtcdCluster& cluster,
                                   const std::string& operator_certificate);

}  // namespace quorate::op::pki
