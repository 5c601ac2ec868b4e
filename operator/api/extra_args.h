// ExtraArgs: the flags of config.extraArgs that members get, and why others are left out.
//
// ServerFlags() lists every flag of quorate-server; a test compares it with the server's own table.
// A flag that is refused here is not given to any member, because a server ends at once on a flag
// that it does not know. So a mistake there holds up no repair.
//
// Thread: pure functions.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "operator/api/etcd_cluster.h"
#include "operator/api/validate.h"

namespace quorate::op::api {

enum class FlagType { kText, kBool, kNumber, kDuration };

struct ServerFlag {
  std::string_view name;  // without dashes
  FlagType type = FlagType::kText;
  std::string_view set_by;  // the field of the spec that sets it, or "the operator"; "": extraArgs
};

std::span<const ServerFlag> ServerFlags();

struct ExtraArgs {
  Labels usable;
  std::vector<Violation> refused;
};

ExtraArgs ExtraArgsOf(const ClusterSpec& spec);

}  // namespace quorate::op::api
