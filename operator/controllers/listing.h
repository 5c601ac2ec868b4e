// ListObjects: every object of a kind in a namespace, typed.
//
// An object that cannot be parsed (of a newer version, or invalid) is left out and logged, so that
// it does not hide the others.
//
// Thread: any.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "foundation/base/log.h"
#include "operator/api/json.h"
#include "operator/kube/reader.h"

namespace quorate::op::controllers {

inline constexpr std::string_view kClusterRefField = "/spec/clusterRef/name";

// If `wanted` is set, it chooses among the objects before they are parsed, which is what costs time
// where there are thousands.
template <typename T>
std::vector<T> ParseObjects(const std::vector<kube::ObjectPtr>& objects,
                            const std::function<bool(const kube::Json&)>& wanted = {}) {
  std::vector<T> out;
  if (!wanted) out.reserve(objects.size());
  for (const kube::ObjectPtr& object : objects) {
    if (wanted && !wanted(*object)) continue;
    auto parsed = api::FromJson<T>(*object);
    if (parsed.ok()) {
      out.push_back(std::move(parsed).value());
    } else {
      log::Warn(
          "skipped an object that cannot be parsed",
          {{"object", kube::ToString(kube::RefOf(*object))}, {"error", parsed.error().message}});
    }
  }
  return out;
}

template <typename T>
Result<std::vector<T>> ListObjects(kube::Reader& reader, const kube::Resource& resource,
                                   std::string_view ns,
                                   const std::function<bool(const kube::Json&)>& wanted = {}) {
  return ParseObjects<T>(TRY(reader.List(resource, ns, "")), wanted);
}

// The objects whose spec.clusterRef names the cluster. A cache finds them without a scan.
template <typename T>
Result<std::vector<T>> ListOfCluster(kube::Reader& reader, const kube::Resource& resource,
                                     std::string_view ns, std::string_view cluster,
                                     const std::function<bool(const kube::Json&)>& wanted = {}) {
  return ParseObjects<T>(TRY(reader.ListByField(resource, ns, kClusterRefField, cluster)), wanted);
}

}  // namespace quorate::op::controllers
