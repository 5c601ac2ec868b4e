// RestoreReport: what is known about a restore. Part of Observed.
//
// Thread: values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "operator/model/history.h"

namespace quorate::op::plan {

// The report of the init container that restores the first member.
struct RestoreReport {
  model::Timeline fork{};  // its source and revisions; older images leave them empty

  bool operator==(const RestoreReport&) const = default;
};

}  // namespace quorate::op::plan
