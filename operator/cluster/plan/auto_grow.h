// NextGrowth: when volumes are expanded automatically, and to which size (spec.storage.autoGrow).
//
// The size is written to status.growth, and MakeDesired() uses it in place of a smaller
// spec.storage.size. So GrowVolumes expands every volume to it, new members get volumes of that
// size, and the operator never writes the spec. A volume never shrinks.
//
// The decision uses the usage of the file system that holds a member's data, and whether enough of
// it is free for writes. If the member does not report that (etcd does not), it compares the
// database size with what a volume of that size may hold.
//
// Thread: pure.
#pragma once

#include <string>

#include "operator/cluster/plan/view.h"

namespace quorate::op::plan {

// Returns status.growth after this pass.
api::GrowthStatus NextGrowth(const View& view);

// Returns the members whose volumes are nearly full and at the limit, separated by commas. Empty if
// there are none, or autoGrow is not configured.
std::string FullAtLimit(const View& view);

}  // namespace quorate::op::plan
