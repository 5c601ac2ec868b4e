// Simulated garbage collection: deletes objects whose owners are gone, and PVCs that are no longer
// in use.
#include <algorithm>
#include <utility>

#include "tests/sim/kube_store.h"

namespace quorate::sim {
namespace {

using op::kube::Json;
using op::kube::ObjectRef;
namespace resources = op::kube::resources;

}  // namespace

void KubeStore::CollectGarbage() {
  while (std::exchange(garbage_due_, false)) {
    for (const Table& table : tables_) {
      for (const KubeObjectPtr& object : List(table.kind.resource, "")) {
        if (CollectOne(table.kind, object)) garbage_due_ = true;
      }
    }
  }
}

// Returns whether the object was handled.
bool KubeStore::CollectOne(const KubeKind& kind, const KubeObjectPtr& stored) {
  const Json& object = stored->json();
  const ObjectRef ref = op::kube::RefOf(object);
  if (Get(kind.resource, ref) != stored) return true;  // it has changed since it was listed
  const Json* owners = op::kube::Find(object, "/metadata/ownerReferences");
  const bool deleting = op::kube::IsDeleting(object);
  if (owners != nullptr && !owners->empty() && !deleting &&
      std::ranges::none_of(*owners, [this](const Json& owner) {
        return owners_.contains(op::kube::Text(owner, "/uid"));
      })) {
    Delete(kind, ref, Json::object());
    return true;
  }
  const bool unprotected = deleting && kind.resource == resources::kPersistentVolumeClaims &&
                           op::kube::HasFinalizer(object, kClaimProtection) && !ClaimInUse(object);
  const bool foreground = deleting && op::kube::HasFinalizer(object, kForeground) &&
                          DeleteDependents(op::kube::Uid(object));
  if (!unprotected && !foreground) return false;
  Json next = object;
  Json& finalizers = next["metadata"]["finalizers"];
  const char* done = unprotected ? kClaimProtection : kForeground;
  finalizers.erase(std::ranges::find(finalizers, Json(done)));
  Store(kind, object, std::move(next), {"controller-manager", "", false}, true);
  return true;
}

bool KubeStore::DeleteDependents(const std::string& owner_uid) {
  bool blocked = false;
  for (const Table& table : tables_) {
    for (const KubeObjectPtr& stored : List(table.kind.resource, "")) {
      const Json& object = stored->json();
      const Json* owners = op::kube::Find(object, "/metadata/ownerReferences");
      if (owners == nullptr) continue;
      for (const Json& owner : *owners) {
        if (op::kube::Text(owner, "/uid") != owner_uid) continue;
        if (!op::kube::IsDeleting(object))
          Delete(table.kind, op::kube::RefOf(object), Json::object());
        const bool gone = Get(table.kind.resource, op::kube::RefOf(object)) == nullptr;
        blocked |= !gone && op::kube::Flag(owner, "/blockOwnerDeletion");
      }
    }
  }
  return !blocked;
}

}  // namespace quorate::sim
