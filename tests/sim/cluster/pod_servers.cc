#include "tests/sim/cluster/pod_servers.h"

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <variant>

#include "foundation/etcdclient/retry.h"
#include "server/app/room_options.h"
#include "server/boot/formation.h"
#include "server/config/parse.h"
#include "server/config/validate.h"
#include "server/guard/ownership.h"
#include "server/process/exit.h"
#include "tests/server/api/test_call.h"
#include "tests/sim/cluster/clients.h"
#include "tests/sim/cluster/cluster.h"
#include "tests/sim/cluster/member_api.h"

namespace quorate::sim::cluster {
namespace {

using etcdclient::Method;
using google::protobuf::MessageLite;
using op::kube::Json;
using std::chrono::milliseconds;
using std::chrono::seconds;
using Exit = EtcdServers::Exit;

// How long boot::Form asks other members before it gives up.
constexpr auto kJoinPatience = seconds(20);
constexpr auto kCallStep = milliseconds(1);
constexpr auto kCallPause = milliseconds(100);  // between two rounds over the endpoints
constexpr auto kCallPatience = seconds(5);      // as etcdclient::Options has it
constexpr int kFailuresMax = 3;                 // of the readiness probe
// A run has only hundreds of writes. Every second run truncates the log aggressively, so that
// members must send snapshots.
constexpr std::uint64_t kWritesCountAs = 100;

// The faults injected while the operator runs. Omitted are faults that need a machine to stay off
// for a while, which the kubelet would start again, and what an administrator does.
constexpr std::array kFaults = {
    FaultKind::kLoss,       FaultKind::kDuplicate, FaultKind::kReorder,   FaultKind::kDelay,
    FaultKind::kLongDelay,  FaultKind::kCutOneWay, FaultKind::kCutPair,   FaultKind::kPartition,
    FaultKind::kTopology,   FaultKind::kFlap,      FaultKind::kSwizzle,   FaultKind::kNarrow,
    FaultKind::kReset,      FaultKind::kHalfOpen,  FaultKind::kDamage,    FaultKind::kCutFrame,
    FaultKind::kCrash,      FaultKind::kKill,      FaultKind::kCrashAtIo, FaultKind::kCrashLoop,
    FaultKind::kKillAll,    FaultKind::kPause,     FaultKind::kSlowCpu,   FaultKind::kSyncError,
    FaultKind::kReadError,  FaultKind::kFull,      FaultKind::kSlowDisk,  FaultKind::kStall,
    FaultKind::kBitFlip,    FaultKind::kWallJump,  FaultKind::kFreeze,    FaultKind::kDrift,
    FaultKind::kMoveLeader, FaultKind::kCompact};

Plan PlanOf(std::uint64_t seed) {
  Prng random(seed);
  Plan plan;
  plan.seed = seed;
  plan.voters = 0;
  plan.framed = random.Chance(500);
  plan.clients = 2;
  plan.watchers = 1;
  plan.leases = 1;
  plan.keys = 1 + static_cast<int>(random.Below(8));
  plan.think = milliseconds(200 + random.Below(400));
  return plan;
}

// "https://a.b.c.svc:2379" -> "a.b.c.svc"
std::string HostOf(const std::string& url) {
  const std::size_t scheme = url.find("://");
  const std::size_t begin = scheme == std::string::npos ? 0 : scheme + 3;
  return url.substr(begin, url.find(':', begin) - begin);
}

std::variant<server::config::Options, Exit> ReadFlags(const Json& container) {
  std::vector<std::string> arguments;
  for (const Json& argument : container.value("args", Json::array())) {
    arguments.push_back(argument.get<std::string>());
  }
  std::map<std::string, std::string> variables;
  for (const Json& one : container.value("env", Json::array())) {
    variables[op::kube::Text(one, "/name")] = op::kube::Text(one, "/value");
  }
  auto outcome = server::config::ParseCommandLine(arguments, variables);
  if (!outcome.errors.empty()) {
    return Exit{outcome.errors.front().exit_code, outcome.errors.front().message};
  }
  if (const Status complete = server::config::Complete(outcome.options); !complete.ok()) {
    return Exit{static_cast<int>(ExitCode::kBadConfiguration), complete.error().message};
  }
  return std::move(outcome.options);
}

Exit ExitOf(const server::guard::ExitReason& ending) {
  return {static_cast<int>(ending.code), ending.message};
}

Exit ExitOf(const Member& member) {
  ExitCode code = member.unusable() ? ExitCode::kDataUnusable : ExitCode::kStartFailed;
  if (member.retired()) code = ExitCode::kRemoved;
  return {static_cast<int>(member.exit_seen().value_or(code)), member.why()};
}

// Probe: the kubelet's view of a server's readiness.
struct Probe {
  bool good = false;  // the last probe succeeded
  int failures = kFailuresMax;
};

struct Process {
  std::string host;  // "<pod>.<subdomain>.<namespace>", without what may follow
  std::string volume;
  server::config::Options options;
  Time started{0};
  Member* member = nullptr;  // null: still bootstrapping
  std::uint64_t life = 0;    // of the member
  std::unique_ptr<MemberApi> api;
  std::shared_ptr<Probe> probe = std::make_shared<Probe>();

  bool Lives() const { return api && member->up() && member->life() == life; }
  // The client port opens once the member has published its name.
  bool Serves() const {
    if (!Lives()) return false;
    const server::membership::Member* self =
        member->machine().cluster().roster()->Find(member->id());
    return self != nullptr && self->started();
  }
};

}  // namespace

struct PodServers::Impl {
  Impl(Clock& given, std::uint64_t seed, bool verbose)
      : clock(given), epoch(given.Now()), random(seed), cluster(PlanOf(seed), "", verbose) {}

  void CatchUp();
  void Pass(std::chrono::nanoseconds time) {
    clock.Advance(time);
    CatchUp();
  }

  std::optional<Exit> Begin(Process& process);
  Result<server::boot::RemoteCluster> AskMembersAt(const std::string& peer_url) const;
  std::optional<std::variant<server::boot::Formation, server::guard::ExitReason>> FindCluster(
      const Process& process);
  Member& Enter(const Process& process, const server::boot::Formation& formation);
  void Look(Process& process) const;
  void RetireRemoved();
  Process* Answering(const std::string& endpoint);
  Result<std::string> Call(const Process& process, const Method& method, const std::string& request,
                           Clock::Instant deadline);

  Clock& clock;
  const Clock::Instant epoch;
  Prng random;
  Cluster cluster;
  const bool cuts_log = random.Chance(500);
  bool formed = false;
  std::map<std::string, Process> processes;  // by pod uid
  std::map<std::string, MemberId> volumes;   // by PVC uid
  std::vector<MemberInfo> listed;            // result of the last member list
  std::vector<std::string> violations;
  std::uint64_t joined = 0;
};

void PodServers::Impl::CatchUp() {
  cluster.world().RunUntil(Time(clock.Now() - epoch));
  if (cluster.world().violation() && violations.empty()) {
    violations.push_back(*cluster.world().violation());
  }
}

// ---- processes ----

std::optional<Exit> PodServers::Impl::Begin(Process& process) {
  const auto volume = volumes.find(process.volume);
  if (volume == volumes.end()) {
    const auto found = FindCluster(process);
    if (!found) return std::nullopt;
    if (const auto* ending = std::get_if<server::guard::ExitReason>(&*found))
      return ExitOf(*ending);
    process.member = &Enter(process, std::get<server::boot::Formation>(*found));
  } else {
    process.member = cluster.Find(volume->second);
    const auto ending = server::guard::RefuseOtherCluster(process.options.expected_cluster_id,
                                                          cluster.id(), process.options.data_dir);
    if (ending) return ExitOf(*ending);
  }
  Member& member = *process.member;
  if (member.up()) {
    return Exit{static_cast<int>(ExitCode::kStartFailed),
                "the data directory is in use by another process"};
  }
  const auto budget = server::boot::MakeMemberBudget(process.options.cache_bytes, std::nullopt, 0);
  Settings settings{.node = server::app::NodeOptions(process.options, budget),
                    .machine = server::app::MakeMachineOptions(process.options, budget, {})};
  if (cuts_log) {
    settings.node.snapshot_count /= kWritesCountAs;
    settings.node.catch_up_entries /= kWritesCountAs;
  }
  member.Configure(settings);
  member.Boot();
  if (!member.up()) return ExitOf(member);
  process.life = member.life();
  process.api =
      std::make_unique<MemberApi>(member, cluster.id(), server::app::ApiLimits(process.options),
                                  [this](MemberId id) -> MemberApi* {
                                    for (auto& [uid, other] : processes) {
                                      if (other.Lives() && other.member->id() == id)
                                        return other.api.get();
                                    }
                                    return nullptr;
                                  });
  return std::nullopt;
}

// A member's answer to GET /members, without the wait for a list that the leader confirms.
Result<server::boot::RemoteCluster> PodServers::Impl::AskMembersAt(
    const std::string& peer_url) const {
  for (const auto& [uid, process] : processes) {
    const auto& urls = process.options.initial_advertise_peer_urls;
    if (!process.Lives() || std::ranges::find(urls, peer_url) == urls.end()) continue;
    return server::boot::RemoteCluster{cluster.id(),
                                       process.member->machine().cluster().roster()->List()};
  }
  return Error{Code::kUnavailable, "connection refused"};
}

// Returns nothing while the server would wait and retry. Here it retries on each tick, so that time
// also passes for the other members.
std::optional<std::variant<server::boot::Formation, server::guard::ExitReason>>
PodServers::Impl::FindCluster(const Process& process) {
  bool asks_again = false;
  const auto ask = [&](const server::boot::MembersQuestion& question,
                       const server::boot::TakeAnswer& take) {
    asks_again |= question.pause.count() > 0;
    for (const std::string& url : question.peer_urls) {
      if (take(url, AskMembersAt(url))) return;
    }
  };
  auto found = server::boot::Form(process.options, ask);
  const auto* ending = std::get_if<server::guard::ExitReason>(&found);
  const bool nobody = process.options.initial_cluster_existing && ending != nullptr &&
                      ending->code == ExitCode::kStartFailed;
  const bool patient = cluster.world().now() - process.started < kJoinPatience;
  if (ending != nullptr && (asks_again || nobody) && patient) return std::nullopt;
  return found;
}

Member& PodServers::Impl::Enter(const Process& process, const server::boot::Formation& formation) {
  if (!formed) {
    formed = true;
    cluster.SetId(formation.cluster);
    cluster.clients().Start();
  } else if (formation.cluster != cluster.id()) {
    cluster.world().Fail("operator: " + process.host + " formed a second cluster");
  }
  volumes[process.volume] = formation.self;
  joined += formation.joins ? 1U : 0U;
  if (Member* before = cluster.Find(formation.self)) {  // its first volume was lost early
    Directory nothing;
    nothing.disk = {{kDirectory, std::nullopt}, {kSnapshots, std::nullopt}};
    before->PutBack(nothing);
    return *before;
  }
  server::membership::Member self;
  self.id = formation.self;
  self.name = process.options.name;
  self.peer_urls = process.options.initial_advertise_peer_urls;
  self.client_urls = process.options.advertise_client_urls;
  std::set<MemberId> others;
  for (const server::membership::Member& member : formation.members) others.insert(member.id);
  others.erase(self.id);
  auto founders = formation.joins ? std::vector<server::membership::Member>() : formation.members;
  Member& member = cluster.Add(std::move(self), std::move(founders), std::move(others));
  member.LeaveStartsToOthers();
  return member;
}

void PodServers::Impl::Look(Process& process) const {
  process.member->DialOthers();
  if (!process.Serves()) return;
  Probe& probe = *process.probe;
  probe.failures = probe.good ? 0 : probe.failures + 1;
  probe.good = false;
  process.api->CheckReady([kept = process.probe](bool ready) { kept->good = ready; });
}

// Members that lost their volume and were removed are no longer part of the cluster.
void PodServers::Impl::RetireRemoved() {
  const Member* leader = cluster.Leader();
  if (leader == nullptr) return;
  const auto roster = cluster.Find(leader->id())->machine().cluster().roster();
  for (Member* member : cluster.Present()) {
    const bool has_volume = std::ranges::any_of(
        volumes, [&](const auto& volume) { return volume.second == member->id(); });
    if (!has_volume && roster->removed.contains(member->id())) member->Retire();
  }
}

PodServers::PodServers(Clock& clock, std::uint64_t seed, bool verbose)
    : impl_(std::make_unique<Impl>(clock, seed, verbose)) {}

PodServers::~PodServers() = default;

std::optional<Exit> PodServers::Start(const Json& pod, const std::string& claim_uid) {
  impl_->CatchUp();
  const Json* container = op::kube::Find(pod, "/spec/containers/0");
  if (container == nullptr) return Exit{1, "no container"};
  auto read = ReadFlags(*container);
  if (const auto* exit = std::get_if<Exit>(&read)) return *exit;
  Process process;
  process.host = op::kube::Name(pod) + "." + op::kube::Text(pod, "/spec/subdomain") + "." +
                 op::kube::Namespace(pod);
  process.volume = claim_uid;
  process.options = std::move(std::get<server::config::Options>(read));
  process.started = impl_->cluster.world().now();
  if (process.options.force_new_cluster) {
    impl_->cluster.world().Fail("operator: " + process.host +
                                " forces a new cluster, and gives up what it did not know");
  }
  const std::string uid = op::kube::Uid(pod);
  const auto exit = impl_->Begin(impl_->processes[uid] = std::move(process));
  if (exit) impl_->processes.erase(uid);
  return exit;
}

void PodServers::Stop(const std::string& pod_uid) {
  impl_->CatchUp();
  const auto process = impl_->processes.find(pod_uid);
  if (process == impl_->processes.end()) return;
  if (process->second.Lives()) {
    process->second.member->Crash(impl_->random.Chance(500) ? End::kPowerLoss : End::kProcess,
                                  std::nullopt);
  }
  impl_->processes.erase(process);
}

bool PodServers::Running(const std::string& pod_uid) const {
  return impl_->processes.contains(pod_uid);
}

bool PodServers::Ready(const std::string& pod_uid) const {
  const auto process = impl_->processes.find(pod_uid);
  return process != impl_->processes.end() && process->second.Serves() &&
         process->second.probe->failures < kFailuresMax;
}

std::map<std::string, Exit> PodServers::Tick() {
  impl_->CatchUp();
  std::map<std::string, Exit> exits;
  for (auto& [uid, process] : impl_->processes) {
    if (process.member == nullptr) {
      if (auto exit = impl_->Begin(process)) exits[uid] = std::move(*exit);
    } else if (!process.Lives()) {
      exits[uid] = ExitOf(*process.member);
    } else {
      impl_->Look(process);
    }
  }
  for (const auto& [uid, exit] : exits) impl_->processes.erase(uid);
  impl_->RetireRemoved();
  return exits;
}

void PodServers::EraseVolume(const std::string& claim_uid) {
  impl_->CatchUp();
  const auto volume = impl_->volumes.find(claim_uid);
  if (volume == impl_->volumes.end()) return;
  impl_->cluster.Find(volume->second)->Lose();
  impl_->volumes.erase(volume);
}

std::vector<EtcdServers::MemberInfo> PodServers::members() const {
  Member* teller = impl_->cluster.Leader();
  if (teller == nullptr) return impl_->listed;
  impl_->listed.clear();
  for (const server::membership::Member& member : teller->machine().cluster().roster()->List()) {
    impl_->listed.push_back(
        {member.id.value, member.peer_urls.front(), member.name, member.is_learner});
  }
  return impl_->listed;
}

const std::vector<std::string>& PodServers::violations() const {
  return impl_->violations;
}

// ---- calls ----

// Resolves an endpoint to a server. A Service name resolves to any ready server.
Process* PodServers::Impl::Answering(const std::string& endpoint) {
  const std::string host = HostOf(endpoint);
  const bool service = host.find("-client.") != std::string::npos;
  for (auto& [uid, process] : processes) {
    const bool named = host == process.host || host.starts_with(process.host + ".");
    const bool ready = process.probe->failures < kFailuresMax;
    if ((named || (service && ready)) && process.Serves()) return &process;
  }
  return nullptr;
}

Result<std::string> PodServers::Impl::Call(const Process& process, const Method& method,
                                           const std::string& request, Clock::Instant deadline) {
  const auto* handler = process.api->router().FindMethod(method.path);
  if (handler == nullptr) return process.api->router().UnknownMethod(method.path);
  const auto call = std::make_shared<server::api::TestCall>(method.path, request);
  handler->second.unary(call);
  while (!call->reply && !call->refusal) {
    if (!process.Lives()) return Error{Code::kUnavailable, "error reading from server: EOF"};
    if (clock.Now() >= deadline) {
      return Error{Code::kDeadlineExceeded, "context deadline exceeded"};
    }
    Pass(kCallStep);
  }
  if (call->refusal) return *call->refusal;
  return *call->reply;
}

class PodServers::Client final : public etcdclient::Client {
 public:
  Client(Impl& servers, std::vector<std::string> endpoints)
      : servers_(servers), endpoints_(std::move(endpoints)) {}

  Status Unary(const Method& method, const MessageLite& request, MessageLite& response,
               const etcdclient::CallOptions& options) override {
    servers_.CatchUp();
    const auto deadline = servers_.clock.Now() + options.timeout.value_or(kCallPatience);
    const auto targets =
        options.endpoint.empty() ? endpoints_ : std::vector<std::string>{options.endpoint};
    Error last{Code::kUnavailable, "connection refused"};
    while (true) {
      for (const std::string& endpoint : targets) {
        const Process* process = servers_.Answering(endpoint);
        if (process == nullptr) continue;
        auto answer = servers_.Call(*process, method, request.SerializeAsString(), deadline);
        if (answer.ok()) {
          if (response.ParseFromString(*answer)) return {};
          return Error{Code::kInternal, "cannot parse the response"};
        }
        last = answer.error();
        if (etcdclient::Decide(method, last, true, false) !=
            etcdclient::AfterFailure::kNextEndpoint)
          return last;
      }
      if (options.one_round) return last;
      if (servers_.clock.Now() >= deadline) {
        return Error{Code::kDeadlineExceeded, "context deadline exceeded: " + last.message};
      }
      servers_.Pass(kCallPause);
    }
  }
  Result<std::unique_ptr<etcdclient::Stream>> Open(const Method& /*method*/,
                                                   const etcdclient::CallOptions&) override {
    return Error{Code::kUnimplemented, "there are streams are not simulated"};
  }
  std::vector<std::string> endpoints() const override { return endpoints_; }
  void SetEndpoints(std::vector<std::string> endpoints) override {
    endpoints_ = std::move(endpoints);
  }

 private:
  Impl& servers_;
  std::vector<std::string> endpoints_;
};

std::unique_ptr<etcdclient::Client> PodServers::Connect(std::vector<std::string> endpoints,
                                                        std::string /*user*/) {
  return std::make_unique<Client>(*impl_, std::move(endpoints));
}

// ---- final checks ----

std::string PodServers::Disturb(std::uint64_t seed) {
  impl_->CatchUp();
  PlanOptions options;
  options.only = kFaults[seed % kFaults.size()];
  const Plan plan = MakePlan(seed, options);
  if (plan.faults.empty()) return "";
  Fault fault = plan.faults.front();
  fault.at = impl_->cluster.world().now();
  impl_->cluster.Inject(fault);
  return ToString(fault);
}

bool PodServers::HasDamagedMember() const {
  return std::ranges::any_of(members(), [this](const MemberInfo& info) {
    const Member* member = impl_->cluster.Find(MemberId{info.id});
    return member != nullptr && member->suspect();
  });
}

void PodServers::EndFaults() {
  impl_->CatchUp();
  impl_->cluster.EndFaults();
}

void PodServers::EndWrites() {
  impl_->CatchUp();
  impl_->cluster.clients().Heal();
}

bool PodServers::Agree() {
  if (!impl_->cluster.Converged()) return false;
  std::set<std::uint64_t> states;
  for (const MemberInfo& member : members()) {
    states.insert(HashState(impl_->cluster.Find(MemberId{member.id})->machine()));
  }
  if (states.size() > 1) impl_->cluster.world().Fail("equal state: the members differ at the end");
  return states.size() == 1;
}

void PodServers::Judge() {
  impl_->cluster.clients().Finish();
  impl_->CatchUp();
}

PodServers::Figures PodServers::figures() const {
  return {.answered = impl_->cluster.counts().answered,
          .starts = impl_->cluster.counts().boots,
          .added = impl_->joined,
          .trace = impl_->cluster.world().trace()};
}

std::string PodServers::Told() const {
  return impl_->cluster.WhyNotConverged() + "\n";
}

}  // namespace quorate::sim::cluster
