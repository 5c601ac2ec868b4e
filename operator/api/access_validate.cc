#include "operator/api/access_validate.h"

#include <chrono>

#include "operator/api/check.h"

namespace quorate::op::api {
namespace {

void CheckPermission(Check& check, const PermissionSpec& permission, const std::string& path) {
  const int ways = static_cast<int>(permission.key.has_value()) +
                   static_cast<int>(permission.prefix.has_value()) +
                   static_cast<int>(permission.range.has_value());
  check.That(ways == 1, path,
             "a permission needs exactly one of key, prefix and range; remove one or add one");
  if (permission.key) check.Required(*permission.key, path + ".key");
  if (!permission.range) return;
  const KeyRangeSpec& range = *permission.range;
  check.Required(range.begin, path + ".range.begin");
  check.That(range.end.empty() || range.begin < range.end, path + ".range",
             "range.end must come after range.begin; leave it out for all keys from begin on");
}

void CheckCredential(Check& check, const UserSpec& spec) {
  check.That(!spec.password_secret_ref || !spec.client_certificate, "spec",
             "passwordSecretRef and clientCertificate exclude each other; remove one");
  if (spec.password_secret_ref) {
    check.Required(spec.password_secret_ref->name, "spec.passwordSecretRef.name");
    check.Required(spec.password_secret_ref->key, "spec.passwordSecretRef.key");
  }
  if (spec.client_certificate) {
    const Duration life = spec.client_certificate->duration;
    check.That(life >= std::chrono::hours(1) && life <= std::chrono::hours(87600),
               "spec.clientCertificate.duration",
               "clientCertificate.duration must be between 1h and 87600h; 2160h are 90 days");
  }
  if (!spec.rotate_after) return;
  check.That(!spec.password_secret_ref && !spec.client_certificate, "spec",
             "rotateAfter is for generated passwords; remove it");
  check.That(*spec.rotate_after >= std::chrono::hours(1), "spec.rotateAfter",
             "rotateAfter must be at least 1h, in hours, minutes and seconds (30 days are 720h)");
}

}  // namespace

std::vector<Violation> Validate(const EtcdRole& role) {
  Check check;
  check.That(role.meta.name != "root", "metadata.name",
             "the role root exists in every cluster and may do everything; choose another name");
  check.Required(role.spec.cluster_ref.name, "spec.clusterRef.name");
  for (std::size_t i = 0; i < role.spec.permissions.size(); ++i) {
    CheckPermission(check, role.spec.permissions[i], "spec.permissions[" + std::to_string(i) + "]");
  }
  return check.Take();
}

std::vector<Violation> Validate(const EtcdUser& user) {
  static const Check::Shape name_shape("[A-Za-z0-9][A-Za-z0-9._@-]*");
  Check check;
  const std::string& name = NameInEtcd(user);
  check.That(name != "root" && name != "application", "spec.name",
             "root and application are the names in the operator's own certificates; choose "
             "another name");
  check.That(user.meta.name.size() <= 64, "metadata.name",
             "metadata.name must be at most 64 characters; choose a shorter name");
  check.Range(static_cast<std::int64_t>(user.spec.name.size()), 0, 64, "spec.name (length)");
  check.Pattern(user.spec.name, name_shape, "spec.name");
  check.Required(user.spec.cluster_ref.name, "spec.clusterRef.name");
  CheckCredential(check, user.spec);
  return check.Take();
}

std::vector<Violation> ValidateChange(const EtcdRole& before, const EtcdRole& after) {
  Check check;
  check.That(before.spec.cluster_ref == after.spec.cluster_ref, "spec.clusterRef",
             "the cluster of a role cannot be changed; make another EtcdRole");
  return check.Take();
}

std::vector<Violation> ValidateChange(const EtcdUser& before, const EtcdUser& after) {
  Check check;
  check.That(
      before.spec.cluster_ref == after.spec.cluster_ref && before.spec.name == after.spec.name,
      "spec", "the cluster and the name of a user cannot be changed; make another EtcdUser");
  return check.Take();
}

}  // namespace quorate::op::api
