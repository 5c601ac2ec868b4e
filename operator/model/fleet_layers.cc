#include "operator/model/fleet_layers.h"

#include <nlohmann/json.hpp>
#include <string>
#include <utility>

#include "foundation/base/json_text.h"
#include "operator/api/json.h"
#include "operator/api/pod_overrides.h"
#include "operator/api/release.h"
#include "operator/model/fleet_defaults.h"

namespace quorate::op::model {
namespace {

using Json = nlohmann::json;

constexpr const char* kPodSpecPath = "pod.spec";

Json ObjectOf(const api::RawObject& raw) {
  Json parsed = ParseJson(raw.json);
  return parsed.is_object() ? parsed : Json::object();
}

Json FieldOf(const Json& object, const std::string& field) {
  return object.is_object() ? object.value(field, Json()) : Json();
}

void Overlay(Json& lower, const Json& upper, const Json& crd_default, const std::string& prefix) {
  for (const auto& [field, value] : upper.items()) {
    Json& below = lower[field];
    const bool are_objects = below.is_object() && value.is_object();
    const Json normal = FieldOf(crd_default, field);
    if (are_objects && prefix + field == kPodSpecPath) {
      api::MergePodSpec(below, value);
    } else if (are_objects && (normal.is_object() || IsMergedByKey(field))) {
      Overlay(below, value, normal, prefix + field + ".");
    } else {
      below = value;
    }
  }
}

// Returns the parts of `taken` that are from the local and from the cross-namespace fleet.
std::pair<Json, Json> Split(const Json& taken, const Json& local, const Json& cross,
                            const std::string& path) {
  if (path == kPodSpecPath) return {local, cross};
  if (cross.is_null() || taken == local) return {taken, Json()};
  if (local.is_null() || taken == cross) return {Json(), taken};
  if (!taken.is_object()) return {taken, Json()};
  std::pair<Json, Json> parts;
  for (const auto& [field, value] : taken.items()) {
    auto [first, second] =
        Split(value, FieldOf(local, field), FieldOf(cross, field),
              path.empty() ? field : std::string(path).append(".").append(field));
    if (!first.is_null()) parts.first[field] = std::move(first);
    if (!second.is_null()) parts.second[field] = std::move(second);
  }
  return parts;
}

}  // namespace

api::RawObject MergeLayers(const FleetLayers& layers) {
  if (layers.local.json.empty()) return layers.cross_namespace;
  if (layers.cross_namespace.json.empty()) return layers.local;
  static const Json kCrdDefaults = api::ToJson(api::EtcdCluster())["spec"];
  const Json local = ObjectOf(layers.local);
  Json merged = ObjectOf(layers.cross_namespace);
  const Json minimum = FieldOf(merged, "version");
  // TLS settings for one mode do not apply with another mode.
  const Json mode = FieldOf(FieldOf(local, "tls"), "mode");
  if (!mode.is_null() && FieldOf(merged, "tls").is_object() &&
      mode != FieldOf(merged["tls"], "mode")) {
    merged["tls"].erase("secrets");
    merged["tls"].erase("issuerRef");
  }
  Overlay(merged, local, kCrdDefaults, "");
  const auto release = [](const Json& version) {
    return api::ReleaseOf(version.get<std::string>());
  };
  if (minimum.is_string() && merged["version"].is_string() &&
      release(merged["version"]) < release(minimum))
    merged["version"] = minimum;
  return {DumpJson(merged)};
}

FleetLayers SplitLayers(const api::RawObject& taken, const FleetLayers& layers) {
  if (layers.local.json.empty()) return {{}, taken};
  if (taken.json.empty()) return {};
  const auto [local, cross] =
      Split(ObjectOf(taken), ObjectOf(layers.local), ObjectOf(layers.cross_namespace), "");
  const auto raw = [](const Json& part) {
    return api::RawObject{part.empty() ? "" : DumpJson(part)};
  };
  return {raw(local), raw(cross)};
}

}  // namespace quorate::op::model
