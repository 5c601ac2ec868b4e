// Fields of EtcdRole, EtcdUser and their parts; see fields.h.
#pragma once

#include "operator/api/etcd_auth.h"
#include "operator/api/fields.h"

namespace quorate::op::api {

template <typename V>
void Fields(V& v, KeyRangeSpec& s) {
  v("begin", s.begin);
  v("end", s.end);
}

template <typename V>
void Fields(V& v, PermissionSpec& s) {
  v("type", s.type);
  v("key", s.key);
  v("prefix", s.prefix);
  v("range", s.range);
}

template <typename V>
void Fields(V& v, RoleSpec& s) {
  v("clusterRef", s.cluster_ref);
  v("permissions", s.permissions);
}

template <typename V>
void Fields(V& v, RoleStatus& s) {
  v("observedGeneration", s.observed_generation);
  v("conditions", s.conditions);
}

template <typename V>
void Fields(V& v, ClientCertificateSpec& s) {
  v("duration", s.duration);
}

template <typename V>
void Fields(V& v, UserSpec& s) {
  v("clusterRef", s.cluster_ref);
  v("name", s.name);
  v("roles", s.roles);
  v("passwordSecretRef", s.password_secret_ref);
  v("clientCertificate", s.client_certificate);
  v("rotateAfter", s.rotate_after);
  v("deletionPolicy", s.deletion_policy);
}

template <typename V>
void Fields(V& v, UserStatus& s) {
  v("observedGeneration", s.observed_generation);
  v("secretName", s.secret_name);
  v("conditions", s.conditions);
}

}  // namespace quorate::op::api
