// SecretVersions: detects that a Secret which an object depends on was changed or deleted.
//
// Secrets are not watched, because that would need RBAC permission to read all of them. Each one is
// polled by name, at most twice a minute, even while the rest of its owner's reconcile is skipped.
//
// Ownership: borrows the Client.
// Thread: any.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "operator/access/ttl_cache.h"
#include "operator/controllers/member_access.h"
#include "operator/kube/client.h"
#include "operator/kube/find_object.h"

namespace quorate::op::controllers::auth {

class SecretVersions {
 public:
  explicit SecretVersions(kube::Client& live) : live_(live), versions_(kAccessRetryInterval) {}

  // A string that changes when one of the Secrets of `owner` does.
  std::string VersionOf(const std::string& owner, const std::vector<kube::ObjectRef>& secrets,
                        api::Time now) {
    return versions_.Of(owner, now, [&]() -> std::optional<std::string> {
      std::string versions;
      for (const kube::ObjectRef& secret : secrets) {
        const auto found = kube::FindObject(live_, kube::resources::kSecrets, secret);
        if (!found.ok()) return std::nullopt;
        versions += "/" + (*found ? kube::ResourceVersion(**found) : "none");
      }
      return versions;
    });
  }
  // Call after the operator itself changed a Secret, and when the owner is gone.
  void Forget(const std::string& owner) { versions_.Forget(owner); }

 private:
  kube::Client& live_;
  access::TtlCache versions_;
};

}  // namespace quorate::op::controllers::auth
