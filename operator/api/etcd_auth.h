// EtcdUser, EtcdRole: who may use a cluster, and what they may read and write.
//
// A role of etcd has the name of its EtcdRole object. A user has the name in spec.name, or else
// that of its EtcdUser object. They count once the cluster has spec.auth.enabled.
//
// Data only. The member initialisers are the defaults, equal to those of the CRDs.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "operator/api/meta.h"

namespace quorate::op::api {

enum class PermissionType { kRead, kWrite, kReadWrite };
QUORATE_API_ENUM(PermissionType, "Read", "Write", "ReadWrite");

// Whether etcd keeps the user when its EtcdUser object is deleted.
enum class UserDeletion { kRevoke, kRetain };
QUORATE_API_ENUM(UserDeletion, "Revoke", "Retain");

struct KeyRangeSpec {  // [begin, end)
  std::string begin;
  std::string end;  // "": up to the last key

  bool operator==(const KeyRangeSpec&) const = default;
};

struct PermissionSpec {  // exactly one of key, prefix and range
  PermissionType type = PermissionType::kRead;
  std::optional<std::string> key;
  std::optional<std::string> prefix;  // "": all keys
  std::optional<KeyRangeSpec> range;

  bool operator==(const PermissionSpec&) const = default;
};

struct RoleSpec {
  LocalRef cluster_ref;
  std::vector<PermissionSpec> permissions;

  bool operator==(const RoleSpec&) const = default;
};

struct RoleStatus {
  std::int64_t observed_generation = -1;  // -1: not looked at yet
  std::vector<Condition> conditions;

  bool operator==(const RoleStatus&) const = default;
};

struct EtcdRole {
  ObjectMeta meta;
  RoleSpec spec;
  RoleStatus status;

  bool operator==(const EtcdRole&) const = default;
};

struct ClientCertificateSpec {
  Duration duration = std::chrono::hours(2160);  // a new one is made after two thirds of it

  bool operator==(const ClientCertificateSpec&) const = default;
};

// The user logs in with a password that the operator generates, unless one of passwordSecretRef and
// clientCertificate is there.
struct UserSpec {
  LocalRef cluster_ref;
  std::string name;                // in etcd; "": that of the object
  std::vector<std::string> roles;  // names of EtcdRole objects, or "root"
  std::optional<SecretKeyRef> password_secret_ref;
  std::optional<ClientCertificateSpec> client_certificate;
  std::optional<Duration> rotate_after;  // the age at which a generated password is replaced
  UserDeletion deletion_policy = UserDeletion::kRevoke;

  bool operator==(const UserSpec&) const = default;
};

struct UserStatus {
  std::int64_t observed_generation = -1;  // -1: not looked at yet
  std::string secret_name;                // what an application mounts; "": not made yet
  std::vector<Condition> conditions;

  bool operator==(const UserStatus&) const = default;
};

struct EtcdUser {
  ObjectMeta meta;
  UserSpec spec;
  UserStatus status;

  bool operator==(const EtcdUser&) const = default;
};

template <>
struct Kind<EtcdRole> {
  static constexpr std::string_view kName = "EtcdRole";
  static constexpr std::string_view kPlural = "etcdroles";
};
template <>
struct Kind<EtcdUser> {
  static constexpr std::string_view kName = "EtcdUser";
  static constexpr std::string_view kPlural = "etcdusers";
};

// On both kinds: what etcd has of them is removed first.
inline constexpr std::string_view kAccessFinalizer = "quorate.dev/access";

// The user's name in etcd.
inline const std::string& NameInEtcd(const EtcdUser& user) {
  return user.spec.name.empty() ? user.meta.name : user.spec.name;
}

}  // namespace quorate::op::api
