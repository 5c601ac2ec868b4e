#include "operator/api/pod_overrides.h"

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <utility>

#include "foundation/base/json_field.h"
#include "foundation/base/json_text.h"
#include "operator/api/names.h"
#include "operator/api/pod_shape.h"

namespace quorate::op::api {
namespace {

using Json = nlohmann::json;

constexpr std::string_view kDataDirectory = "/var/lib/quorate";
constexpr std::string_view kCertificateDirectory = "/etc/quorate";

// The lists that are merged item by item, and the merge key that identifies their items.
const std::string* MergeKeyOf(const std::string& list) {
  static const std::map<std::string, std::string> kKeys = {
      {"containers", "name"},
      {"initContainers", "name"},
      {"volumes", "name"},
      {"imagePullSecrets", "name"},
      {"resourceClaims", "name"},
      {"schedulingGates", "name"},
      {"hostAliases", "ip"},
      {"topologySpreadConstraints", "topologyKey"},
      {"env", "name"},
      {"ports", "containerPort"},
      {"volumeMounts", "mountPath"},
      {"volumeDevices", "devicePath"}};
  const auto found = kKeys.find(list);
  return found == kKeys.end() ? nullptr : &found->second;
}

void MergeItems(Json& base, const Json& more, const std::string& list, const std::string& key) {
  for (const Json& item : more) {
    const auto same = std::ranges::find_if(base, [&](const Json& one) {
      return item.is_object() && one.is_object() && item.contains(key) && one.contains(key) &&
             one[key] == item[key];
    });
    if (same == base.end()) {
      base.push_back(item);
    } else if (list == "volumes") {
      *same = item;  // merging could give a volume two sources, which is invalid
    } else {
      MergePodSpec(*same, item);
    }
  }
}

// OverrideFilter: removes fields from a partial pod spec, and records why.
class OverrideFilter {
 public:
  OverrideFilter(const RawObject& spec, std::string path) : path_(std::move(path)) {
    json_ = spec.json.empty() ? Json::object() : ParseJson(spec.json);
    malformed_ = CheckPodShape(json_, path_);
  }

  Json& json() { return json_; }

  void Drop(Json& object, const std::string& parent, const char* field, std::string_view advice) {
    if (object.is_object() && object.erase(field) > 0) Reject(parent + "." + field, advice);
  }

  // `advise` returns the reason for removing an item, or nullptr to keep it.
  template <typename F>
  void DropItems(Json& object, const std::string& parent, const char* list, const char* key,
                 const F& advise) {
    if (!object.is_object() || !object.contains(list) || !object[list].is_array()) return;
    Json rest = Json::array();
    for (Json& item : object[list]) {
      const char* advice = item.is_object() ? advise(item) : nullptr;
      if (advice == nullptr) {
        rest.push_back(std::move(item));
      } else {
        const std::string name = item.contains(key) ? DumpJson(item[key]) : "?";
        std::string where = parent;
        where.append(".").append(list).append("[").append(name).append("]");
        Reject(where, advice);
      }
    }
    object[list] = std::move(rest);
    if (object[list].empty()) object.erase(list);
  }

  PodOverrides Take() {
    // A wrong type in a field that was removed does no harm.
    if (!malformed_.empty() && !CheckPodShape(json_, path_).empty()) {
      return {.usable = {}, .refused = std::move(malformed_)};
    }
    PodOverrides overrides;
    if (!json_.empty()) overrides.usable.json = DumpJson(json_);
    overrides.refused = std::move(refused_);
    return overrides;
  }

 private:
  // The violation is not fatal: the rest of the spec is still used.
  void Reject(const std::string& parent, std::string_view advice) {
    refused_.push_back({path_ + parent, std::string(advice), /*left_to_kubernetes=*/true});
  }

  Json json_;
  const std::string path_;
  std::vector<Violation> refused_;
  std::vector<Violation> malformed_;  // with the list indexes that the user wrote
};

Json* OwnContainer(Json& spec, std::string_view name) {
  if (!spec.contains("containers") || !spec["containers"].is_array()) return nullptr;
  for (Json& container : spec["containers"]) {
    if (container.is_object() && StringField(container, "name") == name) return &container;
  }
  return nullptr;
}

// Whether the two directories are the same, or one contains the other.
bool Overlap(std::string_view a, std::string_view b) {
  while (a.size() > 1 && a.ends_with('/')) a.remove_suffix(1);
  const auto within = [](std::string_view inner, std::string_view outer) {
    return inner == outer || outer == "/" ||
           (inner.starts_with(outer) && inner[outer.size()] == '/');
  };
  return within(a, b) || within(b, a);
}

const char* AdviceForMount(const Json& mount) {
  const std::string path = StringField(mount, "mountPath");
  if (!Overlap(path, kDataDirectory) && !Overlap(path, kCertificateDirectory)) return nullptr;
  return "overlaps the member's data or certificates; mount the volume elsewhere";
}

const char* AdviceForVariable(const Json& variable) {
  const std::string name = StringField(variable, "name");
  const bool is_flag = name.starts_with("ETCD_") || name.starts_with("QUORATE_");
  return is_flag ? "would set a server flag; set it in spec.config" : nullptr;
}

const char* AdviceForPort(const Json& port) {
  const Json number = port.value("containerPort", Json());
  const bool own = number == kClientPort || number == kPeerPort || number == kMetricsPort;
  return own ? "is already used by the member; choose another port" : nullptr;
}

void FilterServerContainer(OverrideFilter& filter, Json& server) {
  const std::string at = ".containers[server]";
  constexpr std::string_view kFlags = "is set by the operator; set flags in spec.config.extraArgs";
  filter.Drop(server, at, "command", kFlags);
  filter.Drop(server, at, "args", kFlags);
  filter.Drop(server, at, "image", "follows the version; set spec.image");
  filter.Drop(server, at, "imagePullPolicy", "has its own field; set spec.image.pullPolicy");
  filter.Drop(server, at, "resources", "has its own field; set spec.resources");
  filter.Drop(server, at, "envFrom", "could set server flags; list each variable in env");
  constexpr std::string_view kTerminationMessage =
      "is needed by the operator to read why the server exited; remove it";
  filter.Drop(server, at, "terminationMessagePath", kTerminationMessage);
  filter.Drop(server, at, "terminationMessagePolicy", kTerminationMessage);
  filter.DropItems(server, at, "env", "name", AdviceForVariable);
  filter.DropItems(server, at, "ports", "containerPort", AdviceForPort);
  filter.DropItems(server, at, "volumeMounts", "mountPath", AdviceForMount);
  for (const char* probe : {"startupProbe", "livenessProbe", "readinessProbe"}) {
    if (!server.contains(probe)) continue;
    for (const char* handler : {"httpGet", "exec", "tcpSocket", "grpc"}) {
      filter.Drop(server[probe], at + "." + probe, handler,
                  "is set by the operator; change only the probe's periods and thresholds");
    }
  }
}

}  // namespace

PodOverrides MemberPodOverrides(const RawObject& spec) {
  if (spec.json.empty()) return {};
  OverrideFilter filter(spec, "spec.pod.spec");
  Json& pod = filter.json();
  constexpr std::string_view kName = "determines the member's DNS name; remove it";
  filter.Drop(pod, "", "hostname", kName);
  filter.Drop(pod, "", "subdomain", kName);
  filter.Drop(pod, "", "restartPolicy", "must be Always for a member; remove it");
  filter.Drop(pod, "", "activeDeadlineSeconds", "would terminate the member; remove it");
  filter.Drop(pod, "", "nodeName",
              "would put all members on one node; use nodeSelector or affinity");
  filter.Drop(pod, "", "terminationGracePeriodSeconds",
              "has its own field; set spec.pod.terminationGracePeriodSeconds");
  filter.DropItems(pod, "", "volumes", "name", [](const Json& volume) -> const char* {
    const std::string name = StringField(volume, "name");
    return name == "data" || name == "tls"
               ? "is reserved for a volume of the member; choose another name"
               : nullptr;
  });
  filter.DropItems(pod, "", "initContainers", "name", [](const Json& container) -> const char* {
    return StringField(container, "name") == "restore"
               ? "is reserved for the operator; choose another name"
               : nullptr;
  });
  if (Json* server = OwnContainer(pod, "server")) FilterServerContainer(filter, *server);
  return filter.Take();
}

Json UsableMemberPodSpec(const RawObject& spec) {
  const RawObject usable = MemberPodOverrides(spec).usable;
  return usable.json.empty() ? Json::object() : ParseJson(usable.json);
}

PodOverrides StorePodOverrides(const RawObject& spec) {
  if (spec.json.empty()) return {};
  OverrideFilter filter(spec, "spec.pod.spec");
  Json& pod = filter.json();
  constexpr std::string_view kCompletion =
      "is needed by the operator to detect the end of a run; remove it";
  filter.Drop(pod, "", "restartPolicy", kCompletion);
  filter.Drop(pod, "", "activeDeadlineSeconds", kCompletion);
  filter.DropItems(pod, "", "containers", "name", [](const Json& container) -> const char* {
    return StringField(container, "name") == "quoratectl"
               ? nullptr
               : "would prevent the pod from completing; move it to initContainers with "
                 "restartPolicy Always";
  });
  if (Json* own = OwnContainer(pod, "quoratectl")) {
    const std::string at = ".containers[quoratectl]";
    for (const char* field : {"command", "args"}) {
      filter.Drop(*own, at, field, "is set by the operator; remove it");
    }
    filter.Drop(*own, at, "resources", "has its own field; set spec.resources");
  }
  return filter.Take();
}

void MergePodSpec(Json& base, const Json& more) {
  if (!base.is_object() || !more.is_object()) {
    base = more;
    return;
  }
  for (const auto& [field, value] : more.items()) {
    if (value.is_null()) {
      base.erase(field);
      continue;
    }
    const auto found = base.find(field);
    if (found == base.end()) {
      base[field] = value;
      continue;
    }
    const std::string* key = value.is_array() && found->is_array() ? MergeKeyOf(field) : nullptr;
    if (key != nullptr) {
      MergeItems(*found, value, field, *key);
    } else {
      MergePodSpec(*found, value);
    }
  }
}

}  // namespace quorate::op::api
