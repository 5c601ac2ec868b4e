// EtcdUser, EtcdRole: the users of a cluster, and the keys that they may read and write.
//
// A role in etcd has the name of its EtcdRole. Users and roles take effect once the cluster sets
// spec.auth.enabled.
//
// The structs are generated from crds/etcdusers.yaml and crds/etcdroles.yaml.
#pragma once

#include <string>
#include <string_view>

#include "operator/api/generated/etcdroles.h"
#include "operator/api/generated/etcdusers.h"

namespace quorate::op::api {

// On an EtcdUser or EtcdRole: keeps the object until the user or role is removed from etcd.
inline constexpr std::string_view kAccessFinalizer = "quorate.dev/access";

// The user's name in etcd: spec.name, or else the name of the object.
inline const std::string& NameInEtcd(const EtcdUser& user) {
  return user.spec.name.empty() ? user.meta.name : user.spec.name;
}

}  // namespace quorate::op::api
