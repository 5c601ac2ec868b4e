#include "tests/contracts/kube_contract.h"

namespace quorate::test {

using op::kube::Json;
namespace resources = op::kube::resources;

op::kube::Json WidgetDefinition() {
  const Json open{{"type", "object"}, {"x-kubernetes-preserve-unknown-fields", true}};
  Json conditions{{"type", "array"},
                  {"items", open},
                  {"x-kubernetes-list-type", "map"},
                  {"x-kubernetes-list-map-keys", {"type"}}};
  conditions["items"]["properties"]["type"]["type"] = "string";
  conditions["items"]["required"] = {"type"};
  Json status = open;
  status["properties"]["conditions"] = conditions;
  Json object = op::kube::MakeObject(resources::kCustomResourceDefinitions,
                                     {"", "widgets.contract.quorate.dev"});
  object["spec"] = {
      {"group", std::string(kWidgets.group)},
      {"scope", "Namespaced"},
      {"names", {{"plural", "widgets"}, {"singular", "widget"}, {"kind", "Widget"}}},
      {"versions",
       Json::array(
           {{{"name", "v1"},
             {"served", true},
             {"storage", true},
             {"subresources", {{"status", Json::object()}}},
             {"schema",
              {{"openAPIV3Schema",
                {{"type", "object"}, {"properties", {{"spec", open}, {"status", status}}}}}}}}})}};
  return object;
}

}  // namespace quorate::test
