// Measures what each of many clusters costs the operator, when it is idle and when it changes.
//
// One cluster is formed, and the others are copies of it, each with a schedule's label and old
// backups. A second operator then finds them all. The processor time is that of the operator alone,
// without the simulated API server and etcd. QUORATE_CLUSTERS=1000 prints the figures of
// docs/internals/benchmark-details.md.
#include <gtest/gtest.h>
#include <malloc.h>

#include <chrono>
#include <cmath>
#include <ctime>
#include <iostream>
#include <string>
#include <vector>

#include "foundation/base/json_text.h"
#include "tests/operator/app/scene.h"
#include "tests/support/env_number.h"

namespace quorate::op::app {
namespace {

using google::protobuf::MessageLite;
using kube::Json;
namespace resources = kube::resources;

constexpr const char* kFirst = "c0000";
constexpr int kBackupsEach = 3;

// Processor time of this process, in seconds.
double Processor() {
  timespec time{};
  clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &time);
  return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_nsec) / 1e9;
}

std::string NameOf(int number) {
  return "c" + std::to_string(10000 + number).substr(1);
}

void Replace(std::string& text, const std::string& from, const std::string& to) {
  for (std::size_t at = 0; (at = text.find(from, at)) != std::string::npos; at += to.size()) {
    text.replace(at, from.size(), to);
  }
}

// The operator's calls to the API server and etcd, and the time that they take.
struct Others {
  double time = 0;
  std::size_t api_calls = 0;
  std::size_t etcd_calls = 0;

  template <typename Call>
  auto Measure(const Call& call) {
    struct Watch {
      double& total;
      double begin = Processor();
      ~Watch() { total += Processor() - begin; }
    } watch{time};
    return call();
  }
};

class MeasuredApi final : public kube::Http {
 public:
  MeasuredApi(sim::KubeApi& api, Others& others) : api_(api), others_(others) {}

  Result<kube::HttpResponse> Send(const kube::HttpRequest& request,
                                  std::chrono::milliseconds quiet_max) override {
    ++others_.api_calls;
    return others_.Measure([&] { return api_.Send(request, quiet_max); });
  }
  std::unique_ptr<kube::HttpStream> Open(const kube::HttpRequest& request,
                                         std::chrono::milliseconds quiet_max) override {
    ++others_.api_calls;
    return std::make_unique<Stream>(api_.Open(request, quiet_max), others_);
  }

 private:
  class Stream final : public kube::HttpStream {
   public:
    Stream(std::unique_ptr<kube::HttpStream> stream, Others& others)
        : stream_(std::move(stream)), others_(others) {}
    Result<Event> Next(std::chrono::milliseconds patience) override {
      return others_.Measure([&] { return stream_->Next(patience); });
    }
    void Cancel() override { stream_->Cancel(); }

   private:
    const std::unique_ptr<kube::HttpStream> stream_;
    Others& others_;
  };

  sim::KubeApi& api_;
  Others& others_;
};

// The member of a copied cluster. The first cluster's member responds under the copy's name.
class CopiedMember final : public etcdclient::Client {
 public:
  CopiedMember(sim::EtcdWorld& etcd, std::vector<std::string> endpoints, Others& others)
      : etcd_(etcd), endpoints_(std::move(endpoints)), others_(others) {}

  Status Unary(const etcdclient::Method& method, const MessageLite& request, MessageLite& response,
               const etcdclient::CallOptions& options) override {
    ++others_.etcd_calls;
    return others_.Measure([&]() -> Status {
      const std::string name = NameIn(endpoints_.front());
      std::string endpoint = options.endpoint.empty() ? endpoints_.front() : options.endpoint;
      Replace(endpoint, name, kFirst);
      TRY(etcd_.Connect({endpoint})->Unary(method, request, response, {}));
      if (std::string(method.path) != etcdclient::kMemberList.path) return {};
      auto& list = static_cast<etcdserverpb::MemberListResponse&>(response);
      for (etcdserverpb::Member& member : *list.mutable_members()) {
        Replace(*member.mutable_name(), kFirst, name);
        for (std::string& url : *member.mutable_peerurls()) Replace(url, kFirst, name);
        for (std::string& url : *member.mutable_clienturls()) Replace(url, kFirst, name);
      }
      return {};
    });
  }
  Result<std::unique_ptr<etcdclient::Stream>> Open(const etcdclient::Method&,
                                                   const etcdclient::CallOptions&) override {
    return Error{Code::kUnimplemented, "no streams"};
  }
  std::vector<std::string> endpoints() const override { return endpoints_; }
  void SetEndpoints(std::vector<std::string> endpoints) override {
    endpoints_ = std::move(endpoints);
  }

 private:
  // "c0042" of "http://c0042-x1y2z.c0042-peer..."
  static std::string NameIn(const std::string& endpoint) {
    const std::size_t begin = endpoint.find("//") + 2;
    return endpoint.substr(begin, endpoint.find('-', begin) - begin);
  }

  sim::EtcdWorld& etcd_;
  std::vector<std::string> endpoints_;
  Others& others_;
};

struct Cost {
  double idle = 0;        // ms of processor time in an hour
  double api_calls = 0;   // in an hour
  double etcd_calls = 0;  // in an hour
  double change = 0;      // ms of processor time when its object changes
};

class Fleet {
 public:
  explicit Fleet(int size) : size_(size) {
    scene_.Put(resources::kEtcdClusters, kFirst,
               {{"replicas", 1}, {"version", "0.1.0"}, {"tls", {{"mode", "None"}}}});
    EXPECT_TRUE(scene_.Until(
        [&] { return scene_.ConditionOf(resources::kEtcdClusters, kFirst, "Ready") == "True"; }));
    scene_.Pass(30);
    scene_.StopOperator();
    scene_.Put(resources::kEtcdBackupStores, "s", {{"pvc", {{"claimName", "backups"}}}});
    scene_.Put(resources::kEtcdBackupSchedules, "all",
               {{"clusterSelector", {{"matchLabels", {{"backup", "yes"}}}}},
                {"storeRef", {{"name", "s"}}},
                {"schedule", "0 0 1 1 *"}});
    for (const kube::Resource& resource :
         {resources::kEtcdClusters, resources::kEtcdMembers, resources::kPods,
          resources::kPersistentVolumeClaims, resources::kServices,
          resources::kPodDisruptionBudgets, resources::kSecrets}) {
      const auto objects = scene_.api.All(resource, "default");
      for (int i = 1; i < size; ++i) {
        for (const Json& object : objects) Copy(resource, object, i);
      }
    }
    for (int i = 0; i < size; ++i) AddBackups(i);
    // A backup from after the operator's start would need a manifests pod, and no pod runs here.
    scene_.clock().Advance(std::chrono::seconds(1));
  }

  // Nodes as a cloud has them, with 20 labels and 50 images.
  void AddNodes(int count) {
    Json filling;
    for (int i = 0; i < 50; ++i) {
      const std::string image = "registry.example.com/team/application-" + std::to_string(i);
      filling["status"]["images"].push_back(
          {{"names", Json::array({image + "@sha256:" + std::string(64, 'a'), image + ":v1.2.3"})},
           {"sizeBytes", 123456789}});
      filling["metadata"]["labels"]["node.example.com/label-" + std::to_string(i % 20)] =
          "eu-central-1a";
    }
    for (const char* type : {"MemoryPressure", "DiskPressure", "PIDPressure", "Ready"}) {
      filling["status"]["conditions"].push_back({{"type", type},
                                                 {"status", "True"},
                                                 {"message", "kubelet is posting ready status"},
                                                 {"lastTransitionTime", "2023-11-14T22:00:00Z"}});
    }
    for (int i = 0; i < count; ++i) {
      const kube::ObjectRef ref{"", "worker-" + std::to_string(i)};
      scene_.api.Put(resources::kNodes, kube::MakeObject(resources::kNodes, ref));
      scene_.api.Mutate(resources::kNodes, ref, [&](Json& node) { node.merge_patch(filling); });
    }
  }

  // The heap that the operator frees when it stops, in MiB. What was allocated since its start
  // would include the simulated API server's history.
  double MeasureMemory() {
    Others others;
    auto wiring = std::make_unique<Wiring>(scene_.api, scene_.clock(), random_, Options(others));
    Run(*wiring, 2);
    EXPECT_GE(others.etcd_calls, static_cast<std::size_t>(size_)) << "each cluster was reconciled";
    const auto running = static_cast<double>(mallinfo2().uordblks);
    wiring.reset();
    return (running - static_cast<double>(mallinfo2().uordblks)) / (1 << 20);
  }

  // Measures the cost of one cluster, and checks that an idle cluster is never written.
  Cost Measure() {
    Cost cost;
    Others others;
    MeasuredApi api(scene_.api, others);
    Wiring wiring(api, scene_.clock(), random_, Options(others));
    Run(wiring, 60);

    constexpr int kMinutes = 5;
    const auto writes = scene_.api.writes();
    others = {};
    double begin = Processor();
    Run(wiring, kMinutes * 60);
    const double hours = kMinutes / 60.0 * size_;
    cost.idle = (Processor() - begin - others.time) * 1000 / hours;
    cost.api_calls = static_cast<double>(others.api_calls) / hours;
    cost.etcd_calls = static_cast<double>(others.etcd_calls) / hours;
    const auto after = scene_.api.writes();
    std::string written;
    for (std::size_t i = writes.size(); i < after.size(); ++i)
      written += after[i].method + " " + after[i].target + "\n";
    EXPECT_EQ(written, "");

    others = {};
    for (int i = 0; i < size_; ++i) {
      scene_.api.Mutate(resources::kEtcdClusters, {"default", NameOf(i)},
                        [](Json& object) { object["metadata"]["labels"]["team"] = "shop"; });
    }
    begin = Processor();
    Run(wiring, 1);
    cost.change = (Processor() - begin - others.time) * 1000 / size_;
    return cost;
  }

 private:
  void Copy(const kube::Resource& resource, const Json& object, int number) {
    if (kube::Name(object).find(kFirst) == std::string::npos) return;
    std::string text = DumpJson(object);
    Replace(text, kFirst, NameOf(number));
    // Each UID ends with the cluster's number, in four digits.
    Json copy = Json::parse(text);
    ChangeUids(copy, NameOf(number).substr(1));
    // The operator that is measured asks no member for its version, and did not write this field,
    // so it could not remove it.
    if (resource == resources::kEtcdClusters) copy["status"]["members"][0].erase("version");
    Json created = kube::MakeObject(resource, kube::RefOf(copy));
    scene_.api.Put(resource, created);
    scene_.api.Mutate(resource, kube::RefOf(copy), [&](Json& live) { live = copy; });
  }

  static void ChangeUids(Json& value, const std::string& digits) {
    if (value.is_structured()) {
      for (Json& one : value) ChangeUids(one, digits);
    } else if (value.is_string()) {
      std::string text = value.get<std::string>();
      const bool is_uid = text.size() == 36 && text[8] == '-' && text[13] == '-';
      if (is_uid) value = text.replace(32, 4, digits);
    }
  }

  void AddBackups(int number) {
    const std::string name = NameOf(number);
    scene_.api.Mutate(resources::kEtcdClusters, {"default", name},
                      [](Json& object) { object["metadata"]["labels"]["backup"] = "yes"; });
    const std::string uid = kube::Uid(scene_.Get(resources::kEtcdClusters, name));
    for (int i = 0; i < kBackupsEach; ++i) {
      const std::string backup = name + "-" + std::to_string(i);
      scene_.Put(resources::kEtcdBackups, backup,
                 {{"clusterRef", {{"name", name}}}, {"storeRef", {{"name", "s"}}}});
      scene_.api.Mutate(resources::kEtcdBackups, {"default", backup}, [&](Json& object) {
        object["status"] = {{"phase", "Completed"},
                            {"revision", 7},
                            {"clusterUID", uid},
                            {"location", "default/" + backup},
                            {"completionTime", kube::FormatTime(scene_.clock().WallNow())}};
      });
    }
  }

  WiringOptions Options(Others& others) {
    WiringOptions wiring;
    wiring.options.leader_elect = false;
    wiring.image = "quorate";
    wiring.options.pod_name = "op";
    wiring.identity = "op";
    wiring.lease_namespace = "default";
    wiring.members_by_pod_ip = false;
    wiring.connect =
        [this,
         &others](etcdclient::Options options) -> Result<std::unique_ptr<etcdclient::Client>> {
      return std::unique_ptr<etcdclient::Client>(
          std::make_unique<CopiedMember>(scene_.etcd, std::move(options.endpoints), others));
    };
    return wiring;
  }

  void Run(Wiring& wiring, int seconds) {
    for (int i = 0; i < seconds; ++i) {
      EXPECT_TRUE(wiring.loops().Pump(1'000'000)) << "the operator never rests";
      scene_.clock().Advance(std::chrono::seconds(1));
    }
  }

  const int size_;
  Scene scene_;
  sim::Prng random_{1};
};

// Prints a row of the table.
Cost CostAmong(int clusters) {
  const Cost cost = Fleet(clusters).Measure();
  std::cout << "| " << clusters << " | " << std::lround(cost.idle) << " | " << cost.api_calls
            << " | " << cost.etcd_calls << " | " << std::round(cost.change * 10) / 10 << " |\n";
  return cost;
}

TEST(ManyClustersTest, AnIdleClusterCostsTheSameAmongManyAndIsNeverWritten) {
  const auto many = static_cast<int>(test::EnvNumber("QUORATE_CLUSTERS", 200));
  std::cout << "| Clusters | CPU time per hour, ms | Kubernetes API calls per hour "
               "| Calls to members per hour | CPU time for a change, ms |\n|--:|--:|--:|--:|--:|\n";
  const Cost alone = CostAmong(many / 10);
  const Cost among = CostAmong(many);
  EXPECT_LT(among.api_calls, 2 * alone.api_calls);
}

// The chart's limit is 256Mi. The rest of it is left for the program and its connections.
TEST(ManyClustersTest, AThousandClustersAndFiveThousandNodesWouldTakeLessThan200MiB) {
  const auto clusters = static_cast<int>(test::EnvNumber("QUORATE_CLUSTERS", 40));
  Fleet fleet(clusters);
  fleet.AddNodes(5 * clusters);
  const double mebibytes = fleet.MeasureMemory();
  std::cout << "| Clusters | Nodes | Heap, MiB |\n|--:|--:|--:|\n| " << clusters << " | "
            << 5 * clusters << " | " << std::lround(mebibytes) << " |\n";
  EXPECT_LT(mebibytes * 1000 / clusters, 200);
}

}  // namespace
}  // namespace quorate::op::app
