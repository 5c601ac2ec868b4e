// The objects that the first release left in Kubernetes: a cluster of three, and one whose spec
// sets more fields. The current operator takes them over unchanged: it accepts them, finds each pod
// up to date, and has nothing to do.
//
// tests/samples/objects-3178d3e.jsonl is the output of `kubectl get -o json`, one object per line.
// After a change to these CRDs, add the objects of the previous release as another file.
#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <string>
#include <vector>

#include "foundation/base/bytes.h"
#include "operator/api/json.h"
#include "operator/api/names.h"
#include "operator/api/validate.h"
#include "operator/cluster/observe/facts.h"
#include "operator/cluster/plan/plan.h"
#include "tests/support/root.h"

namespace quorate::op::observe {
namespace {

using kube::Json;

std::vector<Json> StoredObjects() {
  std::ifstream file(test::SourceRoot() + "/tests/samples/objects-3178d3e.jsonl");
  std::vector<Json> objects;
  for (std::string line; std::getline(file, line);) objects.push_back(Json::parse(line));
  return objects;
}

std::vector<Json> OfKind(const std::vector<Json>& objects, const std::string& kind) {
  std::vector<Json> found;
  std::ranges::copy_if(objects, std::back_inserter(found),
                       [&](const Json& object) { return object["kind"] == kind; });
  return found;
}

// Every member serves, and the first one leads.
void LetServe(plan::Observed& observed) {
  observed.members.emplace();
  MemberId leader;
  for (plan::Slot& slot : observed.slots) {
    const MemberId id{ParseHex(slot.object.status.member_id).value()};
    if (leader.value == 0) leader = id;
    slot.server = plan::ServerFacts{.id = id,
                                    .cluster_id = {ParseHex(slot.volume->cluster_id).value()},
                                    .leader = leader,
                                    .version = "0.1.0"};
    const std::string url = "http://" + slot.pod->name + "." +
                            api::PeerServiceName(slot.object.spec.cluster_name) +
                            ".default.svc:2380";
    observed.members->push_back({id, slot.pod->name, {url}, {}, false});
  }
}

plan::Observed Observe(const plan::Desired& desired, const std::vector<Json>& objects) {
  plan::Observed observed;
  observed.annotated_cluster_id =
      desired.cluster.meta.annotations.at(std::string(api::kAnnotationClusterId));
  observed.has_finalizer = !desired.cluster.meta.finalizers.empty();
  for (const Json& object : OfKind(objects, "EtcdMember")) {
    if (!IsOurs(desired, object)) continue;
    plan::Slot slot;
    slot.object = api::FromJson<api::EtcdMember>(object).value();
    for (const Json& pod : OfKind(objects, "Pod")) {
      if (kube::Name(pod) != slot.object.meta.name) continue;
      slot.pod = PodFactsOf(pod);
      EXPECT_TRUE(plan::IsMadeFrom(desired, OriginOf(pod))) << kube::Name(pod) << " would restart";
      slot.pod->revision = desired.revision;
    }
    for (const Json& claim : OfKind(objects, "PersistentVolumeClaim")) {
      if (kube::Name(claim) == api::VolumeName(slot.object.meta.name))
        slot.volume = VolumeFactsOf(claim);
    }
    observed.slots.push_back(std::move(slot));
  }
  for (const Json& service : OfKind(objects, "Service")) {
    if (!IsOurs(desired, service)) continue;
    observed.peer_service = observed.peer_service || IsPeerServiceRight(desired, service);
    observed.client_service = observed.client_service || IsClientServiceRight(desired, service);
  }
  for (const Json& budget : OfKind(objects, "PodDisruptionBudget")) {
    if (!IsOurs(desired, budget)) continue;
    observed.budget = static_cast<std::int32_t>(kube::Number(budget, "/spec/minAvailable"));
  }
  observed.member_nodes = 2;
  LetServe(observed);
  return observed;
}

TEST(StoredObjectsTest, TheClustersOfTheFirstReleaseKeepRunningUntouched) {
  const std::vector<Json> objects = StoredObjects();
  const std::vector<Json> clusters = OfKind(objects, "EtcdCluster");
  ASSERT_EQ(clusters.size(), 2U);
  for (const Json& object : clusters) {
    SCOPED_TRACE(kube::Name(object));
    const auto cluster = api::FromJson<api::EtcdCluster>(object);
    ASSERT_TRUE(cluster.ok()) << cluster.error().message;
    EXPECT_EQ(cluster->spec.tls.mode, api::TlsMode::kNone);
    const auto desired = plan::MakeDesired(*cluster, "quorate.dev/quorate");
    ASSERT_TRUE(desired.ok()) << desired.error().message;
    const plan::Observed observed = Observe(*desired, objects);
    ASSERT_EQ(observed.slots.size(), static_cast<std::size_t>(cluster->spec.replicas));
    const api::Time now = *cluster->meta.created + std::chrono::hours(1);
    const plan::Plan plan = plan::MakePlan(*desired, observed, now);
    EXPECT_FALSE(plan.step()) << plan::Describe(plan);
    EXPECT_EQ(plan.waiting_for, "");
  }
}

// The operator once replaced a member of such a cluster a quarter of an hour after the upgrade.
TEST(StoredObjectsTest, NoMemberMovesAndNoHistoryIsCompactedUntilTheSpecAsksForIt) {
  const std::vector<Json> objects = StoredObjects();
  auto cluster = api::FromJson<api::EtcdCluster>(OfKind(objects, "EtcdCluster").back()).value();
  ASSERT_EQ(cluster.spec.replicas, 3);
  const api::Time now = *cluster.meta.created + std::chrono::hours(1);
  const auto plan = [&](bool full) {
    const plan::Desired desired = plan::MakeDesired(cluster, "quorate.dev/quorate").value();
    plan::Observed observed = Observe(desired, objects);
    observed.free_nodes = 1;
    for (plan::Slot& slot : observed.slots) {
      slot.pod->node = "node1";
      if (!full) continue;
      slot.server->alarms = {"NOSPACE"};
      slot.server->store_bytes = slot.server->quota_bytes = 1 << 30;
      slot.server->disk_free_bytes = 1 << 30;
    }
    return plan::MakePlan(desired, observed, now);
  };
  cluster.status.full_store.since = now - std::chrono::minutes(5);
  EXPECT_FALSE(plan(false).step()) << plan::Describe(plan(false));
  EXPECT_FALSE(plan(true).step()) << plan::Describe(plan(true));
  cluster.spec.scheduling.rebalance = cluster.spec.maintenance.no_space = api::Automation::kAuto;
  EXPECT_EQ(plan(false).operation, api::Operation::kMove);
  EXPECT_EQ(plan(true).operation, api::Operation::kMakeRoom);
}

// The first release created single-stack Services, and its members listen only on IPv4.
TEST(StoredObjectsTest, ServicesBecomeDualStackOnceEveryMemberListensOnBoth) {
  const std::vector<Json> objects = StoredObjects();
  auto cluster = api::FromJson<api::EtcdCluster>(OfKind(objects, "EtcdCluster").back()).value();
  cluster.status.newest_version = "0.2.0";
  for (api::MemberSummary& member : cluster.status.members) member.version = "0.2.0";
  const auto are_right = [&](const char* last_version) {
    cluster.status.members.back().version = last_version;
    const plan::Desired desired = plan::MakeDesired(cluster, "quorate.dev/quorate").value();
    const plan::Observed observed = Observe(desired, objects);
    EXPECT_EQ(observed.peer_service, observed.client_service);
    return observed.peer_service;
  };
  EXPECT_TRUE(are_right("")) << "the first release does not tell its version";
  EXPECT_FALSE(are_right("0.2.0"));
}

}  // namespace
}  // namespace quorate::op::observe
