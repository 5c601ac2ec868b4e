// Trim: removes the fields of an object that the operator does not read, before it is cached.
//
// Code that begins to read another field of a Node or of a pod must add it in trim.cc. A trimmed
// object must never be written back whole.
//
// Thread: pure.
#pragma once

#include <cstdint>

#include "operator/kube/object.h"
#include "operator/kube/resource.h"

namespace quorate::op::runtime {

// For Nodes and pods. A page is parsed before it is trimmed, and takes some 50 KB for each.
inline constexpr std::int64_t kLargeObjectsPerPage = 100;

void Trim(const kube::Resource& resource, kube::Json& object);

}  // namespace quorate::op::runtime
