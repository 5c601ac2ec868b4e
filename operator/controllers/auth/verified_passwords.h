// VerifiedPasswords: which passwords are known to be set in etcd.
//
// A password cannot be read from etcd, only verified by logging in. That is expensive for a member
// and appends to etcd's log. So a password is verified again after some hours, or a few minutes
// after any change to users or roles, which may have been a password change.
//
// Thread: any. Stores digests, never passwords.
#pragma once

#include <string>

#include "operator/access/ttl_cache.h"
#include "operator/controllers/member_access.h"

namespace quorate::op::controllers::auth {

class VerifiedPasswords {
 public:
  // credential: a digest. accounts: MemberAccess::AuthVersionOf().
  bool IsKnown(const std::string& owner, const std::string& credential, const std::string& accounts,
               api::Time now) const {
    return unchanged_.Remaining(owner, credential + accounts, now).count() > 0 ||
           lately_.Remaining(owner, credential, now).count() > 0;
  }
  // Records the time of a login or password change. Call it only after one of those.
  void Store(const std::string& owner, const std::string& credential, const std::string& accounts,
             api::Time now) {
    unchanged_.Store(owner, credential + accounts, now);
    lately_.Store(owner, credential, now);
  }
  void Forget(const std::string& owner) {
    unchanged_.Forget(owner);
    lately_.Forget(owner);
  }

 private:
  access::FingerprintCache unchanged_{
      kPasswordVerifyInterval};  // since then, no user or role was changed
  access::FingerprintCache lately_{kAccessResyncInterval};
};

}  // namespace quorate::op::controllers::auth
