#include "operator/controllers/backup/usable_store.h"

#include "operator/api/json.h"
#include "operator/api/validate.h"
#include "operator/controllers/backup/store_keys.h"
#include "operator/controllers/backup/store_secrets.h"

namespace quorate::op::controllers::backup {

Result<UsableStore> FindStore(kube::Client& live, kube::Reader& cached,
                              const kube::ObjectRef& ref) {
  UsableStore found;
  const auto object = cached.Get(kube::resources::kEtcdBackupStores, ref);
  if (!object.ok() && kube::IsNotFound(object.error())) {
    found.problem = found.save_problem =
        "EtcdBackupStore " + ref.name + " does not exist; create it";
    return found;
  }
  if (!object.ok()) return object.error();
  found.store = TRY(api::FromJson<api::EtcdBackupStore>(*object));
  const auto violations = api::Validate(*found.store);
  if (violations.empty()) {
    const StoreSecrets secrets = TRY(ReadStoreSecrets(live, *found.store));
    found.save_problem = secrets.problem;
    if (!secrets.allows_reading) found.problem = secrets.problem;
    found.settings = SettingsOf(*found.store, secrets);
  } else {
    found.problem = found.save_problem =
        "EtcdBackupStore " + ref.name + ": " + api::Describe(violations);
  }
  return found;
}

}  // namespace quorate::op::controllers::backup
