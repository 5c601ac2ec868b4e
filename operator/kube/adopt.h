// Adopt: gives an object its controller again, after a backup tool re-created one of the two.
//
// Errors: kAborted if the object has changed since it was read.
// Thread: any.
#pragma once

#include <utility>

#include "operator/kube/api_error.h"
#include "operator/kube/client.h"

namespace quorate::op::kube {

// Makes `controller`, an OwnerReference(), the controller of `object`, and keeps its other owners.
// Sends no request if it already is, or if the object is being deleted. Ok if the object is gone.
inline Status Adopt(Client& client, const Resource& resource, const Json& object,
                    const Json& controller) {
  if (ControllerUid(object) == Text(controller, "/uid") || IsDeleting(object)) return {};
  Json owners = Json::array({controller});
  const Json* const before = Find(object, "/metadata/ownerReferences");
  if (before != nullptr && before->is_array()) {
    for (const Json& owner : *before) {
      const bool same = Text(owner, "/uid") == Text(controller, "/uid");
      if (!same && !Flag(owner, "/controller")) owners.push_back(owner);
    }
  }
  Json patch;
  patch["metadata"]["resourceVersion"] = ResourceVersion(object);
  patch["metadata"]["ownerReferences"] = std::move(owners);
  const auto patched = client.Patch(resource, RefOf(object), PatchType::kMerge, patch, {});
  if (!patched.ok() && !IsNotFound(patched.error())) return patched.error();
  return {};
}

}  // namespace quorate::op::kube
