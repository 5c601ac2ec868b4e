// Release: the numbers of a version such as 3.6.5, for comparisons: 3.6.9 is older than 3.6.10.
//
// Thread: values.
#pragma once

#include <compare>
#include <string_view>

namespace quorate::op::api {

struct Release {
  int major = 0;
  int minor = 0;
  int patch = 0;

  // The version with patch 0: 3.6.0 for 3.6.5.
  Release Minor() const { return {major, minor, 0}; }

  auto operator<=>(const Release&) const = default;
};

// Missing numbers are 0. A suffix after the third number, as in 0.2.0-rc.1, is ignored.
Release ReleaseOf(std::string_view version);

}  // namespace quorate::op::api
