#include <algorithm>
#include <array>

#include "operator/api/check.h"
#include "operator/api/generated/schema_checks.h"
#include "operator/api/pod_overrides.h"
#include "operator/api/validate.h"

namespace quorate::op::api {
namespace {

void CheckS3(Check& check, const S3Spec& s3) {
  check.That(s3.endpoint.empty() || (!s3.fips && !s3.dual_stack), "spec.s3",
             "fips and dualStack select an AWS endpoint and cannot be combined with a custom "
             "endpoint; remove them or endpoint");
  if (const auto& encryption = s3.server_side_encryption) {
    check.That(encryption->kms_key_id.empty() || encryption->algorithm != S3Encryption::kAes256,
               "spec.s3.serverSideEncryption",
               "kmsKeyID needs the algorithm aws:kms or aws:kms:dsse");
  }
}

void CheckGcs(Check& check, const GcsSpec& gcs) {
  check.That(
      gcs.token_audience.empty() || gcs.credentials_secret_ref.has_value(), "spec.gcs",
      "tokenAudience needs credentialsSecretRef, which configures where the token is exchanged");
}

void CheckAzure(Check& check, const AzureSpec& azure) {
  check.That(azure.client_id.empty() == azure.tenant_id.empty(), "spec.azure",
             "workload identity requires both clientID and tenantID; set both or neither");
}

// The name of a key is used in an argument, an environment variable and a file name.
bool IsSafeKeyName(const std::string& name) {
  static const Check::Shape shape("[A-Za-z0-9_][A-Za-z0-9._-]*");
  return name.size() <= 253 && shape.Matches(name);
}

void CheckEncryption(Check& check, const BackupEncryptionSpec& encryption) {
  check.That(encryption.secret_ref.name.empty() == encryption.keys_from.has_value(),
             "spec.encryption",
             "encryption needs exactly one of secretRef and keysFrom; remove one or add one");
  if (!encryption.keys_from) return;
  check.That(encryption.key.empty() || IsSafeKeyName(encryption.key), "spec.encryption",
             "with keysFrom, key is passed to a command and may contain only letters, digits, "
             "dots, hyphens and underscores, such as 2027-01");
}

}  // namespace

std::vector<Violation> Validate(const EtcdBackupStore& store) {
  Check check;
  CheckSchema(check, store);
  const BackupStoreSpec& spec = store.spec;
  const std::array<bool, 4> backends = {spec.s3.has_value(), spec.gcs.has_value(),
                                        spec.azure.has_value(), spec.pvc.has_value()};
  check.That(std::ranges::count(backends, true) == 1, "spec",
             "a backup store needs exactly one of s3, gcs, azure and pvc; remove one or add one");
  check.That(!spec.instance_metadata || spec.s3 || spec.gcs, "spec",
             "instanceMetadata applies only to s3 and gcs; remove it");
  if (spec.s3) CheckS3(check, *spec.s3);
  if (spec.gcs) CheckGcs(check, *spec.gcs);
  if (spec.azure) CheckAzure(check, *spec.azure);
  check.Add(StorePodOverrides(spec.pod.spec).refused);
  if (spec.encryption) CheckEncryption(check, *spec.encryption);
  return check.Take();
}

}  // namespace quorate::op::api
