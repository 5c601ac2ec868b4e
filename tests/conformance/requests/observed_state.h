// ObservedState: what the responses so far have revealed. The next requests are built from it.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "tests/conformance/requests/shape.h"

namespace quorate::test {

struct ObservedState {
  Shape shape;
  int streams = 1;  // for watches
  std::int64_t revision = 1;
  std::int64_t compacted = 0;
  int leader = 0;  // among several members
  bool alarmed = false;
  bool auth = false;  // authentication is on
  // For each user, the number of the login with a valid token; 0: the password was wrong.
  std::map<std::string, int> logins;
};

}  // namespace quorate::test
