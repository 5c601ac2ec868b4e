#include "tests/operator/app/scene.h"

#include <algorithm>
#include <utility>

#include "foundation/base/bytes.h"

namespace quorate::op::app {
namespace {

using kube::Json;
namespace resources = kube::resources;

// The report of every backup pod, regardless of its command.
constexpr const char* kResolution =
    R"({"newestRevision":7,"points":[{"location":"default/a/u/20260101T000000Z-7","revision":7,)"
    R"("timeline":"initial","time":"2023-11-14T22:13:20Z","abandoned":false}]})";
constexpr const char* kReport =
    R"({"location":"default/a/u/20260101T000000Z-7","revision":7,"member":"a-1","clusterId":"abc",)"
    R"("serverVersion":"3.6.0","sha256":"00","sizeBytes":100,"storedBytes":40,"ok":true,)"
    R"("verified":"hashkv","hash":"815","contentHash":"815"})";

// What a member's own status endpoint would report.
MemberReport AnswerOf(sim::EtcdServers& etcd, const std::string& url) {
  const auto status = etcd.Connect({url}, "root")->StatusOfAll({url}, {}).front();
  if (!status.ok()) return {};
  MemberReport answer;
  answer.version = "0.1.0";
  answer.disk_free_bytes = answer.disk_total_bytes = std::int64_t{1} << 40;
  plan::ServerFacts& server = answer.server;
  server.read_only = true;  // has an effect only if the spec asks for it
  server.id = MemberId{status->header().member_id()};
  server.cluster_id = ClusterId{status->header().cluster_id()};
  server.leader = MemberId{status->leader()};
  server.term = server.log_term = Term{status->raftterm()};
  server.applied = server.log_index = LogIndex{status->raftappliedindex()};
  server.learner = status->islearner();
  server.version = answer.version;
  server.revision = status->header().revision();
  if (status->leader() != 0) return answer;
  const auto list = etcd.Connect({url}, "root")->MemberList(/*linearizable=*/false, {});
  if (!list.ok()) return answer;
  for (const etcdserverpb::Member& member : list->members()) {
    if (!member.islearner()) answer.voters[ToHex(member.id())] = member.peerurls(0);
  }
  return answer;
}

// Fails the calls to the pods named in `closed`.
class ClientPortFilter final : public etcdclient::Client {
 public:
  ClientPortFilter(std::unique_ptr<etcdclient::Client> next, const std::set<std::string>& closed)
      : next_(std::move(next)), closed_(closed) {}

  Status Unary(const etcdclient::Method& method, const google::protobuf::MessageLite& request,
               google::protobuf::MessageLite& response,
               const etcdclient::CallOptions& options) override {
    TRY(CheckPort(options));
    return next_->Unary(method, request, response, options);
  }
  Result<std::unique_ptr<etcdclient::Stream>> Open(
      const etcdclient::Method& method, const etcdclient::CallOptions& options) override {
    TRY(CheckPort(options));
    return next_->Open(method, options);
  }
  std::vector<std::string> endpoints() const override { return next_->endpoints(); }
  void SetEndpoints(std::vector<std::string> all) override { next_->SetEndpoints(std::move(all)); }

 private:
  Status CheckPort(const etcdclient::CallOptions& options) const {
    if (closed_.empty()) return {};
    const auto is_closed = [&](const std::string& url) {
      const std::size_t host = url.rfind('/') + 1;
      return closed_.contains(url.substr(host, url.find('.') - host));
    };
    const bool fails = options.endpoint.empty() ? std::ranges::all_of(endpoints(), is_closed)
                                                : is_closed(options.endpoint);
    if (fails) return Error{Code::kDeadlineExceeded, "context deadline exceeded"};
    return {};
  }

  const std::unique_ptr<etcdclient::Client> next_;
  const std::set<std::string>& closed_;
};

}  // namespace

Scene::Scene(std::uint64_t seed, const MakeServers& make_servers)
    : random_(seed),
      api(clock_, seed),
      other_servers_(make_servers ? make_servers(clock_) : nullptr),
      servers_(other_servers_ ? *other_servers_ : etcd) {
  nodes.run_job = [](const Json& pod) -> std::optional<sim::EtcdWorld::Exit> {
    const bool goes_on = kube::Text(pod, "/spec/containers/0/name") == "archive";
    if (goes_on) return std::nullopt;
    if (kube::Text(pod, "/spec/containers/0/command/2") == "resolve")
      return sim::EtcdWorld::Exit{0, kResolution};
    return sim::EtcdWorld::Exit{0, kReport};
  };
  StartOperator();
}

std::unique_ptr<Scene::Process> Scene::MakeOperator() {
  const std::string name = "op" + std::to_string(++starts_);
  auto process = std::make_unique<Process>();
  process->faults = std::make_unique<FaultInjector>(api, servers_);
  WiringOptions wiring;
  wiring.options.leader_elect = leader_elect;
  wiring.options.pod_name = name;
  wiring.identity = name;
  wiring.image = own_image;
  wiring.options.pod_namespace = operator_namespace;
  wiring.options.namespaces = watched_namespaces;
  wiring.lease_namespace = "default";
  wiring.members_by_pod_ip = false;
  wiring.connect = [this, faults = process->faults.get()](
                       etcdclient::Options options) -> Result<std::unique_ptr<etcdclient::Client>> {
    return std::unique_ptr<etcdclient::Client>(
        std::make_unique<ClientPortFilter>(faults->Connect(std::move(options)), closed_ports_));
  };
  wiring.ask_versions = [this](const std::vector<std::string>& urls) {
    std::vector<MemberReport> answers;
    answers.reserve(urls.size());
    for (const std::string& url : urls) {
      answers.push_back(AnswerOf(servers_, url));
      if (amend_answer) amend_answer(answers.back());
    }
    return answers;
  };
  wiring.ask_archive = [this](const std::string&) {
    return archiver_status ? archiver_status() : "";
  };
  process->wiring = std::make_unique<Wiring>(*process->faults, clock_, random_, wiring);
  return process;
}

void Scene::StartOperator() {
  if (operators_.empty()) operators_.emplace_back();
  operators_.front().reset();
  operators_.front() = MakeOperator();
}

void Scene::StopOperator() {
  operators_.front().reset();
}

void Scene::StartSecondOperator() {
  operators_.push_back(MakeOperator());
}

// A real server opens its client port when it first reaches a quorum, and then keeps it open.
void Scene::UpdateClientPorts() {
  std::erase_if(open_ports_, [&](const std::string& uid) { return !servers_.Running(uid); });
  closed_ports_.clear();
  const auto pods = api.List(resources::kPods, cluster_ref.ns);
  const auto is_ready = [&](const auto& pod) { return servers_.Ready(kube::Uid(pod->json())); };
  for (const auto& pod : pods) {
    const std::string uid = kube::Uid(pod->json());
    if (blocks_client_ports) closed_ports_.insert(kube::Name(pod->json()));
    if (open_ports_.contains(uid) || !servers_.Running(uid)) continue;
    if (std::ranges::any_of(pods, is_ready)) {
      open_ports_.insert(uid);
    } else {
      closed_ports_.insert(kube::Name(pod->json()));
    }
  }
}

void Scene::Second() {
  nodes.Tick();
  UpdateClientPorts();
  for (auto& process : operators_) {
    if (!process) continue;
    rests = process->wiring->loops().Pump() && rests;
    if (!api.stopped() && !process->faults->ended()) continue;
    ++deaths;
    process.reset();
    api.Resume();
    process = MakeOperator();
  }
  if (after_each_second) after_each_second();
  clock_.Advance(std::chrono::seconds(1));
}

bool Scene::Until(const std::function<bool()>& condition, int seconds) {
  for (int i = 0; i < seconds && rests && !condition(); ++i) Second();
  return rests && condition();
}

void Scene::Pass(int seconds) {
  for (int i = 0; i < seconds; ++i) Second();
}

void Scene::Apply(int replicas) {
  if (Cluster().is_null()) {
    Put(resources::kEtcdClusters, cluster_ref.name,
        {{"replicas", replicas}, {"version", "0.1.0"}, {"tls", {{"mode", "None"}}}});
    return;
  }
  ChangeSpec([&](Json& spec) { spec["replicas"] = replicas; });
}

void Scene::Put(const kube::Resource& resource, const std::string& name, Json spec) {
  Json object = kube::MakeObject(resource, {cluster_ref.ns, name});
  object["spec"] = std::move(spec);
  api.Put(resource, object);
}

void Scene::ChangeSpec(const std::function<void(Json& spec)>& change) {
  api.Mutate(resources::kEtcdClusters, cluster_ref, [&](Json& cluster) {
    change(cluster["spec"]);
    cluster["metadata"]["generation"] = kube::Number(cluster, "/metadata/generation") + 1;
  });
}

void Scene::Annotate(const std::string& key, const std::string& value) {
  api.Mutate(resources::kEtcdClusters, cluster_ref,
             [&](Json& cluster) { cluster["metadata"]["annotations"][key] = value; });
}

Json Scene::Cluster() const {
  return api.Peek(resources::kEtcdClusters, cluster_ref);
}

Json Scene::Get(const kube::Resource& resource, const std::string& name) const {
  return api.Peek(resource, {cluster_ref.ns, name});
}

std::string Scene::Condition(const std::string& type) const {
  return ConditionOf(resources::kEtcdClusters, cluster_ref.name, type);
}

std::string Scene::ConditionOf(const kube::Resource& resource, const std::string& name,
                               const std::string& type) const {
  const auto object = api.Find(resource, {cluster_ref.ns, name});
  const Json* all = object ? kube::Find(object->json(), "/status/conditions") : nullptr;
  if (all == nullptr) return "";
  for (const Json& condition : *all) {
    if (condition["type"] == type) return kube::Text(condition, "/status");
  }
  return "";
}

bool Scene::Settled(std::size_t voters) const {
  const auto cluster = api.Find(resources::kEtcdClusters, cluster_ref);
  if (!cluster || Condition("Ready") != "True") return false;
  const auto members = servers_.members();
  const auto is_voter = [](const auto& member) { return !member.learner && !member.name.empty(); };
  return members.size() == voters && std::ranges::all_of(members, is_voter) &&
         Condition("Progressing") != "True" &&
         kube::Number(cluster->json(), "/status/readyReplicas") ==
             static_cast<std::int64_t>(voters);
}

std::string Scene::Diagnostics() const {
  const Json cluster = Cluster();
  const Json* status = kube::Find(cluster, "/status");
  std::string told = (status == nullptr ? "no status" : status->dump(1)) + "\n";
  for (const kube::Resource& resource :
       {resources::kEtcdBackups, resources::kEtcdRestores, resources::kEtcdTasks}) {
    for (const auto& object : api.List(resource, cluster_ref.ns)) {
      const Json* own = kube::Find(object->json(), "/status");
      told += kube::Name(object->json()) + ": " + (own ? own->dump() : "no status") + "\n";
    }
  }
  return told + Violations();
}

std::string Scene::Violations() const {
  std::string all;
  for (const std::string& one : servers_.violations()) all += one + "\n";
  return all;
}

std::vector<std::string> Scene::Names(const kube::Resource& resource) const {
  std::vector<std::string> names;
  for (const auto& object : api.List(resource, cluster_ref.ns)) {
    names.push_back(kube::Name(object->json()));
  }
  return names;
}

std::map<std::string, std::uint64_t> Scene::Ids() const {
  std::map<std::string, std::uint64_t> ids;
  for (const auto& member : servers_.members()) ids[member.name] = member.id;
  return ids;
}

}  // namespace quorate::op::app
