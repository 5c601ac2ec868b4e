#include "server/auth/user_revisions.h"

namespace quorate::server::auth {

void UserRevisions::Set(std::string_view user, std::uint64_t revision) {
  MutexLock lock(mutex_);
  since_[std::string(user)] = revision;
}

void UserRevisions::Remove(std::string_view user, std::uint64_t revision) {
  MutexLock lock(mutex_);
  since_.erase(std::string(user));
  last_removal_ = revision;
}

void UserRevisions::Reset(const std::vector<std::string>& users, std::uint64_t revision) {
  MutexLock lock(mutex_);
  since_.clear();
  for (const std::string& user : users) since_.emplace(user, revision);
  last_removal_ = revision;
}

bool UserRevisions::Has(std::string_view user) const {
  MutexLock lock(mutex_);
  return since_.contains(user);
}

bool UserRevisions::IsOutdated(const Caller& caller) const {
  MutexLock lock(mutex_);
  const auto found = since_.find(caller.user);
  return caller.revision < (found == since_.end() ? last_removal_ : found->second);
}

}  // namespace quorate::server::auth
