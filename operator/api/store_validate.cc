#include <algorithm>
#include <array>
#include <regex>

#include "operator/api/check.h"
#include "operator/api/pod_overrides.h"
#include "operator/api/validate.h"

namespace quorate::op::api {
namespace {

constexpr std::int64_t kTextMax = 512;
constexpr std::size_t kKeyNameMax = 253;

bool IsFolder(const std::string& text) {
  static const Check::Shape shape("/*([^/]+(/[^/]+)*)?/*");
  return std::regex_match(text, shape.regex);
}
bool IsBucket(const std::string& text) {
  static const Check::Shape shape("[a-z0-9][a-z0-9.-]*[a-z0-9]");
  return std::regex_match(text, shape.regex);
}
bool IsGcsBucket(const std::string& text) {
  static const Check::Shape shape("[a-z0-9][a-z0-9._-]*[a-z0-9]");
  return std::regex_match(text, shape.regex);
}
bool IsAccount(const std::string& text) {
  static const Check::Shape shape("[a-z0-9]+");
  return std::regex_match(text, shape.regex);
}
bool IsContainer(const std::string& text) {
  static const Check::Shape shape("[a-z0-9][a-z0-9-]*[a-z0-9]");
  return std::regex_match(text, shape.regex);
}
bool IsEndpoint(const std::string& text) {
  static const Check::Shape shape("(https?://[^/]+/*)?");
  return std::regex_match(text, shape.regex);
}
bool IsUrl(const std::string& text) {
  static const Check::Shape shape("(https?://[^/]+(/[^/]+)*/*)?");
  return std::regex_match(text, shape.regex);
}

bool Fits(Check& check, const std::string& text, std::int64_t min, std::int64_t max,
          const std::string& path) {
  const auto size = static_cast<std::int64_t>(text.size());
  check.Range(size, min, max, path + " (length)");
  return size <= max;  // a longer text is not worth a regular expression
}

void CheckPrefix(Check& check, const std::string& prefix, const std::string& path) {
  if (!Fits(check, prefix, 0, kTextMax, path)) return;
  check.That(IsFolder(prefix), path, "prefix has two slashes in a row; write it as prod/etcd");
}

void CheckEndpoint(Check& check, const std::string& endpoint, const std::string& path) {
  if (!Fits(check, endpoint, 0, kTextMax, path)) return;
  check.That(IsEndpoint(endpoint), path,
             "endpoint is the URL of a host, with https:// or http:// and without a path, such as "
             "https://minio.example.com:9000");
}

void CheckKeyRef(Check& check, const std::optional<SecretKeyRef>& ref, const std::string& path) {
  if (!ref) return;
  check.Required(ref->name, path + ".name");
  check.Required(ref->key, path + ".key");
}

void CheckS3(Check& check, const S3Spec& s3) {
  if (Fits(check, s3.bucket, 3, 63, "spec.s3.bucket")) {
    check.That(IsBucket(s3.bucket), "spec.s3.bucket",
               "bucket is the name alone, such as backups: lower case letters, digits, dots and "
               "hyphens; a folder inside it belongs into prefix");
  }
  CheckPrefix(check, s3.prefix, "spec.s3.prefix");
  check.Required(s3.region, "spec.s3.region");
  CheckEndpoint(check, s3.endpoint, "spec.s3.endpoint");
  check.That(s3.endpoint.empty() || (!s3.fips && !s3.dual_stack), "spec.s3",
             "fips and dualStack choose among Amazon's own endpoints; remove them, or endpoint");
  if (const auto& encryption = s3.server_side_encryption) {
    check.That(encryption->kms_key_id.empty() || encryption->algorithm != S3Encryption::kAes256,
               "spec.s3.serverSideEncryption",
               "kmsKeyID needs the algorithm aws:kms or aws:kms:dsse");
  }
  if (s3.credentials_secret_ref) {
    check.Required(s3.credentials_secret_ref->name, "spec.s3.credentialsSecretRef.name");
  }
  CheckKeyRef(check, s3.ca_bundle_secret_ref, "spec.s3.caBundleSecretRef");
}

void CheckGcs(Check& check, const GcsSpec& gcs) {
  if (Fits(check, gcs.bucket, 3, 222, "spec.gcs.bucket")) {
    check.That(IsGcsBucket(gcs.bucket), "spec.gcs.bucket",
               "bucket is the name alone, such as backups: lower case letters, digits, dots, "
               "hyphens and underscores; a folder inside it belongs into prefix");
  }
  CheckPrefix(check, gcs.prefix, "spec.gcs.prefix");
  CheckEndpoint(check, gcs.endpoint, "spec.gcs.endpoint");
  CheckKeyRef(check, gcs.credentials_secret_ref, "spec.gcs.credentialsSecretRef");
  check.That(gcs.token_audience.empty() || gcs.credentials_secret_ref.has_value(), "spec.gcs",
             "tokenAudience needs credentialsSecretRef, which says where the token is exchanged");
}

void CheckAzure(Check& check, const AzureSpec& azure) {
  if (Fits(check, azure.account, 3, 24, "spec.azure.account")) {
    check.That(IsAccount(azure.account), "spec.azure.account",
               "account is the name alone, such as mybackups: lower case letters and digits");
  }
  if (Fits(check, azure.container, 3, 63, "spec.azure.container")) {
    check.That(IsContainer(azure.container), "spec.azure.container",
               "container is the name alone, such as etcd-backups: lower case letters, digits and "
               "hyphens; a folder inside it belongs into prefix");
  }
  CheckPrefix(check, azure.prefix, "spec.azure.prefix");
  if (Fits(check, azure.endpoint, 0, kTextMax, "spec.azure.endpoint")) {
    check.That(IsUrl(azure.endpoint), "spec.azure.endpoint",
               "endpoint is the URL of the account's blob service, such as "
               "https://mybackups.blob.core.chinacloudapi.cn");
  }
  if (azure.credentials_secret_ref) {
    check.Required(azure.credentials_secret_ref->name, "spec.azure.credentialsSecretRef.name");
  }
  check.That(azure.client_id.empty() == azure.tenant_id.empty(), "spec.azure",
             "clientID and tenantID name a workload identity together; set both or none");
}

void CheckPvc(Check& check, const PvcStoreSpec& pvc) {
  check.Required(pvc.claim_name, "spec.pvc.claimName");
  if (!Fits(check, pvc.sub_path, 0, kTextMax, "spec.pvc.subPath")) return;
  check.That(IsFolder(pvc.sub_path), "spec.pvc.subPath",
             "subPath has two slashes in a row; write it as prod/etcd");
}

// A key's name becomes an argument, a variable and a file.
bool IsNameForProgram(const std::string& name) {
  static const Check::Shape shape("[A-Za-z0-9_][A-Za-z0-9._-]*");
  return name.size() <= kKeyNameMax && std::regex_match(name, shape.regex);
}

void CheckKeyProgram(Check& check, const KeyProgramSpec& program) {
  const std::string path = "spec.encryption.keysFrom";
  Fits(check, program.image, 1, kTextMax, path + ".image");
  check.Range(static_cast<std::int64_t>(program.command.size()), 1, 64, path + ".command (items)");
  check.Range(static_cast<std::int64_t>(program.old_keys.size()), 0, 16, path + ".oldKeys (items)");
  for (const std::string& name : program.old_keys) {
    check.That(IsNameForProgram(name), path + ".oldKeys",
               "has names of letters, digits, dots, hyphens and underscores");
  }
  Fits(check, program.token_audience, 0, kTextMax, path + ".tokenAudience");
}

void CheckEncryption(Check& check, const BackupEncryptionSpec& encryption) {
  check.Required(encryption.key, "spec.encryption.key");
  check.That(encryption.secret_ref.name.empty() == encryption.keys_from.has_value(),
             "spec.encryption",
             "keys come from exactly one of secretRef and keysFrom; remove one or add one");
  if (!encryption.keys_from) return;
  check.That(encryption.key.empty() || IsNameForProgram(encryption.key), "spec.encryption",
             "keysFrom passes key on to a program; name it with letters, digits, dots, hyphens and "
             "underscores, such as 2027-01");
  CheckKeyProgram(check, *encryption.keys_from);
}

}  // namespace

std::vector<Violation> Validate(const EtcdBackupStore& store) {
  Check check;
  const BackupStoreSpec& spec = store.spec;
  const std::array<bool, 4> places = {spec.s3.has_value(), spec.gcs.has_value(),
                                      spec.azure.has_value(), spec.pvc.has_value()};
  check.That(std::ranges::count(places, true) == 1, "spec",
             "a backup store needs exactly one of s3, gcs, azure and pvc; remove one or add one");
  check.That(!spec.instance_metadata || spec.s3 || spec.gcs, "spec",
             "instanceMetadata is for s3 and gcs; remove it");
  if (spec.s3) CheckS3(check, *spec.s3);
  if (spec.gcs) CheckGcs(check, *spec.gcs);
  if (spec.azure) CheckAzure(check, *spec.azure);
  if (spec.pvc) CheckPvc(check, *spec.pvc);
  check.Add(StorePodOverrides(spec.pod.spec).refused);
  if (spec.encryption) CheckEncryption(check, *spec.encryption);
  check.QuantityText(spec.upload_limit, "spec.uploadLimit");
  if (spec.compression_level) {
    check.Range(*spec.compression_level, 1, 19, "spec.compressionLevel");
  }
  return check.Take();
}

}  // namespace quorate::op::api
