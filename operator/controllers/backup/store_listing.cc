#include "operator/controllers/backup/store_listing.h"

#include <chrono>
#include <string>

#include "backup/contract/contract.h"
#include "operator/api/json.h"
#include "operator/api/truncated_name.h"
#include "operator/controllers/backup/owned_pods.h"
#include "operator/controllers/backup/store_check.h"
#include "operator/kube/find_object.h"

namespace quorate::op::controllers::backup {
namespace {

constexpr std::chrono::minutes kListingLifetime{15};

Status WithdrawListing(kube::Client& live, const api::EtcdBackupStore& store) {
  TRY(live.Patch(kube::resources::kEtcdBackupStores, {store.meta.namespace_name, store.meta.name},
                 kube::PatchType::kMerge,
                 {{"metadata", {{"annotations", {{kAnnotationList, nullptr}}}}}}, {}));
  return {};
}

}  // namespace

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

Result<bool> ServeListing(kube::Client& live, kube::Reader& cached,
                          const api::EtcdBackupStore& store,
                          const std::function<Result<BackupPodRequest>()>& where, api::Time now) {
  const std::string request = ListingRequest(store);
  const std::string name = api::TruncatedName(store.meta.name + "-list", api::kObjectNameBytesMax);
  const auto pod =
      TRY(kube::FindObject(cached, kube::resources::kPods, {store.meta.namespace_name, name}));
  if (!pod) {
    if (request.empty()) return false;
    BackupPodRequest wanted = TRY(where());
    wanted.name = name;
    wanted.deadline = kListingLifetime;
    wanted.command = {backup_contract::kCatalogCommand};
    kube::Json made = MakeStorePod(store, wanted);
    made["metadata"]["annotations"][kAnnotationList] = request;
    const auto created = live.Create(kube::resources::kPods, made);
    if (!created.ok() && !kube::IsAlreadyExists(created.error())) return created.error();
    return true;
  }
  const bool owned = kube::ControllerUid(*pod) == store.meta.uid;
  if (!owned && !IsOrphanedPod(*pod)) return !request.empty();  // somebody else's pod
  const auto created = api::ParseTime(kube::Text(*pod, "/metadata/creationTimestamp"));
  if (!owned || kube::Annotation(*pod, kAnnotationList) != request) {
    if (!kube::IsDeleting(*pod)) TRY(DeletePod(live, *pod));
  } else if (created && now > *created + kListingLifetime) {
    TRY(WithdrawListing(live, store));
  }
  return true;
}

}  // namespace quorate::op::controllers::backup
