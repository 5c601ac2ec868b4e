#include "operator/api/access_validate.h"

#include "operator/api/check.h"
#include "operator/api/generated/schema_checks.h"
#include "operator/api/metadata_validate.h"

namespace quorate::op::api {
namespace {

void CheckPermission(Check& check, const PermissionSpec& permission, const std::string& path) {
  const int selectors = static_cast<int>(permission.key.has_value()) +
                        static_cast<int>(permission.prefix.has_value()) +
                        static_cast<int>(permission.range.has_value());
  check.That(selectors == 1, path,
             "a permission needs exactly one of key, prefix and range; remove one or add one");
  if (!permission.range) return;
  const KeyRangeSpec& range = *permission.range;
  check.That(range.end.empty() || range.begin < range.end, path + ".range",
             "range.end must sort after range.begin; omit it for a range without an upper bound");
}

void CheckCredential(Check& check, const UserSpec& spec) {
  check.That(!spec.password_secret_ref || !spec.client_certificate, "spec",
             "passwordSecretRef and clientCertificate are mutually exclusive; remove one");
  if (!spec.rotate_after) return;
  check.That(!spec.password_secret_ref && !spec.client_certificate, "spec",
             "rotateAfter applies only to generated passwords; remove it");
}

}  // namespace

std::vector<Violation> Validate(const EtcdRole& role) {
  Check check;
  CheckSchema(check, role);
  for (std::size_t i = 0; i < role.spec.permissions.size(); ++i) {
    CheckPermission(check, role.spec.permissions[i], Check::Item("spec.permissions", i));
  }
  return check.Take();
}

std::vector<Violation> Validate(const EtcdUser& user) {
  Check check;
  const std::string& name = NameInEtcd(user);
  check.That(name != "root" && name != "application", "spec.name",
             "the user names root and application are reserved for the operator's own "
             "certificates; choose another name");
  CheckSchema(check, user);
  CheckCredential(check, user.spec);
  CheckConnectionSecret(check, user.spec.connection_secret);
  return check.Take();
}

}  // namespace quorate::op::api
