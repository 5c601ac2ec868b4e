// EtcdBackupStore: a place for backups.
//
// Data only. The member initialisers are the defaults, equal to those of the CRD.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "operator/api/meta.h"

namespace quorate::op::api {

// Where the bucket's name stands in a URL: kAuto chooses as AWS's own tools do.
enum class S3Addressing { kAuto, kPath, kVirtual };
QUORATE_API_ENUM(S3Addressing, "Auto", "Path", "Virtual");

// How S3 encrypts what it stores, in S3's own words.
enum class S3Encryption { kAes256, kKms, kDoubleKms };
QUORATE_API_ENUM(S3Encryption, "AES256", "aws:kms", "aws:kms:dsse");

struct ServerSideEncryptionSpec {
  S3Encryption algorithm = S3Encryption::kAes256;
  std::string kms_key_id;  // "": AWS's own key

  bool operator==(const ServerSideEncryptionSpec&) const = default;
};

struct S3Spec {
  std::string bucket;
  std::string prefix;  // slashes at both ends are ignored, as in endpoint and sub_path
  std::string region = "us-east-1";
  std::string endpoint;  // "": AWS's own for the region
  S3Addressing addressing = S3Addressing::kAuto;
  bool fips = false;        // AWS's endpoints with validated cryptography
  bool dual_stack = false;  // AWS's endpoints with IPv6
  std::optional<ServerSideEncryptionSpec> server_side_encryption;  // absent: as the bucket says
  // AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and perhaps AWS_SESSION_TOKEN; absent: the identity of
  // the pod if the store names one, else anonymous
  std::optional<LocalRef> credentials_secret_ref;
  std::optional<SecretKeyRef>
      ca_bundle_secret_ref;  // PEM of the authorities that signed the endpoint's certificate

  bool operator==(const S3Spec&) const = default;
};

struct GcsSpec {
  std::string bucket;
  std::string prefix;
  std::string endpoint;  // "": Google's own
  // A service account's key, or the configuration of a workload identity federation, as JSON;
  // absent: the identity of the pod if the store names one
  std::optional<SecretKeyRef> credentials_secret_ref;
  std::string token_audience;  // of the pod's token that the federation exchanges; "": no token

  bool operator==(const GcsSpec&) const = default;
};

struct AzureSpec {
  std::string account;
  std::string container;
  std::string prefix;
  std::string endpoint;  // "": https://ACCOUNT.blob.core.windows.net
  // AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN; absent: the workload identity
  std::optional<LocalRef> credentials_secret_ref;
  std::string client_id;  // of the workload identity, as is tenant_id
  std::string tenant_id;

  bool operator==(const AzureSpec&) const = default;
};

struct PvcStoreSpec {
  std::string claim_name;
  std::string sub_path;

  bool operator==(const PvcStoreSpec&) const = default;
};

// The resources of the pods that run quoratectl.
struct BackupResources {
  std::map<std::string, Quantity> requests;
  std::map<std::string, Quantity> limits;

  bool operator==(const BackupResources&) const = default;
};

// What the pods that use the store carry besides the operator's own.
struct StorePodSpec {
  Labels labels;
  Labels annotations;
  // More of a pod's spec, as Kubernetes writes it: it is merged into that of each pod, after what
  // the pod has from its cluster. Its own container is `quoratectl` here.
  RawObject spec;

  bool operator==(const StorePodSpec&) const = default;
};

// A program that prints keys, such as the client of a key management service. It is that of
// quoratectl's --encryption-key-command, but runs in an image of its own.
struct KeyProgramSpec {
  std::string image;                  // has a shell too, as sh
  std::vector<std::string> command;   // {key} stands for the name of a key
  std::vector<std::string> old_keys;  // the names of those that only read
  std::string token_audience;         // of the token that the program may log in with; "": none

  bool operator==(const KeyProgramSpec&) const = default;
};

// Encryption by quoratectl, before anything leaves the pod.
struct BackupEncryptionSpec {
  // Each entry is a key; all of them can read, so that keys can be replaced. "": keys_from is set.
  LocalRef secret_ref;
  std::string key;  // the name of the one for new backups
  // Restores also take what is not encrypted, such as backups made before encryption began.
  bool allow_unencrypted = false;
  std::optional<KeyProgramSpec> keys_from;  // absent: secret_ref is set

  bool operator==(const BackupEncryptionSpec&) const = default;
};

struct BackupStoreSpec {  // exactly one of s3, gcs, azure and pvc
  std::optional<S3Spec> s3;
  std::optional<GcsSpec> gcs;
  std::optional<AzureSpec> azure;
  std::optional<PvcStoreSpec> pvc;
  std::string service_account_name;  // of the pods that use the store; "": the namespace's default
  bool instance_metadata = false;    // pods may ask the cloud's metadata service for credentials
  std::optional<BackupEncryptionSpec> encryption;  // absent: backups are not encrypted by us
  Quantity upload_limit;                           // bytes per second; "": none
  std::optional<std::int32_t> compression_level;   // of zstd; absent: quoratectl's default
  std::optional<BackupResources>
      resources;  // absent: defaults of operator/controllers/backup/backup_pod.cc
  StorePodSpec pod;

  bool operator==(const BackupStoreSpec&) const = default;
};

// An encryption key that the store's Secret holds or held.
struct StoreKeyStatus {
  std::string name;
  std::string fingerprint;
  std::optional<Time> missing_since;  // nullopt: it is the key for new backups

  bool operator==(const StoreKeyStatus&) const = default;
};

struct BackupStoreStatus {
  std::int64_t observed_generation = -1;  // -1: not looked at yet
  std::optional<Time> last_used;          // the last run that reached the store
  std::optional<Time> last_checked;       // when the check of the store last ended
  std::string secrets_version;            // changes when one of the store's Secrets does
  std::vector<StoreKeyStatus> keys;
  std::vector<Condition> conditions;

  bool operator==(const BackupStoreStatus&) const = default;
};

struct EtcdBackupStore {
  ObjectMeta meta;
  BackupStoreSpec spec;
  BackupStoreStatus status;

  bool operator==(const EtcdBackupStore&) const = default;
};

template <>
struct Kind<EtcdBackupStore> {
  static constexpr std::string_view kName = "EtcdBackupStore";
  static constexpr std::string_view kPlural = "etcdbackupstores";
};

}  // namespace quorate::op::api
