#include "operator/api/written_fields.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "foundation/base/json_text.h"
#include "operator/api/cluster_identity.h"

namespace quorate::op::api {
namespace {

using Json = nlohmann::json;

constexpr const char* kLastApplied = "kubectl.kubernetes.io/last-applied-configuration";
// Longer than the path of any field or label. It limits the recursion into free-form values.
constexpr std::size_t kPathBytesMax = 512;

// Returns the value of a key in a JSON object, or null if there is none.
const Json& MemberAt(const Json& object, const char* key) {
  static const Json kAbsent;
  const auto found = object.find(key);
  return found == object.end() ? kAbsent : *found;
}

// Adds the paths of all values in a manifest that are not objects.
void AddValuePaths(const Json& object, const std::string& prefix, std::vector<std::string>& paths) {
  if (!object.is_object() || prefix.size() > kPathBytesMax) return;
  for (const auto& [field, value] : object.items()) {
    if (value.is_object()) {
      AddValuePaths(value, prefix + field + ".", paths);
    } else if (!value.is_null()) {
      paths.push_back(prefix + field);
    }
  }
}

// Adds the paths of the leaves of a FieldsV1 tree, whose keys are "f:" and the field's name.
void AddManagedPaths(const Json& fields, const std::string& prefix,
                     std::vector<std::string>& paths) {
  if (!fields.is_object() || prefix.size() > kPathBytesMax) return;
  for (const auto& [key, inner] : fields.items()) {
    if (!key.starts_with("f:")) continue;
    const std::string path = prefix + key.substr(2);
    const std::size_t before = paths.size();
    AddManagedPaths(inner, path + ".", paths);
    if (paths.size() == before) paths.push_back(path);
  }
}

}  // namespace

WrittenFields WrittenFieldsOf(const Json& cluster) {
  WrittenFields written;
  const Json& meta = MemberAt(cluster, "metadata");
  bool applied = false;
  bool created = false;
  for (const Json& entry : MemberAt(meta, "managedFields")) {
    const Json& spec = MemberAt(MemberAt(entry, "fieldsV1"), "f:spec");
    const bool applies = MemberAt(entry, "operation") == "Apply";
    // An update owns the spec itself only if it created the object.
    const bool creates = !applies && spec.contains(".");
    if (!creates) AddManagedPaths(spec, "", written.paths);
    applied = applied || (applies && spec.is_object());
    created = created || creates;
  }
  const Json& last = MemberAt(MemberAt(meta, "annotations"), kLastApplied);
  const Json manifest = last.is_string() ? ParseJson(last.get_ref<const std::string&>()) : Json();
  AddValuePaths(MemberAt(manifest, "spec"), "", written.paths);
  written.complete = MemberAt(manifest, "spec").is_object() || (applied && !created);
  std::ranges::sort(written.paths);
  written.paths.erase(std::ranges::unique(written.paths).begin(), written.paths.end());
  return written;
}

std::vector<std::string> OverriddenFields(const EtcdCluster& cluster) {
  std::vector<std::string> paths;
  const auto record = cluster.meta.annotations.find(std::string(kAnnotationFleetOverrides));
  if (record != cluster.meta.annotations.end()) {
    const std::string& text = record->second;
    for (std::size_t begin = 0; begin < text.size();) {
      const std::size_t end = std::min(text.find(',', begin), text.size());
      paths.push_back(text.substr(begin, end - begin));
      begin = end + 1;
    }
  } else if (!cluster.status.fleet.defaults.json.empty() &&
             IdentityStateOf(cluster) == IdentityState::kUnrecorded) {
    AddValuePaths(ParseJson(cluster.status.fleet.defaults.json), "", paths);
  }
  std::erase_if(paths, [&](const std::string& path) {
    const bool merged = path == "version" || path.starts_with("pod.spec.");
    return merged || path.starts_with("storage.reclaim.") ||
           !std::ranges::binary_search(cluster.written.paths, path);
  });
  return paths;
}

}  // namespace quorate::op::api
