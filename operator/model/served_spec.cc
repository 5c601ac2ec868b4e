#include "operator/model/served_spec.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <nlohmann/json.hpp>
#include <utility>

#include "foundation/base/json_text.h"
#include "operator/api/cluster_defaults.h"
#include "operator/api/json.h"

namespace quorate::op::model {
namespace {

using Json = nlohmann::json;

constexpr std::size_t kTextBytesMax = 64 << 10;  // crds/etcdclusters.yaml: servedSpec
constexpr std::array kParts = {"server",    "version",    "image", "config",
                               "resources", "scheduling", "pod"};

}  // namespace

// Some defaults depend on fields outside these parts, or on the release that created the cluster,
// so they are written explicitly.
std::string WritePodParts(const api::ClusterSpec& spec) {
  api::EtcdCluster cluster;
  cluster.spec = spec;
  cluster.spec.config.quota_backend = {std::to_string(api::QuotaBytesOf(spec))};
  if (!spec.config.auto_compaction) {
    cluster.spec.config.auto_compaction = {api::CompactionMode::kPeriodic, "0"};
  }
  const Json all = api::ToJson(cluster)["spec"];
  Json parts = Json::object();
  for (const char* name : kParts) {
    if (all.contains(name)) parts[name] = all[name];
  }
  // ToJson leaves out an empty map, and an absent one would be read as the default requests.
  if (spec.resources.requests.empty()) parts["resources"]["requests"] = Json::object();
  std::string text = DumpJson(parts);
  return text.size() <= kTextBytesMax ? text : "";
}

bool ReadPodParts(const std::string& text, api::ClusterSpec& spec) {
  Json parts = ParseJson(text);
  if (!parts.is_object()) return false;
  Json object = api::ToJson(api::EtcdCluster());
  object["spec"] = std::move(parts);
  auto cluster = api::FromJson<api::EtcdCluster>(object);
  if (!cluster.ok() || cluster->spec.version.empty()) return false;
  const auto rebalance = spec.scheduling.rebalance;  // does not affect pods
  api::ClusterSpec& before = cluster->spec;
  spec.server = before.server;
  spec.version = std::move(before.version);
  spec.image = std::move(before.image);
  spec.config = std::move(before.config);
  spec.resources = std::move(before.resources);
  spec.scheduling = std::move(before.scheduling);
  spec.scheduling.rebalance = rebalance;
  spec.pod = std::move(before.pod);
  return true;
}

api::EtcdCluster WithServedSpec(api::EtcdCluster cluster) {
  const api::ClusterSpec written = cluster.spec;
  ReadPodParts(cluster.status.update.served_spec, cluster.spec);
  // The served spec has an explicit quota, which would no longer follow storage.size.
  if (api::QuotaBytesOf(written) == api::QuotaBytesOf(cluster.spec))
    cluster.spec.config.quota_backend = written.config.quota_backend;
  return cluster;
}

api::EtcdCluster WithoutUnapprovedUpdate(api::EtcdCluster cluster) {
  const api::UpdateStatus& update = cluster.status.update;
  if (!update.awaited_approval.empty()) ReadPodParts(update.served_spec, cluster.spec);
  return cluster;
}

std::string DescribeChanges(const std::string& before, const std::string& after) {
  constexpr std::size_t kValueBytesMax = 80;
  constexpr std::size_t kChangesBytesMax = 1000;
  const Json old_parts = ParseJson(before);
  const Json new_parts = ParseJson(after);
  if (!old_parts.is_object() || !new_parts.is_object()) return "";
  std::string text;
  for (const Json& change : Json::diff(old_parts, new_parts)) {
    if (text.size() > kChangesBytesMax) return text + ", and more";
    std::string path = change["path"];
    // The variables and annotations in spec.pod can contain credentials.
    const bool is_private = path == "/pod" || path.starts_with("/pod/");
    const auto show = [is_private](const char* lead, const Json& value) {
      const std::string quoted = DumpJson(value);
      return !is_private && quoted.size() <= kValueBytesMax ? lead + quoted : "";
    };
    const std::string from =
        change["op"] == "add" ? "" : show(" from ", old_parts[Json::json_pointer(path)]);
    std::ranges::replace(path, '/', '.');
    text.append(text.empty() ? "" : ", ").append(path, 1, kChangesBytesMax).append(from);
    text += change.contains("value") ? show(" to ", change["value"]) : " to unset";
  }
  return text;
}

}  // namespace quorate::op::model
