#include "operator/controllers/backup/store_secrets.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "backup/contract/contract.h"
#include "foundation/base/bytes.h"
#include "foundation/base/digest.h"
#include "operator/kube/find_object.h"

namespace quorate::op::controllers::backup {
namespace {

struct RequiredEntry {
  std::string secret;
  std::vector<std::string> one_of;  // names of which the Secret must have one
  bool is_for_writing = false;      // such an entry comes last
};

std::vector<RequiredEntry> RequiredEntries(const api::BackupStoreSpec& spec) {
  std::vector<RequiredEntry> required;
  if (spec.s3 && spec.s3->credentials_secret_ref) {
    for (const char* key :
         {backup_contract::kAwsAccessKeyIdVariable, backup_contract::kAwsSecretAccessKeyVariable}) {
      required.push_back({spec.s3->credentials_secret_ref->name, {key}});
    }
  }
  if (spec.s3 && spec.s3->ca_bundle_secret_ref) {
    const api::SecretKeyRef& ref = *spec.s3->ca_bundle_secret_ref;
    required.push_back({ref.name, {ref.key}});
  }
  if (spec.gcs && spec.gcs->credentials_secret_ref) {
    const api::SecretKeyRef& ref = *spec.gcs->credentials_secret_ref;
    required.push_back({ref.name, {ref.key}});
  }
  if (spec.azure && spec.azure->credentials_secret_ref) {
    required.push_back({spec.azure->credentials_secret_ref->name,
                        {backup_contract::kAzureStorageKeyVariable,
                         backup_contract::kAzureStorageSasTokenVariable}});
  }
  if (spec.encryption && !spec.encryption->keys_from) {
    required.push_back({spec.encryption->secret_ref.name, {spec.encryption->key}, true});
  }
  return required;
}

}  // namespace

Result<StoreSecrets> ReadStoreSecrets(kube::Client& live, const api::EtcdBackupStore& store) {
  StoreSecrets secrets;
  for (const RequiredEntry& entry : RequiredEntries(store.spec)) {
    std::string names;
    for (const std::string& name : entry.one_of) names += (names.empty() ? "" : " or ") + name;
    if (!secrets.objects.contains(entry.secret)) {
      auto object = TRY(kube::FindObject(live, kube::resources::kSecrets,
                                         {store.meta.namespace_name, entry.secret}));
      if (!object) {
        secrets.problem = "Secret " + entry.secret + " does not exist; create it with key " + names;
        return secrets;
      }
      secrets.objects[entry.secret] = *std::move(object);
    }
    const auto data = kube::TextMap(secrets.objects[entry.secret], "/data");
    if (std::ranges::none_of(entry.one_of, [&](const auto& key) { return data.contains(key); })) {
      secrets.problem = "Secret " + entry.secret + " has no key " + names + "; add it";
      secrets.allows_reading = entry.is_for_writing;
      return secrets;
    }
  }
  secrets.allows_reading = true;
  return secrets;
}

Result<std::string> FindSecretProblem(kube::Client& live, const api::EtcdBackupStore& store) {
  return TRY(ReadStoreSecrets(live, store)).problem;
}

std::string SecretsVersionOf(const StoreSecrets& secrets) {
  if (secrets.objects.empty()) return {};
  std::string versions;
  for (const auto& [name, secret] : secrets.objects) {
    versions += kube::Uid(secret) + "/" + kube::ResourceVersion(secret) + "\n";
  }
  const std::string digest = Sha256::Of(versions);
  return ToHex(std::string_view(digest)).substr(0, 16);
}

}  // namespace quorate::op::controllers::backup
