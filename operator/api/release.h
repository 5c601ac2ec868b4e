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

  // Without the patch: 3.6.0 of 3.6.5.
  Release Minor() const { return {major, minor, 0}; }

  auto operator<=>(const Release&) const = default;
};

// Zeros where the text has no number. What follows the third one, as in 0.2.0-rc.1, does not count.
Release ReleaseOf(std::string_view version);

}  // namespace quorate::op::api
