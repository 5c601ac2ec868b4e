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
  // It is unfit or has just recovered, and a fit majority may exist without it. It is not ready.
  bool drains = false;
  bool loop_blocked = false;  // it is unfit, and cannot even answer from its own data

  // These are set only while it drains and still has the fault.
  bool refuses = false;         // it is not merely slow, so clients that retry are turned away
  bool has_fit_peer = false;    // one has responded; otherwise all members may be cut off
  bool reaches_leader = false;  // it follows a leader, so it can forward lease renewals

  bool operator==(const Verdict&) const = default;
};

struct Report {
  bool troubled = false;  // it is unfit, or close to that
  bool disk_full = false;
  MemberId leader{};
};

}  // namespace quorate::server::fitness
