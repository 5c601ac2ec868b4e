// Settings: the member settings other than addresses, with typical values.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "tests/conformance/starts/setup.h"

namespace quorate::starts {

enum class Type { kText, kNumber, kBool, kDuration, kList };

struct Setting {
  std::string_view flag;
  Type type;
  // Durations are in Go syntax. A configuration file gets nanoseconds, the only form etcd reads.
  std::vector<std::string_view> values;
  Divergence divergence = Divergence::kNone;
  std::string_view why = {};
  bool in_file = true;  // etcd's configuration file has a key of this name
};

std::span<const Setting> Settings();

}  // namespace quorate::starts
