#include "operator/api/json.h"

#include <cstdint>
#include <limits>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "foundation/base/json_text.h"
#include "operator/api/json_codec.h"
#include "operator/api/written_fields.h"

namespace quorate::op::api {
namespace {

using Json = nlohmann::json;

template <typename T>
Json Head() {
  return {{"apiVersion", std::string(kApiVersion)}, {"kind", std::string(Kind<T>::kName)}};
}

template <typename T>
Json WriteOne(T value) {
  Writer writer;
  Fields(writer, value);
  Json json = writer.Take();
  return json.is_null() ? Json::object() : json;
}

// Whether the field exists and has exactly this text.
bool Says(const Json& object, const char* field, std::string_view text) {
  const auto found = object.find(field);
  return found != object.end() && found->is_string() &&
         found->get_ref<const std::string&>() == text;
}

}  // namespace

template <typename T>
Result<T> FromJson(const Json& object) {
  if (!object.is_object() || !Says(object, "apiVersion", kApiVersion) ||
      !Says(object, "kind", Kind<T>::kName)) {
    return Error{Code::kInvalidArgument,
                 "not a " + std::string(kApiVersion) + " " + std::string(Kind<T>::kName)};
  }
  T result;
  const Place whole;
  Reader reader(object, whole);
  reader("metadata", result.meta);
  reader("spec", result.spec);
  reader("status", result.status);
  TRY(reader.status());
  if constexpr (std::is_same_v<T, EtcdCluster>) result.written = WrittenFieldsOf(object);
  return result;
}

template <typename T>
Json ToJson(const T& object) {
  Json json = Head<T>();
  json["metadata"] = WriteOne(object.meta);
  json["spec"] = WriteOne(object.spec);
  json["status"] = WriteOne(object.status);
  return json;
}

template <typename T>
Json StatusToJson(const T& object) {
  Json json = Head<T>();
  json["metadata"] = {{"name", object.meta.name}, {"namespace", object.meta.namespace_name}};
  if (!object.meta.uid.empty()) json["metadata"]["uid"] = object.meta.uid;
  if (!object.meta.resource_version.empty()) {
    json["metadata"]["resourceVersion"] = object.meta.resource_version;
  }
  json["status"] = WriteOne(object.status);
  return json;
}

#define QUORATE_API_KIND(T)                    \
  template Result<T> FromJson<T>(const Json&); \
  template Json ToJson<T>(const T&);           \
  template Json StatusToJson<T>(const T&)

QUORATE_API_KIND(EtcdCluster);
QUORATE_API_KIND(EtcdMember);
QUORATE_API_KIND(EtcdBackupStore);
QUORATE_API_KIND(EtcdBackup);
QUORATE_API_KIND(EtcdBackupSchedule);
QUORATE_API_KIND(EtcdRestore);
QUORATE_API_KIND(EtcdTask);
QUORATE_API_KIND(EtcdFleet);
QUORATE_API_KIND(EtcdRole);
QUORATE_API_KIND(EtcdUser);

}  // namespace quorate::op::api
