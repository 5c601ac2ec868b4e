// ReadObject: the object that a controller is called for, typed.
//
// Thread: any.
#pragma once

#include <optional>
#include <utility>

#include "operator/api/json.h"
#include "operator/kube/find_object.h"
#include "operator/runtime/events.h"

namespace quorate::op::controllers {

// nullopt: it is gone, or its fields cannot be read. The schema should have refused such an object,
// and not even a status can be written, so an event says what is wrong.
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
