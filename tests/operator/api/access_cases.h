// Invalid EtcdRoles and EtcdUsers, one for each validation rule.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "operator/api/access_validate.h"

namespace quorate::op::api {

inline EtcdRole RoleWith(const PermissionSpec& permission) {
  EtcdRole role;
  role.meta.name = "app";
  role.spec.cluster_ref.name = "a";
  role.spec.permissions = {permission};
  return role;
}

inline EtcdUser UserWith(const std::vector<std::string>& roles = {}) {
  EtcdUser user;
  user.meta.name = "app";
  user.spec.cluster_ref.name = "a";
  user.spec.roles = roles;
  return user;
}

// Each object has one mistake.
struct AccessMistakes {
  std::vector<EtcdRole> roles;
  std::vector<EtcdUser> users;
};

inline AccessMistakes MakeAccessMistakes() {
  using std::chrono::hours;
  AccessMistakes out;
  out.roles = {RoleWith({.key = "k"}), RoleWith({.key = "k", .prefix = ""}), RoleWith({}),
               RoleWith({.range = KeyRangeSpec{"b", "a"}})};
  out.roles[0].meta.name = "root";
  out.users.assign(6, UserWith());
  out.users[0].spec.name = "application";
  out.users[1].meta.name = std::string(65, 'a');
  out.users[2].spec.password_secret_ref = SecretKeyRef{"s", "k"};
  out.users[2].spec.client_certificate.emplace();
  out.users[3].spec.client_certificate = ClientCertificateSpec{hours(0)};
  out.users[4].spec.client_certificate.emplace();
  out.users[4].spec.rotate_after = hours(720);
  out.users[5].spec.rotate_after = std::chrono::minutes(1);
  return out;
}

inline void AppendAccessCases(std::vector<std::vector<Violation>>& out) {
  const AccessMistakes mistakes = MakeAccessMistakes();
  for (const EtcdRole& role : mistakes.roles) out.push_back(Validate(role));
  for (const EtcdUser& user : mistakes.users) out.push_back(Validate(user));
}

}  // namespace quorate::op::api
