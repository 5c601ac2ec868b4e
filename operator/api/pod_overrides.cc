#include "operator/api/pod_overrides.h"

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <utility>

#include "foundation/base/json_text.h"
#include "operator/api/names.h"

namespace quorate::op::api {
namespace {

using Json = nlohmann::json;

constexpr std::string_view kData = "/var/lib/quorate";
constexpr std::string_view kCertificates = "/etc/quorate";

// The lists that are merged item by item, and the field that tells their items apart.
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

std::string TextOf(const Json& object, const char* field) {
  const auto found = object.find(field);
  return found != object.end() && found->is_string() ? found->get<std::string>() : "";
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
      *same = item;  // a volume has one source, and two would be refused
    } else {
      MergePodSpec(*same, item);
    }
  }
}

// Sieve: takes fields out of a piece, and notes why.
class Sieve {
 public:
  Sieve(const RawObject& spec, std::string path) : path_(std::move(path)) {
    json_ = spec.json.empty() ? Json::object() : ParseJson(spec.json);
  }

  Json& json() { return json_; }

  void Drop(Json& object, const std::string& place, const char* field, std::string_view advice) {
    if (object.is_object() && object.erase(field) > 0) Note(place + "." + field, advice);
  }

  // `advise` returns why an item cannot stay, or nullptr.
  template <typename F>
  void DropItems(Json& object, const std::string& place, const char* list, const char* key,
                 const F& advise) {
    if (!object.is_object() || !object.contains(list) || !object[list].is_array()) return;
    Json rest = Json::array();
    for (Json& item : object[list]) {
      const char* advice = item.is_object() ? advise(item) : nullptr;
      if (advice == nullptr) {
        rest.push_back(std::move(item));
      } else {
        const std::string name = item.contains(key) ? DumpJson(item[key]) : "?";
        std::string where = place;
        where.append(".").append(list).append("[").append(name).append("]");
        Note(where, advice);
      }
    }
    object[list] = std::move(rest);
    if (object[list].empty()) object.erase(list);
  }

  PodOverrides Take() {
    PodOverrides piece;
    if (!json_.empty()) piece.usable.json = DumpJson(json_);
    piece.refused = std::move(refused_);
    return piece;
  }

 private:
  // Everything else of the spec is used all the same.
  void Note(const std::string& place, std::string_view advice) {
    refused_.push_back({path_ + place, std::string(advice), /*left_to_kubernetes=*/true});
  }

  Json json_;
  const std::string path_;
  std::vector<Violation> refused_;
};

Json* OwnContainer(Json& spec, std::string_view name) {
  if (!spec.contains("containers") || !spec["containers"].is_array()) return nullptr;
  for (Json& container : spec["containers"]) {
    if (container.is_object() && TextOf(container, "name") == name) return &container;
  }
  return nullptr;
}

// Whether one of the two folders is, or is in, the other.
bool Overlap(std::string_view a, std::string_view b) {
  while (a.size() > 1 && a.ends_with('/')) a.remove_suffix(1);
  const auto within = [](std::string_view inner, std::string_view outer) {
    return inner == outer || outer == "/" ||
           (inner.starts_with(outer) && inner[outer.size()] == '/');
  };
  return within(a, b) || within(b, a);
}

const char* AdviceForMount(const Json& mount) {
  const std::string path = TextOf(mount, "mountPath");
  if (!Overlap(path, kData) && !Overlap(path, kCertificates)) return nullptr;
  return "would hide the member's own files; mount the volume elsewhere";
}

const char* AdviceForVariable(const Json& variable) {
  const std::string name = TextOf(variable, "name");
  const bool is_flag = name.starts_with("ETCD_") || name.starts_with("QUORATE_");
  return is_flag ? "would be a flag of the server; set it in spec.config" : nullptr;
}

const char* AdviceForPort(const Json& port) {
  const Json number = port.value("containerPort", Json());
  const bool own = number == kClientPort || number == kPeerPort || number == kMetricsPort;
  return own ? "is the member's own port; choose another one" : nullptr;
}

void SieveServer(Sieve& sieve, Json& server) {
  const std::string at = ".containers[server]";
  constexpr std::string_view kFlags = "is what runs the member; set flags in spec.config.extraArgs";
  sieve.Drop(server, at, "command", kFlags);
  sieve.Drop(server, at, "args", kFlags);
  sieve.Drop(server, at, "image", "follows the version; set spec.image");
  sieve.Drop(server, at, "imagePullPolicy", "belongs to the image; set spec.image.pullPolicy");
  sieve.Drop(server, at, "resources", "have a place of their own; set spec.resources");
  sieve.Drop(server, at, "envFrom", "might set flags of the server; name each variable in env");
  constexpr std::string_view kLastWords =
      "is where the operator reads why a server ended; remove it";
  sieve.Drop(server, at, "terminationMessagePath", kLastWords);
  sieve.Drop(server, at, "terminationMessagePolicy", kLastWords);
  sieve.DropItems(server, at, "env", "name", AdviceForVariable);
  sieve.DropItems(server, at, "ports", "containerPort", AdviceForPort);
  sieve.DropItems(server, at, "volumeMounts", "mountPath", AdviceForMount);
  for (const char* probe : {"startupProbe", "livenessProbe", "readinessProbe"}) {
    if (!server.contains(probe)) continue;
    for (const char* question : {"httpGet", "exec", "tcpSocket", "grpc"}) {
      sieve.Drop(server[probe], at + "." + probe, question,
                 "is how Kubernetes asks this server; change only periods and thresholds");
    }
  }
}

}  // namespace

PodOverrides MemberPodOverrides(const RawObject& spec) {
  if (spec.json.empty()) return {};
  Sieve sieve(spec, "spec.pod.spec");
  Json& pod = sieve.json();
  constexpr std::string_view kName = "is the member's name for the others; remove it";
  sieve.Drop(pod, "", "hostname", kName);
  sieve.Drop(pod, "", "subdomain", kName);
  sieve.Drop(pod, "", "restartPolicy", "of a member is always Always; remove it");
  sieve.Drop(pod, "", "activeDeadlineSeconds", "would end the member; remove it");
  sieve.Drop(pod, "", "nodeName",
             "would put all members on one node; use nodeSelector or affinity");
  sieve.Drop(pod, "", "terminationGracePeriodSeconds",
             "has a place of its own; set spec.pod.terminationGracePeriodSeconds");
  sieve.DropItems(pod, "", "volumes", "name", [](const Json& volume) -> const char* {
    const std::string name = TextOf(volume, "name");
    return name == "data" || name == "tls" ? "is the member's own volume; choose another name"
                                           : nullptr;
  });
  sieve.DropItems(pod, "", "initContainers", "name", [](const Json& container) -> const char* {
    return TextOf(container, "name") == "restore" ? "is the operator's own; choose another name"
                                                  : nullptr;
  });
  if (Json* server = OwnContainer(pod, "server")) SieveServer(sieve, *server);
  return sieve.Take();
}

PodOverrides StorePodOverrides(const RawObject& spec) {
  if (spec.json.empty()) return {};
  Sieve sieve(spec, "spec.pod.spec");
  Json& pod = sieve.json();
  constexpr std::string_view kEnd = "is how the operator learns that a run has ended; remove it";
  sieve.Drop(pod, "", "restartPolicy", kEnd);
  sieve.Drop(pod, "", "activeDeadlineSeconds", kEnd);
  sieve.DropItems(pod, "", "containers", "name", [](const Json& container) -> const char* {
    return TextOf(container, "name") == "quoratectl"
               ? nullptr
               : "would keep the pod from ending; put it into initContainers, with restartPolicy "
                 "Always";
  });
  if (Json* own = OwnContainer(pod, "quoratectl")) {
    const std::string at = ".containers[quoratectl]";
    for (const char* field : {"command", "args", "image"}) {
      sieve.Drop(*own, at, field, "is what the pod is made for; remove it");
    }
    sieve.Drop(*own, at, "resources", "have a place of their own; set spec.resources");
  }
  return sieve.Take();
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
