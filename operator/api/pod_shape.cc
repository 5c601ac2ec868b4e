#include "operator/api/pod_shape.h"

#include <cstddef>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <span>

#include "operator/api/check.h"

namespace quorate::op::api {
namespace {

using Json = nlohmann::json;

constexpr std::size_t kShapeViolationsMax = 10;  // they must fit into a condition's message

enum class Presence : std::uint8_t {
  kOptional,  // null removes the field
  kNotNull,
  kRequired,
};

struct FieldShape {
  const char* name;
  Json::value_t type;
  std::span<const FieldShape> fields = {};  // of the map, or of each map in the list
  Presence presence = Presence::kOptional;
};

constexpr auto kJsonList = Json::value_t::array;
constexpr auto kJsonMap = Json::value_t::object;
constexpr auto kJsonString = Json::value_t::string;

constexpr FieldShape kNameField = {"name", kJsonString, {}, Presence::kRequired};
constexpr FieldShape kNamedShape[] = {kNameField};
constexpr FieldShape kValueFromShape[] = {{"secretKeyRef", kJsonMap}};
constexpr FieldShape kVariableShape[] = {
    kNameField, {"value", kJsonString}, {"valueFrom", kJsonMap, kValueFromShape}};
constexpr FieldShape kMountShape[] = {{"name", kJsonString}, {"mountPath", kJsonString}};
constexpr FieldShape kContainerShape[] = {
    kNameField,
    {"image", kJsonString},
    {"command", kJsonList},
    {"args", kJsonList},
    {"env", kJsonList, kVariableShape},
    {"envFrom", kJsonList},
    {"ports", kJsonList},
    {"volumeMounts", kJsonList, kMountShape},
    {"volumeDevices", kJsonList},
    {"resources", kJsonMap},
    {"securityContext", kJsonMap},
    {"startupProbe", kJsonMap},
    {"livenessProbe", kJsonMap},
    {"readinessProbe", kJsonMap},
};
constexpr FieldShape kPodShape[] = {
    {"containers", kJsonList, kContainerShape, Presence::kNotNull},
    {"initContainers", kJsonList, kContainerShape},
    {"volumes", kJsonList, kNamedShape},
    {"imagePullSecrets", kJsonList},
    {"resourceClaims", kJsonList},
    {"schedulingGates", kJsonList},
    {"hostAliases", kJsonList},
    {"tolerations", kJsonList},
    {"topologySpreadConstraints", kJsonList},
    {"affinity", kJsonMap},
    {"dnsConfig", kJsonMap},
    {"nodeSelector", kJsonMap},
    {"securityContext", kJsonMap},
};

std::string DescribeType(const Json& value) {
  if (value.is_array()) return "a list";
  if (value.is_object()) return "a map";
  return value.is_null() ? "null" : std::string("a ") + value.type_name();
}

bool CheckType(Check& check, const Json& value, Json::value_t type, const std::string& path) {
  if (value.type() == type) return true;
  std::string message = "must be " + DescribeType(Json(type)) + ", not " + DescribeType(value);
  if (type == kJsonList && !value.is_null()) message += "; begin each item with a dash";
  if (type == kJsonString && (value.is_number() || value.is_boolean())) message += "; quote it";
  check.That(false, path, message);
  return false;
}

void CheckMapShape(Check& check, const Json& map, std::span<const FieldShape> fields,
                   const std::string& path) {
  if (!CheckType(check, map, kJsonMap, path)) return;
  for (const FieldShape& field : fields) {
    const std::string inner = path + "." + field.name;
    const auto value = map.find(field.name);
    if (value == map.end()) {
      check.That(field.presence != Presence::kRequired, inner, "is required");
      continue;
    }
    if (value->is_null() && field.presence == Presence::kOptional) continue;
    if (!CheckType(check, *value, field.type, inner) || field.fields.empty()) continue;
    if (value->is_object()) {
      CheckMapShape(check, *value, field.fields, inner);
      continue;
    }
    for (std::size_t i = 0; i < value->size(); ++i) {
      CheckMapShape(check, (*value)[i], field.fields, Check::Item(inner, i));
    }
  }
}

}  // namespace

std::vector<Violation> CheckPodShape(const Json& spec, const std::string& path) {
  Check check;
  CheckMapShape(check, spec, kPodShape, path);
  std::vector<Violation> violations = check.Take();
  if (violations.size() > kShapeViolationsMax) violations.resize(kShapeViolationsMax);
  return violations;
}

}  // namespace quorate::op::api
