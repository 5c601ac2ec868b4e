#include "operator/controllers/backup/store_listing.h"

#include <string>

#include "backup/contract/contract.h"
#include "operator/api/json.h"

namespace quorate::op::controllers::backup {

Status WithdrawListing(kube::Client& live, const api::EtcdBackupStore& store) {
  TRY(live.Patch(kube::resources::kEtcdBackupStores, {store.meta.namespace_name, store.meta.name},
                 kube::PatchType::kMerge,
                 {{"metadata", {{"annotations", {{kAnnotationList, nullptr}}}}}}, {}));
  return {};
}

std::string ListingRequest(const api::EtcdBackupStore& store) {
  const auto found = store.meta.annotations.find(kAnnotationList);
  return found == store.meta.annotations.end() ? "" : found->second;
}

void RefuseListing(runtime::EventRecorder& events, const api::EtcdBackupStore& store,
                   const std::string& reason) {
  const std::string request = ListingRequest(store);
  if (request.empty()) return;
  events.Record(api::ToJson(store), runtime::EventType::kWarning, "ListRefused", "List",
                "request " + request + ": " + reason);
}

}  // namespace quorate::op::controllers::backup
