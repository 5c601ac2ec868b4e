// VerifiedPasswords: which passwords etcd is known to have.
//
// Nobody can read a password in etcd, only log in with it. That costs a member much, and is an
// entry in etcd's log. So a password is tried again after some hours, or a few minutes after users
// or roles were changed, perhaps by somebody who gave this user another password.
//
// Thread: any. Keeps digests, no password.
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
  // Only after a login or a change of the password: it says when that was.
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
