#include "operator/controllers/backup/store_keys.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/digest.h"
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

Finding TrackKeys(api::EtcdBackupStore& store, const kube::Json& secret,
                  const std::vector<api::EtcdBackup>& backups, api::Time now) {
  std::set<std::string> held;
  for (const auto& entry : kube::TextMap(secret, "/data")) {
    held.insert(KeyFingerprint(secret, entry.first));
  }
  const std::string& current = store.spec.encryption->key;
  std::vector<api::StoreKeyStatus> keys = {{current, KeyFingerprint(secret, current), {}}};
  for (api::StoreKeyStatus& key : store.status.keys) {
    if (held.contains(key.fingerprint) || keys.size() == kTrackedKeysMax) continue;
    const api::Time since = key.missing_since.value_or(now);
    key.missing_since = since;
    if (MayBeNeeded(since, store.meta.name, backups, now)) keys.push_back(std::move(key));
  }
  store.status.keys = std::move(keys);
  const std::string in_secret = "Secret " + kube::Name(secret);
  if (store.status.keys.size() == 1) {
    return {api::ConditionStatus::kTrue, "KeyPresent", in_secret + " has key " + current};
  }
  const api::StoreKeyStatus& missing = store.status.keys[1];
  return {api::ConditionStatus::kFalse, "KeyReplaced",
          "key " + missing.name + " was overwritten or removed in " + in_secret +
              ", so backups and archive segments from before " +
              api::FormatTime(missing.missing_since.value_or(now)) +
              " cannot be restored; add the old key to the Secret under any name, or take a new "
              "backup now"};
}

}  // namespace quorate::op::controllers::backup
