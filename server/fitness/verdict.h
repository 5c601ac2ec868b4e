// Verdict: whether a member can serve its clients. Report: what it tells other members about that.
//
// Thread: values.
#pragma once

#include <optional>

#include "foundation/base/ids.h"
#include "foundation/base/unfit_reason.h"

namespace quorate::server::fitness {

struct Verdict {
  std::optional<UnfitReason> unfit;
  bool drains = false;        // it is unfit, and a fit majority may exist without it
  bool loop_blocked = false;  // it is unfit, and cannot even answer from its own data

  bool operator==(const Verdict&) const = default;
};

struct Report {
  bool troubled = false;  // it is unfit, or close to that
  bool disk_full = false;
  MemberId leader{};
};

}  // namespace quorate::server::fitness
