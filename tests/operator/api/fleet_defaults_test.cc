#include "operator/model/fleet_defaults.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <string>

#include "operator/api/cluster_identity.h"
#include "operator/api/json.h"
#include "operator/api/written_fields.h"

namespace quorate::op::api {
namespace {

using Json = nlohmann::json;

EtcdCluster Cluster() {
  EtcdCluster cluster;
  cluster.meta.name = "a";
  cluster.spec.version = "0.1.0";
  return cluster;
}

model::DefaultedCluster With(const EtcdCluster& cluster, const char* defaults) {
  return model::ApplyFleetDefaults(cluster, {Json::parse(defaults).dump()}).value();
}

TEST(FleetDefaultsTest, AClustersOwnValueWinsAndTheCrdDefaultDoesNot) {
  EtcdCluster cluster = Cluster();
  cluster.spec.config.snapshot_count = 5000;
  const auto completed = With(
      cluster, R"({"storage":{"size":"20Gi"},"config":{"snapshotCount":7000,"maxTxnOps":500}})");
  EXPECT_EQ(completed.cluster.spec.storage.size.text, "20Gi");
  EXPECT_EQ(completed.cluster.spec.config.snapshot_count, 5000);
  EXPECT_EQ(completed.cluster.spec.config.max_txn_ops, 500);
  EXPECT_EQ(Json::parse(completed.defaults.json),
            Json::parse(R"({"storage":{"size":"20Gi"},"config":{"maxTxnOps":500}})"))
      << "the status says what comes from the fleet";
}

// A cluster with all defaults, as it is read from an object with this metadata.
EtcdCluster ClusterWithMetadata(const Json& metadata) {
  Json object = ToJson(Cluster());
  object["metadata"].update(metadata);
  return FromJson<EtcdCluster>(object).value();
}

constexpr const char* kWrittenFields =
    R"({"f:version":{},"f:storage":{"f:size":{},"f:reclaim":{"f:onDelete":{}}},
        "f:scheduling":{"f:tolerations":{}}})";
constexpr const char* kStrictFleet =
    R"({"storage":{"size":"20Gi","reclaim":{"onDelete":"Delete"}},"config":{"maxTxnOps":500},
        "scheduling":{"tolerations":[{"key":"db"}]}})";

Json ManagedBy(const char* operation, const Json& spec) {
  return {{"operation", operation}, {"fieldsV1", {{"f:spec", spec}}}};
}

TEST(FleetDefaultsTest, AWrittenValueWinsEvenIfItIsTheDefault) {
  const Json created =
      ManagedBy("Update", Json::parse(R"({".":{},"f:config":{"f:maxTxnOps":{}}})"));
  const Json manifest = Json::parse(R"({"spec":{"scheduling":{"tolerations":[]},
      "storage":{"size":"8Gi","reclaim":{"onDelete":"Retain"}}}})");
  const Json fields = Json::parse(kWrittenFields);
  for (const Json& metadata : std::vector<Json>{
           {{"managedFields", Json::array({ManagedBy("Apply", fields)})}},
           {{"managedFields", Json::array({created, ManagedBy("Update", fields)})}},
           {{"managedFields", Json::array({created})},
            {"annotations",
             {{"kubectl.kubernetes.io/last-applied-configuration", manifest.dump()}}}}}) {
    const auto completed = With(ClusterWithMetadata(metadata), kStrictFleet);
    EXPECT_EQ(completed.defaults.json, R"({"config":{"maxTxnOps":500}})") << metadata;
    EXPECT_EQ(completed.cluster.spec.storage, Cluster().spec.storage) << metadata;
  }
}

TEST(FleetDefaultsTest, DeleteReplacesRetainOnlyIfTheUserIsKnownNotToHaveWrittenIt) {
  const auto on_delete = [](const Json& entry) {
    const EtcdCluster cluster = ClusterWithMetadata({{"managedFields", Json::array({entry})}});
    return With(cluster, kStrictFleet).cluster.spec.storage.reclaim.on_delete;
  };
  EXPECT_EQ(on_delete(ManagedBy("Apply", Json::parse(R"({"f:version":{}})"))), Reclaim::kDelete);
  EXPECT_EQ(on_delete(ManagedBy("Update", Json::parse(R"({".":{},"f:version":{}})"))),
            Reclaim::kRetain);
}

TEST(FleetDefaultsTest, DeleteDoesNotOutliveTheFleet) {
  EtcdCluster cluster = Cluster();
  cluster.written.complete = true;
  const RawObject kept = model::DefaultsOfDeletedFleet(With(cluster, kStrictFleet).defaults);
  const StorageSpec storage = model::ApplyFleetDefaults(cluster, kept).value().cluster.spec.storage;
  EXPECT_EQ(storage.reclaim.on_delete, Reclaim::kRetain);
  EXPECT_EQ(storage.size.text, "20Gi");
}

TEST(FleetDefaultsTest, AnUpgradeOfTheOperatorChangesOnlyTheReclaimPolicy) {
  EtcdCluster cluster = ClusterWithMetadata(
      {{"uid", "u"},
       {"managedFields", Json::array({ManagedBy("Apply", Json::parse(kWrittenFields))})}});
  cluster.status.fleet.defaults.json =
      R"({"storage":{"size":"20Gi","reclaim":{"onDelete":"Delete"}}})";
  EXPECT_EQ(OverriddenFields(cluster), std::vector<std::string>{"storage.size"});
  const auto upgraded = With(cluster, kStrictFleet);
  EXPECT_EQ(upgraded.cluster.spec.storage.size.text, "20Gi");
  EXPECT_EQ(upgraded.cluster.spec.storage.reclaim.on_delete, Reclaim::kRetain);
  EXPECT_NE(upgraded.problem.find("spec.storage.size"), std::string::npos) << upgraded.problem;

  cluster.meta.annotations[std::string(kAnnotationIdentity)] = MakeIdentityRecord(cluster, "u");
  cluster.meta.annotations[std::string(kAnnotationFleetOverrides)] = "storage.size";
  EXPECT_EQ(With(cluster, kStrictFleet).cluster.spec.storage.size.text, "20Gi");
  cluster.meta.annotations.erase(std::string(kAnnotationFleetOverrides));
  EXPECT_EQ(With(cluster, kStrictFleet).cluster.spec.storage.size.text, "8Gi");
}

TEST(FleetDefaultsTest, MapsAreMergedAndValuesThatBelongTogetherAreNot) {
  EtcdCluster cluster = Cluster();
  cluster.spec.pod.labels = {{"team", "db"}};
  cluster.spec.config.auto_compaction = {CompactionMode::kPeriodic, "1h"};
  cluster.spec.pod.spec.json = R"({"containers":[{"name":"server","env":[{"name":"A"}]}]})";
  const auto& spec = With(cluster, R"({"pod":{"labels":{"team":"x","tier":"1"},
                               "spec":{"containers":[{"name":"proxy","image":"p"}]}},
                        "config":{"autoCompaction":{"mode":"revision","retention":"10"}}})")
                         .cluster.spec;
  EXPECT_EQ(spec.pod.labels, (Labels{{"team", "db"}, {"tier", "1"}}));
  EXPECT_EQ(*spec.config.auto_compaction, *cluster.spec.config.auto_compaction);
  EXPECT_EQ(Json::parse(spec.pod.spec.json)["containers"].size(), 2u);
}

TEST(FleetDefaultsTest, ApplyingTheDefaultsTwiceChangesNothing) {
  const char* defaults = R"({"version":"0.2.0","storage":{"size":"20Gi"},
                             "resources":{"requests":{"cpu":"1"}},"paused":true})";
  const EtcdCluster once = With(Cluster(), defaults).cluster;
  EXPECT_EQ(With(once, defaults).cluster, once);
  EXPECT_TRUE(once.spec.paused);
}

TEST(FleetDefaultsTest, TheFleetsVersionIsTheLowestThatAClusterRuns) {
  EtcdCluster cluster = Cluster();
  const auto version = [&](const char* of_fleet) {
    return With(cluster, (R"({"version":")" + std::string(of_fleet) + R"("})").c_str())
        .cluster.spec.version;
  };
  EXPECT_EQ(version("0.2.0"), "0.2.0");
  cluster.spec.version = "0.3.0";
  EXPECT_EQ(version("0.2.10"), "0.3.0") << "this cluster is ahead of its fleet";
}

TEST(FleetDefaultsTest, AClusterNeverSkipsAMinorVersionOrDowngrades) {
  EtcdCluster cluster = Cluster();
  cluster.status.cluster_id = "cafe";
  cluster.status.newest_version = "0.2.1";
  const auto far = With(cluster, R"({"version":"0.4.0"})");
  EXPECT_EQ(far.cluster.spec.version, "0.2.1");
  EXPECT_NE(far.problem.find("one minor version at a time"), std::string::npos) << far.problem;
  EXPECT_EQ(With(cluster, R"({"version":"0.3.0"})").cluster.spec.version, "0.3.0");
  EXPECT_EQ(With(cluster, R"({"version":"0.1.5"})").cluster.spec.version, "0.2.1");
}

std::string Mistakes(const char* defaults) {
  EtcdFleet fleet;
  fleet.spec.defaults.json = Json::parse(defaults).dump();
  return Describe(model::Validate(fleet));
}

TEST(FleetDefaultsTest, InvalidDefaultsAreFoundBeforeAnyClusterAppliesThem) {
  EXPECT_EQ(Mistakes(R"({"storage":{"size":"20Gi"},"pod":{"spec":{"hostNetwork":true}}})"), "");
  EXPECT_EQ(Mistakes(R"({"storage":{"sise":"20Gi"}})"),
            "spec.defaults.storage.sise: is not a field of an EtcdCluster; see kubectl explain "
            "etcdcluster.spec");
  EXPECT_EQ(Mistakes(R"({"replicas":5})"),
            "spec.defaults.replicas: cannot be a fleet default; set it on each cluster");
  EXPECT_EQ(Mistakes(R"({"storage":{"size":[]}})"),
            "spec.defaults: spec.storage.size: want a quantity such as 8Gi, have a list");
  EXPECT_EQ(Mistakes(R"({"storage":{"size":"1Mi"}})"),
            "spec.defaults.storage.size: storage.size must be at least 64Mi");
}

}  // namespace
}  // namespace quorate::op::api
