// SecretVersions: notices soon that somebody has changed or deleted a Secret that matters to an
// object.
//
// Nothing watches Secrets, because that would need the right to read all of them. So each Secret is
// asked for by its name, at most twice a minute, while everything else about its owner may rest.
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

  // A text that changes when one of the Secrets of `owner` does.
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
  // After a change by the operator itself, and when the owner is gone.
  void Forget(const std::string& owner) { versions_.Forget(owner); }

 private:
  kube::Client& live_;
  access::TtlCache versions_;
};

}  // namespace quorate::op::controllers::auth
