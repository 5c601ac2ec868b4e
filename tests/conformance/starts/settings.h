// Settings: what people set on a member besides its addresses, with the values they write.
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
  // Durations as Go writes them; a file gets nanoseconds, which is all that etcd reads there.
  std::vector<std::string_view> values;
  Parting parting = Parting::kNone;
  std::string_view why = {};
  bool in_file = true;  // etcd has a key of this name
};

std::span<const Setting> Settings();

}  // namespace quorate::starts
