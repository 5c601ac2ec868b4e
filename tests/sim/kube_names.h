// RefusedName: whether the CRDs' rules on metadata.name refuse a new object.
//
// They are the rules of crds/, as api::Validate() has them; the schema test compares the two.
//
// Thread: pure.
#pragma once

#include <string>

#include "operator/kube/resource.h"

namespace quorate::sim {

// Returns the message of the violated rule, or "" if the name is valid.
std::string RefusedName(const op::kube::Resource& resource, const std::string& name);

}  // namespace quorate::sim
