#include "operator/cluster/act/store_access.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "backup/contract/contract.h"
#include "foundation/base/json_text.h"
#include "foundation/base/replace.h"
#include "foundation/base/strings.h"
#include "operator/api/pod_overrides.h"
#include "operator/cluster/act/restricted.h"

namespace quorate::op::act {

namespace contract = backup_contract;

namespace {

using kube::Json;

constexpr const char* kStoreFolder = "/backup";
constexpr const char* kAuthorityFolder = "/etc/quorate/store-ca";
constexpr const char* kAuthorityFile = "ca.crt";
constexpr const char* kCredentialsFolder = "/etc/quorate/store-credentials";
constexpr const char* kCredentialsFile = "credentials.json";
constexpr const char* kEncryptionFolder = "/etc/quorate/backup-keys";
constexpr const char* kTokenFolder = "/var/run/secrets/quorate";  // store/token and keys/token
constexpr const char* kTokenFile = "token";
constexpr int kTokenSeconds = 3600;  // the kubelet renews it in time
constexpr const char* kAzureAudience = "api://AzureADTokenExchange";

Json FromSecret(const std::string& variable, const std::string& secret, bool optional = false) {
  Json ref{{"name", secret}, {"key", variable}};
  if (optional) ref["optional"] = true;
  return {{"name", variable}, {"valueFrom", {{"secretKeyRef", std::move(ref)}}}};
}

void SetVariable(Json& container, const char* name, const std::string& value) {
  container["env"].push_back({{"name", name}, {"value", value}});
}

std::string Below(const std::string& place, const std::string& folder) {
  const std::string inner = std::string(strings::Trim(folder, "/"));
  return inner.empty() ? place : place + "/" + inner;
}

void Mount(Json& pod_spec, Json& container, const std::string& name, Json volume,
           const std::string& path, bool read_only) {
  volume["name"] = name;
  pod_spec["volumes"].push_back(std::move(volume));
  container["volumeMounts"].push_back(
      {{"name", name}, {"mountPath", path}, {"readOnly", read_only}});
}

// Mounts one entry of a Secret as folder/file.
void MountEntry(Json& pod_spec, Json& container, const std::string& name,
                const api::SecretKeyRef& ref, const char* folder, const char* file) {
  const Json item = {{"key", ref.key}, {"path", file}};
  Mount(pod_spec, container, name,
        {{"secret", {{"secretName", ref.name}, {"items", Json::array({item})}}}}, folder, true);
}

// Mounts a token of the pod's service account, which a cloud exchanges for its own.
void MountToken(Json& pod_spec, Json& container, const std::string& user,
                const std::string& audience) {
  const Json token = {
      {"audience", audience}, {"expirationSeconds", kTokenSeconds}, {"path", kTokenFile}};
  const Json source = {{"serviceAccountToken", token}};
  Mount(pod_spec, container, user + "-token", {{"projected", {{"sources", Json::array({source})}}}},
        std::string(kTokenFolder) + "/" + user, true);
}

void AppendS3Arguments(const api::S3Spec& s3, std::vector<std::string>& words) {
  words.push_back(contract::Argument(contract::kS3RegionFlag, s3.region));
  if (!s3.endpoint.empty()) {
    words.push_back(contract::Argument(contract::kS3EndpointFlag,
                                       std::string(strings::Trim(s3.endpoint, "/"))));
  }
  if (s3.ca_bundle_secret_ref) {
    words.push_back(contract::Argument(contract::kS3CaFlag,
                                       std::string(kAuthorityFolder) + "/" + kAuthorityFile));
  }
  if (s3.addressing == api::S3Addressing::kPath) {
    words.push_back(contract::Argument(contract::kS3AddressingFlag, "path"));
  }
  if (s3.addressing == api::S3Addressing::kVirtual) {
    words.push_back(contract::Argument(contract::kS3AddressingFlag, "virtual"));
  }
  if (s3.fips) words.push_back(contract::Argument(contract::kS3FipsFlag));
  if (s3.dual_stack) words.push_back(contract::Argument(contract::kS3DualstackFlag));
  if (const auto& encryption = s3.server_side_encryption) {
    words.push_back(
        contract::Argument(contract::kS3SseFlag, std::string(api::Word(encryption->algorithm))));
    if (!encryption->kms_key_id.empty()) {
      words.push_back(contract::Argument(contract::kS3SseKmsKeyIdFlag, encryption->kms_key_id));
    }
  }
}

void AddS3Access(const api::BackupStoreSpec& store, Json& pod_spec, Json& container) {
  if (store.s3->credentials_secret_ref) {
    const std::string& secret = store.s3->credentials_secret_ref->name;
    container["env"].push_back(FromSecret(contract::kAwsAccessKeyIdVariable, secret));
    container["env"].push_back(FromSecret(contract::kAwsSecretAccessKeyVariable, secret));
    container["env"].push_back(
        FromSecret(contract::kAwsSessionTokenVariable, secret, /*optional=*/true));
  } else if (store.service_account_name.empty() && !store.instance_metadata) {
    SetVariable(container, contract::kS3AnonymousVariable, "true");
  }
  if (const auto& ref = store.s3->ca_bundle_secret_ref) {
    MountEntry(pod_spec, container, "store-ca", *ref, kAuthorityFolder, kAuthorityFile);
  }
}

void AddGcsAccess(const api::GcsSpec& gcs, Json& pod_spec, Json& container) {
  if (const auto& ref = gcs.credentials_secret_ref) {
    MountEntry(pod_spec, container, "store-credentials", *ref, kCredentialsFolder,
               kCredentialsFile);
    SetVariable(container, contract::kGoogleCredentialsVariable,
                std::string(kCredentialsFolder) + "/" + kCredentialsFile);
  }
  if (gcs.token_audience.empty()) return;
  MountToken(pod_spec, container, "store", gcs.token_audience);
  // The path is also in the user's configuration, but a second store has its token elsewhere.
  SetVariable(container, contract::kGcsTokenFileVariable,
              std::string(kTokenFolder) + "/store/" + kTokenFile);
}

void AddAzureAccess(const api::AzureSpec& azure, Json& pod_spec, Json& container) {
  if (azure.credentials_secret_ref) {
    const std::string& secret = azure.credentials_secret_ref->name;
    container["env"].push_back(
        FromSecret(contract::kAzureStorageKeyVariable, secret, /*optional=*/true));
    container["env"].push_back(
        FromSecret(contract::kAzureStorageSasTokenVariable, secret, /*optional=*/true));
  } else if (!azure.client_id.empty()) {
    SetVariable(container, contract::kAzureClientIdVariable, azure.client_id);
    SetVariable(container, contract::kAzureTenantIdVariable, azure.tenant_id);
    SetVariable(container, contract::kAzureFederatedTokenFileVariable,
                std::string(kTokenFolder) + "/store/" + kTokenFile);
    MountToken(pod_spec, container, "store", kAzureAudience);
  }
}

void AddProxyVariables(const api::BackupStoreSpec& store, Json& container) {
  constexpr std::array<std::string_view, 8> kNames = {"HTTPS_PROXY", "HTTP_PROXY",  "ALL_PROXY",
                                                      "NO_PROXY",    "https_proxy", "http_proxy",
                                                      "all_proxy",   "no_proxy"};
  const Json piece = ParseJson(api::StorePodOverrides(store.pod.spec).usable.json);
  const Json* variables = kube::Find(piece, "/containers/0/env");  // only quoratectl is left
  if (variables == nullptr || !variables->is_array()) return;
  for (const Json& variable : *variables) {
    if (std::ranges::find(kNames, kube::Text(variable, "/name")) != kNames.end()) {
      container["env"].push_back(variable);
    }
  }
}

void AddCredentials(const api::BackupStoreSpec& store, Json& pod_spec, Json& container) {
  AddProxyVariables(store, container);
  if (store.s3) AddS3Access(store, pod_spec, container);
  if (store.gcs) AddGcsAccess(*store.gcs, pod_spec, container);
  if (store.azure) AddAzureAccess(*store.azure, pod_spec, container);
}

Json InMemory(const char* size) {
  return {{"emptyDir", {{"medium", "Memory"}, {"sizeLimit", size}}}};
}

// Makes the container run the program for this key. A shell puts what it prints into the key's
// file; the words of the program are the shell's arguments and no part of its text.
void AskForKey(const std::vector<std::string>& program, const std::string& name, Json& container) {
  Json command = {"sh", "-c", "exec \"$@\" >\"$0\"", std::string(kEncryptionFolder) + "/" + name};
  for (const std::string& word : program) {
    command.push_back(ReplaceAll(word, contract::kKeyPlaceholder, name));
  }
  container["command"] = std::move(command);
  SetVariable(container, contract::kKeyNameVariable, name);
}

// Adds an init container for each key, with the user's image and program. The keys, and whatever
// the program writes to /tmp, are in memory only.
void AddKeyProgram(const api::BackupStoreSpec& store, Json& pod_spec, Json& container) {
  const api::KeyProgramSpec& program = *store.encryption->keys_from;
  Mount(pod_spec, container, "backup-keys", InMemory("1Mi"), kEncryptionFolder, true);
  Json asking{
      {"image", program.image},
      {"env", Json::array({{{"name", "HOME"}, {"value", "/tmp"}}})},
      {"volumeMounts", Json::array({{{"name", "backup-keys"}, {"mountPath", kEncryptionFolder}}})},
      {"terminationMessagePolicy", "FallbackToLogsOnError"},
      {"securityContext", RestrictedContainer()}};
  if (container.contains("resources")) asking["resources"] = container["resources"];
  Mount(pod_spec, asking, "backup-keys-tmp", InMemory("64Mi"), "/tmp", false);
  if (!program.token_audience.empty()) {
    MountToken(pod_spec, asking, "keys", program.token_audience);
  }
  Json volumes_there_already = Json::object();
  AddCredentials(store, volumes_there_already, asking);
  std::vector<std::string> names = {store.encryption->key};
  for (const std::string& name : program.old_keys) {
    if (std::ranges::find(names, name) == names.end()) names.push_back(name);
  }
  for (std::size_t i = 0; i < names.size(); ++i) {
    Json one = asking;
    one["name"] = "backup-key-" + std::to_string(i + 1);
    AskForKey(program.command, names[i], one);
    pod_spec["initContainers"].push_back(std::move(one));
  }
}

}  // namespace

std::vector<std::string> StoreArguments(const api::BackupStoreSpec& store) {
  std::vector<std::string> words;
  const std::string address = store.pvc
                                  ? Below(std::string("dir://") + kStoreFolder, store.pvc->sub_path)
                                  : AddressOf(store);
  if (address.empty()) return words;
  words.push_back(contract::Argument(contract::kStoreFlag, address));
  if (store.s3) AppendS3Arguments(*store.s3, words);
  if (store.gcs && !store.gcs->endpoint.empty()) {
    words.push_back(contract::Argument(contract::kGcsEndpointFlag,
                                       std::string(strings::Trim(store.gcs->endpoint, "/"))));
  }
  if (store.azure && !store.azure->endpoint.empty()) {
    words.push_back(contract::Argument(contract::kAzureEndpointFlag,
                                       std::string(strings::Trim(store.azure->endpoint, "/"))));
  }
  if (store.instance_metadata) words.push_back(contract::Argument(contract::kInstanceMetadataFlag));
  if (store.encryption) {
    words.push_back(contract::Argument(contract::kEncryptionKeysFlag, kEncryptionFolder));
    words.push_back(contract::Argument(contract::kEncryptionKeyFlag, store.encryption->key));
    if (store.encryption->allow_unencrypted) {
      words.push_back(contract::Argument(contract::kAllowUnencryptedFlag));
    }
  }
  if (const std::int64_t limit = store.upload_limit.Units().value_or(0); limit > 0) {
    words.push_back(contract::Argument(contract::kUploadLimitFlag, std::to_string(limit)));
  }
  if (store.compression_level) {
    words.push_back(contract::Argument(contract::kCompressionLevelFlag,
                                       std::to_string(*store.compression_level)));
  }
  return words;
}

std::string AddressOf(const api::BackupStoreSpec& store) {
  if (store.pvc) return Below("claim " + store.pvc->claim_name, store.pvc->sub_path);
  if (store.s3) return Below("s3://" + store.s3->bucket, store.s3->prefix);
  if (store.gcs) return Below("gs://" + store.gcs->bucket, store.gcs->prefix);
  if (!store.azure) return {};
  return Below("azure://" + store.azure->account + "/" + store.azure->container,
               store.azure->prefix);
}

void AddStoreAccess(const api::BackupStoreSpec& store, Json& pod_spec, Json& container) {
  if (!store.service_account_name.empty()) {
    pod_spec["serviceAccountName"] = store.service_account_name;
  }
  if (store.pvc) {
    Mount(pod_spec, container, "store",
          {{"persistentVolumeClaim", {{"claimName", store.pvc->claim_name}}}}, kStoreFolder, false);
  }
  AddCredentials(store, pod_spec, container);
  if (store.encryption && store.encryption->keys_from) {
    AddKeyProgram(store, pod_spec, container);
  } else if (store.encryption) {
    Mount(pod_spec, container, "backup-keys",
          {{"secret", {{"secretName", store.encryption->secret_ref.name}}}}, kEncryptionFolder,
          true);
  }
}

}  // namespace quorate::op::act
