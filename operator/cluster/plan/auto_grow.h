// NextGrowth: when volumes grow by themselves, and to which size (spec.storage.autoGrow).
//
// The size is written into status.growth, and MakeDesired() takes it for spec.storage.size where
// that is smaller. So GrowVolumes brings every volume there, fresh members get volumes that are as
// large, and the spec is never written. A volume never shrinks.
//
// What counts is how full the file system with a member's data is, and whether enough of it is free
// for writes. Where no member tells that, as etcd does not, it is the size of the store against
// what a volume of that size may hold.
//
// Thread: pure.
#pragma once

#include <string>

#include "operator/cluster/plan/view.h"

namespace quorate::op::plan {

// The record after a pass.
api::GrowthStatus NextGrowth(const View& view);

// The members whose volumes are nearly full although they have reached the limit, separated by
// commas; "": none, or the spec lets no volume grow by itself.
std::string FullAtLimit(const View& view);

}  // namespace quorate::op::plan
