// AccountNames: a set of etcd's users and roles.
//
// Thread: a value.
#pragma once

#include <functional>
#include <set>
#include <string>

namespace quorate::backup::offline {

struct AccountNames {
  std::set<std::string, std::less<>> users{};
  std::set<std::string, std::less<>> roles{};
};

}  // namespace quorate::backup::offline
