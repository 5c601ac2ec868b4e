// ReadObject: reads and parses the object that a controller reconciles.
//
// Thread: any.
#pragma once

#include <optional>
#include <utility>

#include "operator/api/json.h"
#include "operator/kube/find_object.h"
#include "operator/runtime/events.h"

namespace quorate::op::controllers {

// Returns nullopt if the object is gone or cannot be parsed. The schema should have rejected such
// an object, and not even its status can be written, so an event reports the error.
template <typename T>
Result<std::optional<T>> ReadObject(kube::Reader& reader, runtime::EventRecorder& events,
                                    const kube::Resource& resource, const kube::ObjectRef& ref) {
  const auto object = TRY(kube::FindObject(reader, resource, ref));
  if (!object) return std::optional<T>();
  auto parsed = api::FromJson<T>(*object);
  if (parsed.ok()) return std::optional<T>(*std::move(parsed));
  events.Record(*object, runtime::EventType::kWarning, "InvalidSpec", "Validate",
                parsed.error().message);
  return std::optional<T>();
}

}  // namespace quorate::op::controllers
