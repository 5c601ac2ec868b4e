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

// Returns the parts of `taken` that are from the upper and from the lower layer.
std::pair<Json, Json> Split(const Json& taken, const Json& upper, const Json& lower,
                            const std::string& path) {
  if (path == kPodSpecPath) return {upper, lower};
  if (lower.is_null() || taken == upper) return {taken, Json()};
  if (upper.is_null() || taken == lower) return {Json(), taken};
  if (!taken.is_object()) return {taken, Json()};
  std::pair<Json, Json> parts;
  for (const auto& [field, value] : taken.items()) {
    auto [first, second] =
        Split(value, FieldOf(upper, field), FieldOf(lower, field),
              path.empty() ? field : std::string(path).append(".").append(field));
    if (!first.is_null()) parts.first[field] = std::move(first);
    if (!second.is_null()) parts.second[field] = std::move(second);
  }
  return parts;
}

}  // namespace

api::RawObject MergeLayers(const FleetLayers& layers) {
  if (layers.upper.json.empty()) return layers.lower;
  if (layers.lower.json.empty()) return layers.upper;
  static const Json kCrdDefaults = api::ToJson(api::EtcdCluster())["spec"];
  const Json upper = ObjectOf(layers.upper);
  Json merged = ObjectOf(layers.lower);
  const Json minimum = FieldOf(merged, "version");
  // TLS settings for one mode do not apply with another mode.
  const Json mode = FieldOf(FieldOf(upper, "tls"), "mode");
  if (!mode.is_null() && FieldOf(merged, "tls").is_object() &&
      mode != FieldOf(merged["tls"], "mode")) {
    merged["tls"].erase("secrets");
    merged["tls"].erase("issuerRef");
  }
  Overlay(merged, upper, kCrdDefaults, "");
  const auto release = [](const Json& version) {
    return api::ReleaseOf(version.get<std::string>());
  };
  if (minimum.is_string() && merged["version"].is_string() &&
      release(merged["version"]) < release(minimum))
    merged["version"] = minimum;
  return {DumpJson(merged)};
}

FleetLayers SplitLayers(const api::RawObject& taken, const FleetLayers& layers) {
  if (layers.upper.json.empty()) return {{}, taken};
  if (layers.lower.json.empty()) return {taken, {}};
  if (taken.json.empty()) return {};
  const auto [upper, lower] =
      Split(ObjectOf(taken), ObjectOf(layers.upper), ObjectOf(layers.lower), "");
  const auto raw = [](const Json& part) {
    return api::RawObject{part.empty() ? "" : DumpJson(part)};
  };
  return {raw(upper), raw(lower)};
}

}  // namespace quorate::op::model
