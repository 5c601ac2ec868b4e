// UserRevisions: the existing users, each with the auth revision at which its password was set.
//
// A signed token cannot be deleted like a simple one, but it names the revision of its login. This
// table tells whether the user has been deleted or has changed its password since then. It is not
// stored, because the rows of users must keep etcd's encoding. After a start or a received
// snapshot, every user counts as changed at the revision that was loaded.
//
// Thread: any.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "foundation/base/mutex.h"
#include "server/auth/caller.h"

namespace quorate::server::auth {

class UserRevisions {
 public:
  // `revision` is the first one that has the change.
  void Set(std::string_view user, std::uint64_t revision);
  void Remove(std::string_view user, std::uint64_t revision);
  void Reset(const std::vector<std::string>& users, std::uint64_t revision);

  bool Has(std::string_view user) const;
  // Whether the caller logged in before its user was deleted or got its current password.
  bool IsOutdated(const Caller& caller) const;

 private:
  mutable Mutex mutex_;
  std::map<std::string, std::uint64_t, std::less<>> since_ QUORATE_GUARDED_BY(mutex_);
  // Stands for all users that no longer exist.
  std::uint64_t last_removal_ QUORATE_GUARDED_BY(mutex_) = 0;
};

}  // namespace quorate::server::auth
