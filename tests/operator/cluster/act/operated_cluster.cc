#include "tests/operator/cluster/act/operated_cluster.h"

#include "operator/kube/resource.h"

namespace quorate::op::act {
namespace {

using kube::Json;
namespace resources = kube::resources;

const kube::ObjectRef kRef{"db", "a"};

observe::Connector ConnectorTo(sim::EtcdWorld& etcd) {
  return [&etcd](etcdclient::Options options) -> Result<std::unique_ptr<etcdclient::Client>> {
    return etcd.Connect(std::move(options.endpoints));
  };
}

}  // namespace

OperatedCluster::OperatedCluster(std::uint64_t seed, int replicas, api::TlsMode tls,
                                 const Connector& connect)
    : api(clock, seed),
      nodes(api, etcd, clock, {"node-1", "node-2", "node-3"}),
      random_(seed),
      client_(api, clock, {.may_write = [this] { return leads; }}),
      cert_store_(client_, clock),
      observer_(connect ? connect : ConnectorTo(etcd), cert_store_, clock, random_,
                {.by_pod_ip = false, .operator_namespace = "quorate-system"}),
      actor_(client_, cert_store_, connect ? connect : ConnectorTo(etcd), clock, random_, {}),
      world_(*this),
      events_(client_, clock, {}),
      controller_({client_, client_, clock, events_, "registry/quorate"}, world_, metrics_, {}) {
  api.Put(resources::kNamespaces, kube::MakeObject(resources::kNamespaces, {"", kRef.ns}));
  Json cluster = kube::MakeObject(resources::kEtcdClusters, kRef);
  cluster["spec"] = {{"replicas", replicas},
                     {"version", "0.1.0"},
                     {"tls", {{"mode", std::string(api::Word(tls))}}}};
  api.Put(resources::kEtcdClusters, cluster);
}

void OperatedCluster::Pass() {
  if (!api.stopped()) static_cast<void>(controller_.Reconcile(kRef));
  nodes.Tick();
  clock.Advance(std::chrono::seconds(1));
}

Result<plan::Observed> OperatedCluster::World::Observe(const plan::Desired& desired,
                                                       kube::Reader& reader) {
  auto observed = all_.observer_.Observe(desired, reader);
  if (!observed.ok()) all_.errors.push_back(observed.error().message);
  if (observed.ok() && all_.after_look) all_.after_look(*observed);
  return observed;
}

quorate::Status OperatedCluster::World::Act(const plan::Desired& desired,
                                            const plan::Observed& observed,
                                            const plan::Step& step) {
  all_.steps.push_back(plan::Describe(step));
  if (all_.before_step) all_.before_step(step);
  quorate::Status done = all_.actor_.Act(desired, observed, step);
  if (!done.ok()) all_.errors.push_back(all_.steps.back() + ": " + done.error().message);
  return done;
}

void OperatedCluster::DeleteInForeground() {
  kube::DeleteOptions options;
  options.propagation = kube::Propagation::kForeground;
  static_cast<void>(client_.Delete(resources::kEtcdClusters, kRef, options));
}

void OperatedCluster::CreateAgain(const Json& bootstrap) {
  Json cluster = kube::MakeObject(resources::kEtcdClusters, kRef);
  cluster["spec"] = {
      {"replicas", 3}, {"version", "0.1.0"}, {"tls", {{"mode", "None"}}}, {"bootstrap", bootstrap}};
  api.Put(resources::kEtcdClusters, cluster);
}

bool OperatedCluster::IsReady() {
  const Json status = Status();
  for (const Json& condition : status.value("conditions", Json::array())) {
    if (kube::Text(condition, "/type") != "Ready") continue;
    const Json object = api.Peek(resources::kEtcdClusters, kRef);
    return kube::Text(condition, "/status") == "True" &&
           kube::Number(status, "/readyReplicas") == kube::Number(object, "/spec/replicas");
  }
  return false;
}

bool OperatedCluster::Converge(int passes) {
  for (int i = 0; i < passes; ++i) {
    Pass();
    if (IsReady()) return true;
  }
  return false;
}

void OperatedCluster::ChangeSpec(const std::function<void(Json& spec)>& change) {
  api.Mutate(resources::kEtcdClusters, kRef, [&](Json& object) {
    change(object["spec"]);
    object["metadata"]["generation"] = kube::Number(object, "/metadata/generation") + 1;
  });
  Pass();  // the status must not be Ready for the spec before
}

std::vector<std::string> OperatedCluster::MemberNames() const {
  std::vector<std::string> names;
  for (const Json& pod : api.All(resources::kPods, "db")) names.push_back(kube::Name(pod));
  return names;
}

Json OperatedCluster::Pod(const std::string& name) const {
  return api.Peek(resources::kPods, {"db", name});
}

Json OperatedCluster::Status() const {
  const Json object = api.Peek(resources::kEtcdClusters, kRef);
  return object.is_object() && object.contains("status") ? object["status"] : Json::object();
}

std::string OperatedCluster::Trouble() const {
  std::string text;
  for (const std::string& violation : etcd.violations()) text += "violation: " + violation + "\n";
  for (std::size_t i = steps.size() > 15 ? steps.size() - 15 : 0; i < steps.size(); ++i) {
    text += "step: " + steps[i] + "\n";
  }
  for (std::size_t i = errors.size() > 5 ? errors.size() - 5 : 0; i < errors.size(); ++i) {
    text += "error: " + errors[i] + "\n";
  }
  return text + Status().dump(1);
}

}  // namespace quorate::op::act
