#include "operator/controllers/backup/store_keys.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/check.h"
#include "foundation/base/digest.h"
#include "operator/backup_plan/restorable.h"
#include "operator/cluster/act/store_access.h"
#include "operator/kube/secret.h"

namespace quorate::op::controllers::backup {
namespace {

constexpr std::size_t kTrackedKeysMax = 16;  // as in the CRD
// A missing key is reported at least this long, because backups need not have an EtcdBackup.
constexpr std::chrono::hours kMissingKeyReported{24};

std::string KeyFingerprint(const kube::Json& secret, const std::string& name) {
  std::string value = kube::SecretValue(secret, name);
  value.erase(value.find_last_not_of("\r\n") + 1);  // quoratectl ignores a final line break too
  const std::string digest = Sha256::Of("quorate key fingerprint\n" + value);
  return ToHex(std::string_view(digest)).substr(0, 16);
}

bool MayBeNeeded(api::Time missing_since, const std::string& store,
                 const std::vector<api::EtcdBackup>& backups, api::Time now) {
  return now < missing_since + kMissingKeyReported ||
         std::ranges::any_of(backups, [&](const api::EtcdBackup& backup) {
           return backup.spec.store_ref.name == store && !backup.status.location.empty() &&
                  backup.status.start_time <= missing_since;
         });
}

}  // namespace

api::StoreSettings SettingsOf(const api::EtcdBackupStore& store) {
  api::StoreSettings settings{act::AddressOf(store.spec)};
  if (!store.spec.encryption) return settings;
  settings.key = store.spec.encryption->key;
  if (!store.status.keys.empty()) settings.key_fingerprint = store.status.keys[0].fingerprint;
  return settings;
}

api::StoreSettings SettingsOf(const api::EtcdBackupStore& store, const StoreSecrets& secrets) {
  api::StoreSettings settings = SettingsOf(store);
  if (const auto& encryption = store.spec.encryption) {
    const auto secret = secrets.objects.find(encryption->secret_ref.name);
    const bool is_known = !encryption->keys_from && secret != secrets.objects.end();
    settings.key_fingerprint = is_known ? KeyFingerprint(secret->second, settings.key) : "";
  }
  return settings;
}

Finding TrackKeys(api::EtcdBackupStore& store, const kube::Json& secret,
                  const std::vector<api::EtcdBackup>& backups, api::Time now) {
  CHECK(store.spec.encryption.has_value());
  const auto& encryption = *store.spec.encryption;
  std::set<std::string> held;
  for (const auto& entry : kube::TextMap(secret, "/data")) {
    held.insert(KeyFingerprint(secret, entry.first));
  }
  const std::string& current = encryption.key;
  // After a rotation, only the backups say which of the older keys are needed.
  for (const api::EtcdBackup& backup : backups) {
    if (backup.spec.store_ref.name != store.meta.name || backup.status.location.empty()) continue;
    const auto stored = backup_plan::StoredWith(backup, store);
    if (!stored || stored->key_fingerprint.empty()) continue;
    if (std::ranges::count(store.status.keys, stored->key_fingerprint,
                           &api::StoreKeyStatus::fingerprint) > 0)
      continue;
    store.status.keys.push_back({stored->key, stored->key_fingerprint, {}});
  }
  std::vector<api::StoreKeyStatus> keys;
  if (kube::TextMap(secret, "/data").contains(current))
    keys.push_back({current, KeyFingerprint(secret, current), {}});
  const std::size_t present = keys.size();
  for (api::StoreKeyStatus& key : store.status.keys) {
    if (held.contains(key.fingerprint) || keys.size() == kTrackedKeysMax) continue;
    const api::Time since = key.missing_since.value_or(now);
    key.missing_since = since;
    if (MayBeNeeded(since, store.meta.name, backups, now)) keys.push_back(std::move(key));
  }
  store.status.keys = std::move(keys);
  const std::string in_secret = "Secret " + encryption.secret_ref.name;
  if (store.status.keys.empty()) {
    return {api::ConditionStatus::kUnknown, "CredentialsMissing",
            in_secret + " has no key " + current};
  }
  if (store.status.keys.size() == present) {
    return {api::ConditionStatus::kTrue, "KeyPresent", in_secret + " has key " + current};
  }
  const api::StoreKeyStatus& missing = store.status.keys[present];
  return {api::ConditionStatus::kFalse, "KeyReplaced",
          "key " + missing.name + " was overwritten or removed in " + in_secret +
              ", so backups and archive segments from before " +
              api::FormatTime(missing.missing_since.value_or(now)) +
              " cannot be restored; add the old key to the Secret under any name, or take a new "
              "backup now"};
}

}  // namespace quorate::op::controllers::backup
