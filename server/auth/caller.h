// Caller: the user for whom a request runs, as identified by the member that received it.
//
// The request's log entry carries both values in its header (`username`, `auth_revision`), and
// every member checks the permissions of that user again when it applies the entry.
//
// Thread: values.
#pragma once

#include <cstdint>
#include <string>

namespace quorate::server::auth {

struct Caller {
  std::string user;
  // The auth revision at which the user was known. A change of users or roles raises the revision,
  // and then a request with the older one is refused. 0: the request has no user.
  std::uint64_t revision = 0;

  bool operator==(const Caller&) const = default;
};

}  // namespace quorate::server::auth
