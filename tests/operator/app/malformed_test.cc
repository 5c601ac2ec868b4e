// A map in place of a list in one store's pod.spec aborted the operator for all namespaces, again
// after each restart. These tests put every JSON type at every place that no schema checks.
//
// QUORATE_RUNS limits the cases of each property test, and QUORATE_SEED chooses and orders them.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <functional>
#include <map>
#include <regex>
#include <string>
#include <utility>
#include <vector>

#include "foundation/base/json_text.h"
#include "foundation/base/log.h"
#include "tests/operator/app/saved_objects.h"
#include "tests/operator/app/scene.h"
#include "tests/support/env_number.h"
#include "tests/support/root.h"
#include "tests/support/seed.h"

namespace quorate::op::app {
namespace {

using kube::Json;
using testing::HasSubstr;
namespace resources = kube::resources;

// Returns a copy of `whole` for each place in it and each JSON type.
std::vector<Json> MutationsOf(const Json& whole) {
  static const Json kValues = ParseJson(R"([null, true, -7, 0.5, "x", [], ["x"], {}, {"x": 1}])");
  std::vector<Json> mutations(kValues.begin(), kValues.end());
  if (!whole.is_structured()) return mutations;
  for (const auto& [key, value] : whole.items()) {
    for (Json& inner : MutationsOf(value)) {
      Json& copy = mutations.emplace_back(whole);
      (copy.is_array() ? copy[std::stoul(key)] : copy[key]) = std::move(inner);
    }
  }
  return mutations;
}

Json SamplePodSpec(const char* container) {
  Json spec = ParseJson(R"({
    "containers": [{
      "env": [{"name": "NO_PROXY", "value": "a"},
              {"name": "HTTPS_PROXY", "valueFrom": {"secretKeyRef": {"name": "p", "key": "u"}}}],
      "ports": [{"containerPort": 80}], "volumeMounts": [{"name": "v", "mountPath": "/v"}],
      "livenessProbe": {"periodSeconds": 9}, "securityContext": {}}],
    "initContainers": [{"name": "agent", "image": "agent:1", "resources": {"limits": {"cpu": 1}}}],
    "volumes": [{"name": "v", "secret": {}}], "imagePullSecrets": [{"name": "r"}],
    "tolerations": [{"key": "k"}], "topologySpreadConstraints": [{"topologyKey": "rack"}],
    "affinity": {"nodeAffinity": {}}, "nodeSelector": {}, "securityContext": {"fsGroup": 1},
    "serviceAccountName": "default"})");
  spec["containers"][0]["name"] = container;
  return spec;
}

constexpr const char* kObjectsOfEveryKind = R"({
  "EtcdFleet": {"f": {"selector": {}, "defaults": {}}},
  "EtcdBackupStore": {"s": {"pvc": {"claimName": "one"}}, "copy": {"pvc": {"claimName": "two"}}},
  "EtcdCluster": {"a": {"replicas": 1, "version": "0.1.0", "auth": {"enabled": true},
    "archive": {"storeRef": {"name": "s"}, "copyStoreRef": {"name": "copy"}}}},
  "EtcdBackup": {"b": {"clusterRef": {"name": "a"}, "storeRef": {"name": "s"}}},
  "EtcdBackupSchedule": {"y": {"clusterRef": {"name": "a"}, "storeRef": {"name": "s"},
    "schedule": "0 0 1 6 *"}},
  "EtcdTask": {"t": {"clusterRef": {"name": "a"}, "compact": {"revision": 5}}},
  "EtcdRole": {"r": {"clusterRef": {"name": "a"}}},
  "EtcdUser": {"u": {"clusterRef": {"name": "a"}, "roles": ["r"]}}})";

constexpr const char* kObjectsThatNeedAPod = R"({
  "EtcdCluster": {"e": {"replicas": 1, "server": "Etcd", "version": "3.6.14",
    "tls": {"mode": "None"}, "bootstrap": {"restore": {"backupRef": {"name": "b"}}}}},
  "EtcdBackup": {"next": {"clusterRef": {"name": "a"}, "storeRef": {"name": "s"}},
    "orphan": {"clusterRef": {"name": "gone"}, "storeRef": {"name": "s"},
      "copyStoreRef": {"name": "copy"}, "verify": "Restore"}},
  "EtcdRestore": {"r": {"clusterRef": {"name": "a"}, "source": {"backupRef": {"name": "b"}}}}})";

void PutObjects(Scene& scene, const char* text) {
  Json specs = ParseJson(text);
  for (const kube::Resource& resource :
       {resources::kEtcdFleets, resources::kEtcdBackupStores, resources::kEtcdClusters,
        resources::kEtcdBackups, resources::kEtcdBackupSchedules, resources::kEtcdRestores,
        resources::kEtcdTasks, resources::kEtcdRoles, resources::kEtcdUsers}) {
    for (const auto& [name, spec] : specs[std::string(resource.kind)].items()) {
      scene.Put(resource, name, spec);
    }
  }
}

// Creates objects of every kind. New pods are then rejected, so every reconcile builds them again.
void Populate(Scene& scene) {
  PutObjects(scene, kObjectsOfEveryKind);
  const auto backup = [&] { return scene.Get(resources::kEtcdBackups, "b"); };
  ASSERT_TRUE(scene.Until([&] { return kube::Text(backup(), "/status/phase") == "Completed"; }))
      << scene.Diagnostics();
  scene.api.SetAdmission([&, existing = scene.Names(resources::kPods)](
                             const kube::Resource& resource, const Json& object) {
    const bool is_new = resource == resources::kPods && kube::Namespace(object) == "default" &&
                        std::ranges::count(existing, kube::Name(object)) == 0;
    return is_new ? "no new pods" : "";
  });
  PutObjects(scene, kObjectsThatNeedAPod);
  const Json completed = backup()["status"];
  scene.api.Mutate(resources::kEtcdBackups, {"default", "orphan"},
                   [&](Json& orphan) { orphan["status"] = completed; });
  scene.Pass(5);
}

bool ServesAnotherNamespace(Scene& scene) {
  scene.api.Put(resources::kNamespaces, kube::MakeObject(resources::kNamespaces, {"", "other"}));
  Json cluster = kube::MakeObject(resources::kEtcdClusters, {"other", "c"});
  cluster["spec"] = {{"replicas", 1}, {"version", "0.1.0"}, {"tls", {{"mode", "None"}}}};
  scene.api.Put(resources::kEtcdClusters, cluster);
  return scene.Until([&] { return !scene.api.List(resources::kPods, "other").empty(); }, 30);
}

void SetField(Scene& scene, const kube::Resource& resource, const char* pointer,
              const Json& value) {
  for (const std::string& name : scene.Names(resource)) {
    scene.api.Mutate(resource, {"default", name}, [&](Json& object) {
      object[Json::json_pointer(pointer)] = value;
      object["metadata"]["generation"] = kube::Number(object, "/metadata/generation") + 1;
    });
  }
}

// "Reason: message" of the condition Ready.
std::string ReadinessOf(const Scene& scene, const kube::Resource& resource, const char* name) {
  Json object = scene.Get(resource, name);
  for (const Json& condition : object["status"]["conditions"]) {
    if (condition["type"] != "Ready") continue;
    return kube::Text(condition, "/reason") + ": " + kube::Text(condition, "/message");
  }
  return "";
}

// Every documented annotation, with a sample value for those that contain JSON.
std::map<std::string, Json> SampleAnnotations() {
  std::map<std::string, Json> samples;
  std::ifstream file(test::SourceRoot() + "/docs/generator/annotations.toml");
  const std::regex entry(R"(^([a-z-]+)(\.on =| = \{))");
  std::smatch match;
  for (std::string line; std::getline(file, line);) {
    if (std::regex_search(line, match, entry)) samples["quorate.dev/" + match.str(1)] = nullptr;
  }
  Scene scene;
  Populate(scene);
  for (const auto& [resource, object] : SaveObjects(scene)) {
    for (const auto& [key, text] : kube::TextMap(object, "/metadata/annotations")) {
      if (Json value = ParseJson(text); value.is_structured()) samples[key] = std::move(value);
    }
  }
  const Json more = ParseJson(R"({
    "kubectl.kubernetes.io/last-applied-configuration": {"spec": {"config": {"logLevel": "Info"}}},
    "quorate.dev/restore": {"restore": "u", "name": "r", "revision": 7,
      "source": {"backupRef": "b", "time": "2026-01-01T00:00:00Z"}},
    "quorate.dev/incarnation": {"restore": "u", "floor": 9, "past": ["1"], "restores": ["u"],
      "source": {"storeRef": "s", "path": "p"}},
    "quorate.dev/started-restores": [{"key": "k", "uid": "u", "time": "2026-01-01T00:00:00Z"}],
    "quorate.dev/former-members": {"voters": 3, "since": "2026-01-01T00:00:00Z", "undone": false,
      "volumes": [{"uid": "u", "member": "m", "votes": true}]},
    "quorate.dev/timelines": [{"id": "0123456789ab", "parent": "initial", "cause": "Restore",
      "start": "2026-01-01T00:00:00Z", "branchRevision": 7}],
    "quorate.dev/archive-status": {"completeUntil": "2026-01-01T00:00:00Z", "problem": ""},
    "quorate.dev/requested-fields": {"labels": ["a"], "data": ["b"]}})");
  for (const auto& [key, value] : more.items()) samples[key] = value;
  samples["quorate.dev/placement"] = SamplePodSpec("quoratectl");
  samples["quorate.dev/pod-spec"]["pod"]["spec"] = SamplePodSpec("server");
  return samples;
}

class MalformedTest : public testing::Test {
 protected:
  using Apply = std::function<void(Scene&, const Json&)>;

  // An exception that the control loops contain is still a bug.
  MalformedTest() {
    log::Configure({.level = log::Level::kError,
                    .outputs = {"captured"},
                    .write_to_file = [this](std::string_view line) { errors_ += line; }});
  }
  ~MalformedTest() override { log::Configure({.level = log::Level::kError}); }

  // Several cases share a scene, so they also meet what the earlier ones have left behind.
  void TryEach(std::vector<Json> cases, const Apply& apply) {
    constexpr std::size_t kCasesPerScene = 20;
    const std::uint64_t seed = test::FirstSeed();
    const std::size_t runs = std::min(cases.size(), test::EnvNumber("QUORATE_RUNS", 60));
    SCOPED_TRACE(testing::Message() << "again: QUORATE_SEED=" << seed << " QUORATE_RUNS=" << runs);
    sim::Prng random(seed);
    for (std::size_t begin = 0; begin < runs && !HasFailure(); begin += kCasesPerScene) {
      Scene scene(seed);
      ASSERT_NO_FATAL_FAILURE(Populate(scene));
      for (std::size_t i = begin; i < std::min(runs, begin + kCasesPerScene); ++i) {
        std::swap(cases[i], cases[i + random.Below(cases.size() - i)]);
        SCOPED_TRACE(DumpJson(cases[i]).substr(0, 2000));
        apply(scene, cases[i]);
        ASSERT_EQ(errors_, "");
        ASSERT_TRUE(scene.rests);
      }
      EXPECT_TRUE(ServesAnotherNamespace(scene));
    }
  }

  void TryField(const kube::Resource& resource, const char* pointer, const Json& sample) {
    TryEach(MutationsOf(sample), [&](Scene& scene, const Json& value) {
      SetField(scene, resource, pointer, value);
      scene.StartOperator();
      scene.Second();
    });
  }

  // Sets the annotation on every object for one pass of a restarted operator.
  static void TryAnnotation(Scene& scene, const std::string& key, const std::string& text) {
    scene.api.Remove(resources::kEtcdTasks, {"default", "t"});  // only a new one reads its outcome
    scene.Put(resources::kEtcdTasks, "t", ParseJson(kObjectsOfEveryKind)["EtcdTask"]["t"]);
    const SavedObjects before = SaveObjects(scene);
    const auto annotate = [&](const SavedObject& saved, const std::string& value) {
      scene.api.Mutate(saved.resource, kube::RefOf(saved.object), [&](Json& object) {
        object["metadata"]["annotations"][key] = value;
        if (value.empty()) object["metadata"]["annotations"].erase(key);
      });
    };
    for (const SavedObject& saved : before) annotate(saved, text);
    scene.StartOperator();
    scene.Second();
    for (const SavedObject& saved : before) annotate(saved, kube::Annotation(saved.object, key));
  }

  std::string errors_;
};

TEST_F(MalformedTest, AStoreReportsTheFieldAndOtherNamespacesAreServed) {
  Scene scene;
  ASSERT_NO_FATAL_FAILURE(Populate(scene));
  const auto with_containers = [&](const char* text) {
    SetField(scene, resources::kEtcdBackupStores, "/spec/pod/spec/containers", ParseJson(text));
    scene.Pass(2);
    return ReadinessOf(scene, resources::kEtcdBackupStores, "s");
  };
  EXPECT_EQ(with_containers(R"({"name": "quoratectl"})"),
            "InvalidSpec: spec.pod.spec.containers: must be a list, not a map; begin each item "
            "with a dash");
  EXPECT_EQ(with_containers(R"(["quoratectl"])"),
            "InvalidSpec: spec.pod.spec.containers[0]: must be a map, not a string");
  EXPECT_TRUE(ServesAnotherNamespace(scene));
  EXPECT_EQ(errors_, "");
}

TEST_F(MalformedTest, AClusterReportsTheFieldAndKeepsItsPodsUntilItIsCorrected) {
  Scene scene;
  scene.Apply(1);
  ASSERT_TRUE(scene.Until([&] { return scene.Settled(1); }));
  const std::vector<Json> pods = scene.api.All(resources::kPods, "default");
  scene.ChangeSpec([](Json& spec) { spec["pod"]["spec"]["initContainers"]["name"] = "agent"; });
  scene.Pass(30);
  EXPECT_THAT(ReadinessOf(scene, resources::kEtcdClusters, "a"),
              HasSubstr("InvalidSpec: spec.pod.spec.initContainers: must be a list"));
  scene.ChangeSpec([](Json& spec) { spec.erase("pod"); });
  EXPECT_TRUE(scene.Until([&] { return scene.Settled(1); }));
  EXPECT_EQ(kube::Uid(scene.api.All(resources::kPods, "default").at(0)), kube::Uid(pods.at(0)));
}

TEST_F(MalformedTest, AFleetReportsTheField) {
  Scene scene;
  scene.Put(resources::kEtcdFleets, "f",
            ParseJson(R"({"defaults": {"pod": {"spec": {"volumes": {"name": "v"}}}}})"));
  scene.Pass(2);
  EXPECT_THAT(ReadinessOf(scene, resources::kEtcdFleets, "f"),
              HasSubstr("InvalidDefaults: spec.defaults.pod.spec.volumes: must be a list"));
}

TEST_F(MalformedTest, AClusterMayRemoveThePodsSecurityContext) {
  TryEach({ParseJson(R"({"securityContext": null})")}, [](Scene& scene, const Json& value) {
    SetField(scene, resources::kEtcdClusters, "/spec/pod/spec", value);
    scene.StartOperator();
    scene.Second();
  });
}

TEST_F(MalformedTest, NoTypeInAClustersPodSpecThrows) {
  TryField(resources::kEtcdClusters, "/spec/pod/spec", SamplePodSpec("server"));
}

TEST_F(MalformedTest, NoTypeInAStoresPodSpecThrows) {
  TryField(resources::kEtcdBackupStores, "/spec/pod/spec", SamplePodSpec("quoratectl"));
}

TEST_F(MalformedTest, NoTypeInAFleetsDefaultsThrows) {
  Json defaults = ParseJson(R"({"version": "0.1.0", "tls": {"certDuration": "100h"},
    "storage": {"reclaim": {"onDelete": "Retain"}}, "resources": {"requests": {"cpu": "1"}},
    "config": {"extraArgs": {"max-learners": "2"}}, "scheduling": {"tolerations": [{"key": "k"}]},
    "pod": {"labels": {"a": "b"}}})");
  defaults["pod"]["spec"] = SamplePodSpec("server");
  TryField(resources::kEtcdFleets, "/spec/defaults", defaults);
}

TEST_F(MalformedTest, NoTypeInAnAnnotationThrows) {
  const auto samples = SampleAnnotations();
  ASSERT_GT(samples.size(), 60U);
  std::vector<Json> cases;
  for (const auto& [key, sample] : samples) {
    for (const Json& value : MutationsOf(sample)) cases.push_back(Json::array({key, value}));
  }
  TryEach(std::move(cases), [](Scene& scene, const Json& one) {
    TryAnnotation(scene, one[0].get<std::string>(), DumpJson(one[1]));
  });
}

// Copying such a value would overflow the stack, which no handler can catch.
TEST_F(MalformedTest, ADeeplyNestedAnnotationIsIgnored) {
  Scene scene;
  ASSERT_NO_FATAL_FAILURE(Populate(scene));
  const std::string nested = std::string(120'000, '[') + std::string(120'000, ']');
  TryAnnotation(scene, "quorate.dev/incarnation", R"({"past":)" + nested + "}");
  EXPECT_TRUE(ServesAnotherNamespace(scene));
}

}  // namespace
}  // namespace quorate::op::app
