// FindObject: reads an object that may not exist.
//
// Thread: any.
#pragma once

#include <optional>
#include <utility>

#include "operator/kube/api_error.h"
#include "operator/kube/reader.h"

namespace quorate::op::kube {

// nullopt: there is no such object.
inline Result<std::optional<Json>> FindObject(Reader& reader, const Resource& resource,
                                              const ObjectRef& ref) {
  auto object = reader.Get(resource, ref);
  if (object.ok()) return std::optional<Json>(*std::move(object));
  if (IsNotFound(object.error())) return std::optional<Json>();
  return object.error();
}

}  // namespace quorate::op::kube
