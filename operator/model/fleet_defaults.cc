#include "operator/model/fleet_defaults.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>

#include "foundation/base/json_text.h"
#include "operator/api/json.h"
#include "operator/api/pod_overrides.h"
#include "operator/api/release.h"
#include "operator/api/written_fields.h"

namespace quorate::op::model {
namespace {

using Json = nlohmann::json;

// Whether the value at `path` is the cluster's own even if it equals the CRD's default. If it is
// unknown what the user wrote, Retain is assumed to be written, because the other guess loses data.
bool IsOwnChoice(const api::WrittenFields& written, const std::string& path, const Json& value) {
  if (std::ranges::binary_search(written.paths, path)) return true;
  return !written.complete && path.starts_with("storage.reclaim.") &&
         value == std::string(api::Word(api::Reclaim::kRetain));
}

// Fills in `own` from `fleet` wherever it equals `crd_default` and the user did not write it.
// Returns the values that were taken.
Json Take(Json& own, const Json& crd_default, const Json& fleet, const api::WrittenFields& written,
          const std::string& prefix) {
  Json taken = Json::object();
  for (const auto& [field, value] : fleet.items()) {
    const Json normal = crd_default.is_object() ? crd_default.value(field, Json()) : Json();
    const std::string path = prefix + field;
    if (!value.is_object() && IsOwnChoice(written, path, normal)) continue;
    const auto mine = own.find(field);
    if (mine == own.end()) {
      own[field] = value;
      taken[field] = value;
    } else if (mine->is_object() && value.is_object() &&
               (normal.is_object() || IsMergedByKey(field))) {
      Json inner = Take(*mine, normal, value, written, path + ".");
      if (!inner.empty()) taken[field] = std::move(inner);
    } else if (*mine == normal && value != normal) {
      *mine = value;
      taken[field] = value;
    }
  }
  return taken;
}

// Removes the fields that the fleet still overrides from `written`, and returns a message that
// lists them.
std::string KeepOverrides(const api::EtcdCluster& cluster, api::WrittenFields& written) {
  std::string fields;
  for (const std::string& path : api::OverriddenFields(cluster)) {
    std::erase(written.paths, path);
    fields += (fields.empty() ? "spec." : ", spec.") + path;
  }
  if (fields.empty()) return "";
  return "it overrides " + fields +
         ", as it did before the operator was upgraded; to use the cluster's own values, remove "
         "the annotation " +
         std::string(api::kAnnotationFleetOverrides);
}

// pod.spec is merged by Kubernetes' rules, and the cluster's own values take precedence.
Json TakePod(Json& own, Json& fleet) {
  const Json* theirs =
      fleet.contains("pod") && fleet["pod"].is_object() && fleet["pod"].contains("spec")
          ? &fleet["pod"]["spec"]
          : nullptr;
  if (theirs == nullptr || !own["pod"].contains("spec")) return Json();
  Json merged = *theirs;
  api::MergePodSpec(merged, own["pod"]["spec"]);
  own["pod"]["spec"] = std::move(merged);
  Json taken = *theirs;
  fleet["pod"].erase("spec");
  return taken;
}

bool IsOlderVersion(const std::string& a, const std::string& b) {
  return api::ReleaseOf(a) < api::ReleaseOf(b);
}

// Raises the cluster's version to the fleet's, and never lowers it below one that its members have
// run. The CRD's validation rules, which reject an unsupported version change, do not see the
// fleet.
std::string TakeVersion(const api::EtcdCluster& cluster, const std::string& theirs, Json& own,
                        Json& taken) {
  const std::string& ran = cluster.status.newest_version;
  std::string wanted = IsOlderVersion(cluster.spec.version, theirs) ? theirs : cluster.spec.version;
  std::string problem;
  if (!cluster.status.cluster_id.empty() && !ran.empty()) {
    api::EtcdCluster before = cluster;
    before.spec.version = ran;
    before.status.reached = {};  // so that the fleet reports a downgrade
    api::EtcdCluster after = before;
    after.spec.version = wanted;
    if (!api::ValidateChange(before, after).empty()) {
      problem = "members have run version " + ran + " and cannot change to " + wanted +
                " directly; upgrade the fleet one minor version at a time, and do not downgrade";
      wanted = IsOlderVersion(cluster.spec.version, ran) ? ran : cluster.spec.version;
    }
  }
  if (wanted != cluster.spec.version) own["version"] = taken["version"] = wanted;
  return problem;
}

// Returns the first field of `written` that the CRD does not have, or "" if there is none.
std::string UnknownField(const Json& written, const Json& known, const std::string& path) {
  for (const auto& [field, value] : written.items()) {
    std::string name = path;
    name += "." + field;
    if (value.is_null() || value == "" || (value.is_structured() && value.empty())) continue;
    if (!known.is_object() || !known.contains(field)) return name;
    if (!value.is_object() || name == "spec.defaults.pod.spec") continue;
    if (std::string unknown = UnknownField(value, known[field], name); !unknown.empty()) {
      return unknown;
    }
  }
  return "";
}

Json ParseDefaults(const api::RawObject& defaults) {
  Json parsed = ParseJson(defaults.json);
  return parsed.is_object() ? parsed : Json::object();
}

Result<DefaultedCluster> MergeDefaults(const api::EtcdCluster& cluster, Json fleet) {
  DefaultedCluster out{cluster, {}, ""};
  static const Json kCrdDefaults = api::ToJson(api::EtcdCluster())["spec"];
  Json object = api::ToJson(cluster);
  Json& own = object["spec"];
  // TLS settings for one mode do not apply to a cluster that has chosen another mode.
  if (cluster.spec.tls.mode != api::TlsSpec().mode && fleet.contains("tls") &&
      fleet["tls"].is_object()) {
    fleet["tls"].erase("secrets");
    fleet["tls"].erase("issuerRef");
  }
  const std::string version =
      fleet.value("version", Json("")).is_string() ? fleet.value("version", "") : std::string();
  fleet.erase("version");
  const Json pod = TakePod(own, fleet);
  api::WrittenFields written = cluster.written;
  const std::string overrides = KeepOverrides(cluster, written);
  Json taken = Take(own, kCrdDefaults, fleet, written, "");
  if (!pod.is_null()) taken["pod"]["spec"] = pod;
  if (!version.empty()) out.problem = TakeVersion(cluster, version, own, taken);
  if (out.problem.empty()) out.problem = overrides;
  out.cluster = TRY(api::FromJson<api::EtcdCluster>(object));
  out.cluster.written = cluster.written;
  if (!taken.empty()) out.defaults.json = DumpJson(taken);
  return out;
}

// What the API server would refuse if a user made this edit. TakeVersion has checked the version.
std::vector<api::Violation> NewViolations(const api::EtcdCluster& before,
                                          const api::EtcdCluster& after) {
  std::vector<api::Violation> violations = api::ValidateChange(before, after);
  std::erase_if(violations, [](const api::Violation& one) { return one.path == "spec.version"; });
  const std::vector<api::Violation> known = api::Validate(before);
  for (api::Violation& one : api::Validate(after)) {
    if (one.left_to_kubernetes || std::ranges::count(known, one) > 0) continue;
    violations.push_back(std::move(one));
  }
  return violations;
}

}  // namespace

bool IsMergedByKey(const std::string& field) {
  static const std::set<std::string> kMaps = {"labels",    "annotations", "nodeSelector",
                                              "extraArgs", "requests",    "limits"};
  return kMaps.contains(field);
}

bool Selects(const api::ClusterSelector& selector, const api::EtcdCluster& cluster) {
  return std::ranges::includes(cluster.meta.labels, selector.match_labels);
}

bool Selects(const api::NamespaceSelector& selector, const api::Labels& labels) {
  const auto is_met = [&](const api::LabelRequirement& one) {
    const auto label = labels.find(one.key);
    const bool is_listed =
        label != labels.end() && std::ranges::count(one.values, label->second) > 0;
    switch (one.relation) {
      case api::LabelOperator::kIn:
        return is_listed;
      case api::LabelOperator::kNotIn:
        return !is_listed;
      case api::LabelOperator::kExists:
        return label != labels.end();
      case api::LabelOperator::kDoesNotExist:
        return label == labels.end();
    }
    return false;
  };
  return std::ranges::includes(labels, selector.match_labels) &&
         std::ranges::all_of(selector.match_expressions, is_met);
}

Result<DefaultedCluster> ApplyFleetDefaults(const api::EtcdCluster& cluster,
                                            const api::RawObject& defaults) {
  const api::RawObject& applied = cluster.status.fleet.defaults;
  if (defaults.json.empty() && applied.json.empty()) return DefaultedCluster{cluster, {}, ""};
  Json wanted = ParseDefaults(defaults);
  // Without the fleet's version, the cluster's own must not downgrade it.
  if (ParseDefaults(applied).contains("version") && cluster.status.server == cluster.spec.server) {
    wanted.emplace("version", cluster.spec.version);
  }
  DefaultedCluster next = TRY(MergeDefaults(cluster, wanted));
  if (cluster.status.cluster_id.empty() || next.defaults == applied) return next;
  DefaultedCluster previous =
      TRY(MergeDefaults(cluster, ParseDefaults(DefaultsOfDeletedFleet(applied))));
  const std::vector<api::Violation> violations = NewViolations(previous.cluster, next.cluster);
  if (violations.empty()) return next;
  previous.problem = "the cluster keeps its previous defaults: " + api::Describe(violations);
  previous.refused = true;
  return previous;
}

api::RawObject DefaultsOfDeletedFleet(const api::RawObject& defaults) {
  Json kept = ParseJson(defaults.json);
  const Json::json_pointer reclaim("/storage/reclaim");
  if (!kept.is_object() || !kept.contains(reclaim) || !kept[reclaim].is_object()) return defaults;
  Json retaining = Json::object();
  for (const auto& [event, policy] : kept[reclaim].items()) {
    if (policy != std::string(api::Word(api::Reclaim::kDelete))) retaining[event] = policy;
  }
  kept[reclaim] = std::move(retaining);
  return {DumpJson(kept)};
}

std::vector<api::Violation> Validate(const api::EtcdFleet& fleet) {
  std::vector<api::Violation> violations;
  if (fleet.spec.defaults.json.empty()) return violations;
  const Json defaults = ParseJson(fleet.spec.defaults.json);
  for (const char* field : {"replicas", "server", "bootstrap", "deletionProtection"}) {
    if (!defaults.contains(field)) continue;
    violations.push_back({std::string("spec.defaults.") + field,
                          "cannot be a fleet default; set it on each cluster", false});
  }
  api::EtcdCluster sample;
  sample.meta.name = "sample";
  // Without a version of the fleet, each cluster checks the flags against its own.
  sample.spec.version = defaults.contains("version") ? "0.0.0" : "0.999.0";
  sample.written.complete = true;
  const auto completed = ApplyFleetDefaults(sample, fleet.spec.defaults);
  if (!completed.ok()) {
    violations.push_back({"spec.defaults", completed.error().message, false});
    return violations;
  }
  const std::string unknown =
      UnknownField(defaults, api::ToJson(completed->cluster)["spec"], "spec.defaults");
  if (!unknown.empty()) {
    violations.push_back(
        {unknown, "is not a field of an EtcdCluster; see kubectl explain etcdcluster.spec", false});
  }
  for (api::Violation& one : Validate(completed->cluster)) {
    if (one.path.starts_with("spec.")) one.path.insert(5, "defaults.");
    violations.push_back(std::move(one));
  }
  return violations;
}

}  // namespace quorate::op::model
