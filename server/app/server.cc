#include "server/app/server.h"

#include <atomic>
#include <chrono>
#include <csignal>
#include <cstdlib>
#include <utility>

#include "foundation/base/etcd_errors.h"
#include "foundation/base/log.h"
#include "foundation/base/strings.h"
#include "foundation/io/real_clock.h"
#include "foundation/io/real_disk.h"
#include "foundation/io/real_random.h"
#include "foundation/net/this_machine.h"
#include "server/api/admission/quota_enforcer.h"
#include "server/app/authentication.h"
#include "server/app/client_api.h"
#include "server/app/counting_observer.h"
#include "server/app/make_guard.h"
#include "server/app/node_loop.h"
#include "server/app/node_network.h"
#include "server/app/process_services.h"
#include "server/app/room_options.h"
#include "server/boot/boot.h"
#include "server/boot/damage_marker.h"
#include "server/duties/periodic_tasks.h"
#include "server/duties/publication.h"
#include "server/duties/reserve_monitor.h"
#include "server/guard/cluster_rollback.h"
#include "server/guard/ownership.h"
#include "server/listeners/member_tls.h"
#include "server/listeners/plaintext_peers.h"
#include "server/listeners/ports.h"
#include "server/node/driver.h"
#include "server/peerclient/peer_client.h"
#include "server/process/background.h"
#include "server/process/name_lookup.h"
#include "server/process/reader_threads.h"
#include "server/process/resource_limits.h"
#include "server/process/run_after.h"
#include "server/process/termination.h"
#include "server/process/thread_counts.h"
#include "server/statemachine/machine.h"
#include "server/statemachine/replay.h"

namespace quorate::server::app {
namespace {

void TellServiceManager() {
  const char* manager = std::getenv("NOTIFY_SOCKET");
  const Status told = net::NotifyServiceManager(manager == nullptr ? "" : manager, "READY=1");
  if (!told.ok()) {
    log::Warn("failed to notify systemd of readiness", {{"error", told.error().message}});
  }
}

}  // namespace

// The functions stand in the order in which a member goes through them.
struct Server::Impl {
  struct Threads {
    const std::size_t cpus = process::CountReaderCpus(process::CountUsableCpus());
    process::ReaderThreads readers{cpus};
    process::Background background{"background", 2};
    process::Background log_chores{"log-chores", 1};
  };

  explicit Impl(config::Options given) : options(std::move(given)) {}
  ~Impl() { Stop(); }

  std::optional<guard::ExitReason> Start();
  std::optional<guard::ExitReason> OpenTls();
  std::optional<guard::ExitReason> BindPorts();
  // known: receives the other members, from the log or, for a fresh member, from its formation.
  std::optional<guard::ExitReason> OpenData(node::PeerUrls& known);
  std::optional<guard::ExitReason> OpenState(boot::Boot& boot);
  void MakeNetwork(const boot::Boot& boot);
  std::optional<guard::ExitReason> OpenNode(boot::Boot& boot);
  void MakeApi(const boot::Boot& boot);
  http::HttpServer::Handler PeerHandler();
  std::optional<guard::ExitReason> AwaitRollback();
  std::optional<guard::ExitReason> Greet(const node::PeerUrls& known);
  void StartNode();
  void Run();
  void FinishRollback();
  void ServeClients();

  void ServeOn();
  void Stop(bool flush = true);
  void CloseClients();
  void StopNode();
  void EndConnections();
  void CloseData(bool flush);

  const config::Options options;
  const boot::MemberBudget budget = boot::ReadMemberBudget(options);
  process::Termination termination;
  io::RealClock clock;
  io::RealRandom random;
  io::RealDisk disk;
  CountingObserver observer{options.warning_apply_duration};

  // In the order in which they are made, each from those above it; only `services` gets its parts
  // later. After a failed start, those that were not made yet are null.
  listeners::MemberTls tls;
  std::unique_ptr<listeners::Ports> ports;
  std::unique_ptr<peerclient::PeerClient> peers;
  std::unique_ptr<Threads> threads;
  std::unique_ptr<io::File> lock;
  std::unique_ptr<guard::IncarnationLog> incarnation_log;
  ProcessServices services;
  std::unique_ptr<auth::Tokens> tokens;
  std::unique_ptr<statemachine::Machine> machine;
  std::unique_ptr<NodeNetwork> network;
  std::unique_ptr<node::Driver> driver;
  std::unique_ptr<ClientApi> client_api;
  std::unique_ptr<guard::Guard> guard;
  std::unique_ptr<duties::PeriodicTasks> duties;
  std::unique_ptr<NodeLoop> node_loop;
  std::unique_ptr<duties::Publication> publication;
  std::atomic<bool> serves_clients = false;
  bool stopped = false;
};

std::optional<guard::ExitReason> Server::Impl::Start() {
  if (auto failed = OpenTls()) return failed;
  if (auto failed = BindPorts()) return failed;
  node::PeerUrls known;
  if (auto failed = OpenData(known)) return failed;
  ports->AnswerPeers(PeerHandler());
  ports->ServePeers();
  ports->ServeMetrics();
  if (auto failed = AwaitRollback()) return failed;
  if (auto failed = Greet(known)) return failed;
  Run();
  return std::nullopt;
}

std::optional<guard::ExitReason> Server::Impl::OpenTls() {
  auto made = listeners::MakeMemberTls(options);
  if (auto* failed = std::get_if<guard::ExitReason>(&made)) return std::move(*failed);
  tls = std::move(std::get<listeners::MemberTls>(made));
  return std::nullopt;
}

std::optional<guard::ExitReason> Server::Impl::BindPorts() {
  const auto port_options = PortOptions(options, budget, tls);
  if (!port_options.ok())
    return guard::ExitReason{ExitCode::kStartFailed, port_options.error().message};
  auto bound = listeners::Ports::Bind(*port_options);
  if (!bound.ok()) return guard::ExitReason{ExitCode::kStartFailed, bound.error().message};
  ports = std::move(*bound);
  peers = std::make_unique<peerclient::PeerClient>(ports->peer_loop(), tls.to_peers);
  threads = std::make_unique<Threads>();
  log::Info("started the network threads", {{"count", port_options->network_threads}});
  log::Info("started the reader pool", {{"cpus", threads->cpus}});
  return std::nullopt;
}

std::optional<guard::ExitReason> Server::Impl::OpenData(node::PeerUrls& known) {
  // A wrong flag must be found before a directory of etcd is imported.
  auto made = MakeTokens(options, disk, clock, random);
  if (!made.ok()) return guard::ExitReason{ExitCode::kBadConfiguration, made.error().message};
  tokens = std::move(*made);
  const auto pause = [this](std::chrono::milliseconds time) { return termination.Pause(time); };
  const boot::AskMembers ask = [&](const boot::MembersQuestion& question,
                                   const boot::TakeAnswer& take) {
    ports->ServePeers();  // members that form the cluster with us ask as well
    peers->AskMembers(question, take, pause);
  };
  const process::NameLookup look_up([this] { return termination.Pause(std::chrono::seconds(1)); });
  const boot::FindMembers find = [&](bool again) {
    return discovery::FindCluster(options.discovery,
                                  {.name = options.name,
                                   .peer_urls = options.initial_advertise_peer_urls,
                                   .cluster_token = options.initial_cluster_token,
                                   .again = again},
                                  {.loop = ports->peer_loop(), .pause = pause, .look_up = look_up});
  };
  auto booted = boot::BootMember(options, disk, ask, find, look_up, pause);
  if (auto* failed = std::get_if<guard::ExitReason>(&booted)) {
    return failed->code == ExitCode::kOk ? termination.Wait() : *failed;  // for the signal's number
  }
  boot::Boot& boot = std::get<boot::Boot>(booted);
  lock = std::move(boot.lock);
  incarnation_log = std::move(boot.incarnation_log);
  if (auto failed = OpenState(boot)) return failed;
  peers->SetCluster(boot.cluster, boot.self);
  MakeNetwork(boot);
  for (const membership::Member& member : boot.known_members) {
    if (member.id != boot.self) known[member.id] = member.peer_urls;
  }
  network->UpdatePeers(known);
  for (const membership::Member& member : boot.committed_members) {
    if (member.id != boot.self) known[member.id] = member.peer_urls;
  }
  if (auto failed = OpenNode(boot)) return failed;
  MakeApi(boot);
  return std::nullopt;
}

std::optional<guard::ExitReason> Server::Impl::OpenState(boot::Boot& boot) {
  const Status intact = boot::DamageMarker(disk, options.data_dir).VerifyIfMarked(*boot.backend);
  if (!intact.ok()) return boot::ToExitReason(intact.error());
  auto machine_options = MakeMachineOptions(options, budget, {boot.cluster, boot.self});
  machine_options.observer = &observer;
  machine_options.reader_pool = &threads->readers;
  machine_options.wake = [this] { driver->Post([] {}); };
  auto opened = statemachine::Machine::Open(machine_options, std::move(boot.backend), clock,
                                            services, *tokens);
  if (!opened.ok()) return boot::ToExitReason(boot::DescribeDamage(opened.error()));
  machine = std::move(*opened);
  const auto roster = machine->cluster().roster();
  if (statemachine::RemovedForGood(*roster, boot.self, boot.start)) {
    return guard::ExitReason{
        ExitCode::kRemoved,
        "the member has been permanently removed from the cluster; to use this machine "
        "again, add a new member and start it with an empty data directory"};
  }
  return guard::RefuseForeignName(options.name, *roster, boot.start, boot.self, options.data_dir);
}

void Server::Impl::MakeNetwork(const boot::Boot& boot) {
  network = std::make_unique<NodeNetwork>(
      PeerOptions(options, {boot.cluster, boot.self}, tls.to_peers),
      NodeNetwork::Parts{
          .loop = &ports->peer_loop(),
          .clock = &clock,
          .disk = &disk,
          .background =
              [this](std::function<void()> task) {
                return threads->background.Run(std::move(task));
              },
          .cluster = &machine->cluster(),
          .counters = &observer.counters(),
          .end = [this](guard::ExitReason reason) { termination.End(std::move(reason)); }});
}

std::optional<guard::ExitReason> Server::Impl::OpenNode(boot::Boot& boot) {
  node::Driver::Parts parts;
  parts.self = boot.self;
  parts.start = std::move(boot.start);
  parts.mark = boot.mark;
  parts.log = LogParts(options);
  parts.log.writer = std::move(boot.writer);
  parts.log.disk = &disk;
  parts.log.background = [this](std::function<void()> chore) {
    threads->log_chores.Run(std::move(chore));
  };
  parts.state_machine = machine.get();
  parts.network = network.get();
  parts.clock = &clock;
  parts.random = &random;
  parts.observer = &observer;
  parts.on_exit = [this](node::Exit exit, const std::string& text) {
    const guard::ExitReason reason{exit, text};
    if (exit == node::Exit::kDataRolledBack) guard::RecordVerdictOrLog(*incarnation_log, reason);
    const boot::DamageMarker marker(disk, options.data_dir);
    termination.End(marker.RecordDamage(machine->backend()).value_or(reason));
  };
  auto opened = node::Driver::Open(std::move(parts), NodeOptions(options, budget));
  if (!opened.ok()) return boot::ToExitReason(opened.error());
  driver = std::move(*opened);
  services.SetParts({.loop = &ports->peer_loop(),
                     .disk = &disk,
                     .background = &threads->background,
                     .transport = &network->transport(),
                     .cluster = &machine->cluster(),
                     .driver = driver.get(),
                     .tokens = tokens.get()});
  machine->SetWaiters(&services);
  network->SetIsolated(incarnation_log->rollback().pending);
  network->SetDriver(driver.get());
  return std::nullopt;
}

void Server::Impl::MakeApi(const boot::Boot& boot) {
  client_api = std::make_unique<ClientApi>(
      ClientApi::Parts{.identity = {boot.cluster, boot.self},
                       .limits = ApiLimits(options),
                       .memory = budget.clients,
                       .data_dir = options.data_dir,
                       .request_timeout = NodeOptions(options, budget).request_timeout(),
                       .election_timeout = options.election_timeout,
                       .drain_clients = options.drain_clients,
                       .clock = &clock,
                       .disk = &disk,
                       .ports = ports.get(),
                       .peers = peers.get(),
                       .transport = &network->transport(),
                       .machine = machine.get(),
                       .readers = &threads->readers,
                       .driver = driver.get(),
                       .tokens = tokens.get(),
                       .random = &random,
                       .counters = &observer.counters(),
                       .tls = tls,
                       .gateway = GatewayOptions(options),
                       .discovery_service = options.discovery_service});
  duties::MonitorReserve(ports->peer_loop(), threads->background, machine->applier().quota(),
                         boot.reserve, [this] { client_api->fitness_monitor().CheckNow(); });
  guard = MakeGuard(
      GuardParts{.loop = &ports->peer_loop(),
                 .peers = peers.get(),
                 .context = &client_api->context(),
                 .incarnation_log = incarnation_log.get(),
                 .background = &threads->background,
                 .observer = &observer,
                 .end = [this](guard::ExitReason reason) { termination.End(std::move(reason)); }},
      CorruptionOptions(options));
}

http::HttpServer::Handler Server::Impl::PeerHandler() {
  auto handler = listeners::MakePeerHandler(client_api->context(), network->transport(), *guard);
  const bool both = options.plaintext_peers && tls.peers != nullptr;
  if (!both) return handler;
  return listeners::RefuseNeedlessPlaintext(std::move(handler), machine->cluster(),
                                            options.initial_cluster);
}

std::optional<guard::ExitReason> Server::Impl::AwaitRollback() {
  const guard::RollbackState own = incarnation_log->rollback();
  if (!own.pending) return std::nullopt;
  const auto ask = [this](const std::vector<std::string>& urls, std::string body,
                          std::function<void(Result<std::string>)> done) {
    peers->PostTo(urls, guard::kRollbackPath, std::move(body), std::move(done));
  };
  // A member that waits replays its log and reports its position, which a quorum recovery needs.
  const auto pause = [this](std::chrono::milliseconds time) {
    StartNode();
    return termination.Pause(time) && !termination.HasEnded();
  };
  if (!guard::AwaitRollbackTurn(driver->status().self, own, own.other_voters, ask, clock, pause)) {
    return termination.Wait();
  }
  if (own.restored_copies) return std::nullopt;
  log::Warn("starting from a copy of the data directory", {{"label", own.label}});
  incarnation_log->DropVerdict();
  return std::nullopt;
}

// Runs before this member votes or acknowledges anything. After --force-new-cluster the log has no
// other members to ask.
std::optional<guard::ExitReason> Server::Impl::Greet(const node::PeerUrls& known) {
  const auto begun = guard->Begin(random.Next(), known, options.election_timeout);
  return begun.ok() ? *begun : boot::ToExitReason(begun.error());
}

void Server::Impl::StartNode() {
  if (node_loop != nullptr) return;
  node_loop = std::make_unique<NodeLoop>(ports->peer_loop(), *driver);
  node_loop->Start();
}

void Server::Impl::Run() {
  net::EventLoop& loop = ports->peer_loop();
  network->SetIsolated(false);
  StartNode();
  loop.Post([this, &loop] {
    duties = std::make_unique<duties::PeriodicTasks>(
        duties::PeriodicTasks::Parts{.loop = &loop,
                                     .clock = &clock,
                                     .context = &client_api->context(),
                                     .leader_watch = &client_api->leader_watch(),
                                     .peers = peers.get(),
                                     .election_timeout = options.election_timeout,
                                     .downgrade_interval = options.downgrade_check_time},
        CompactionOptions(options));
    duties->Start();
    guard->Start();
  });
  publication = std::make_unique<duties::Publication>(
      duties::Publication::Parts{.loop = &loop,
                                 .driver = driver.get(),
                                 .cluster = &machine->cluster(),
                                 .cluster_id = client_api->context().identity.cluster,
                                 .self = client_api->context().identity.member,
                                 .name = options.name,
                                 .client_urls = options.advertise_client_urls,
                                 .done = [this] { ServeClients(); }});
  publication->Begin();
  if (incarnation_log->rollback().pending) FinishRollback();
}

// A linearizable read succeeds only after a leader has committed an entry of its own term.
void Server::Impl::FinishRollback() {
  driver->Read(node::Consistency::kLinearizable, [this](const Status& read) {
    if (read.ok()) {
      incarnation_log->FinishRollback();
      if (incarnation_log->rollback().restored_copies) return;
      return log::Info("accepted the rollback of the whole cluster");
    }
    if (read.error().message == errors::kStopped) return;
    process::RunAfter(ports->peer_loop(), std::chrono::milliseconds(100),
                      [this] { FinishRollback(); });
  });
}

void Server::Impl::ServeClients() {
  log::Info("ready to serve client requests");
  client_api->context().OnLoop([](const api::State& state) { state.quotas->Refresh(state); });
  client_api->fitness_monitor().Start();
  serves_clients = true;
  ports->ServeClients();
  log::Info("serving client traffic", {{"urls", strings::Join(options.listen_client_urls, ",")}});
  TellServiceManager();
}

// Another signal ends this. A member that is still joining has no clients to wait for.
void Server::Impl::ServeOn() {
  const auto delay = std::chrono::ceil<std::chrono::milliseconds>(options.shutdown_delay);
  if (delay.count() > 0 && serves_clients) termination.Pause(delay);
}

// server.h says why the parts end in this order.
void Server::Impl::Stop(bool flush) {
  if (std::exchange(stopped, true)) return;
  if (ports != nullptr) {
    CloseClients();
    StopNode();
    EndConnections();
    CloseData(flush);
  }
  log::Info("closed server");
}

void Server::Impl::CloseClients() {
  if (client_api != nullptr) client_api->fitness_monitor().Stop();
  ports->CloseClients();
}

void Server::Impl::StopNode() {
  ports->peer_loop().RunSync([this] {
    if (duties != nullptr) duties->Stop();
    if (guard != nullptr) guard->Stop();
  });
  if (node_loop != nullptr) node_loop->Stop();
  if (client_api != nullptr) ports->peer_loop().RunSync([this] { client_api->EndWaitingCalls(); });
}

void Server::Impl::EndConnections() {
  ports->DrainClients();
  if (network != nullptr) network->Stop();
  ports->DrainPeers();
  if (client_api != nullptr) client_api->Stop();
  threads->readers.Stop();
  threads->background.Stop();
  threads->log_chores.Stop();
  ports->peer_loop().RunSync([this] {
    duties.reset();
    guard.reset();
  });
  network.reset();
  peers.reset();
  ports->Stop();
}

void Server::Impl::CloseData(bool flush) {
  bool flush_failed = false;
  if (machine != nullptr && flush) {
    const Status flushed = machine->Close();
    flush_failed = !flushed.ok();
    if (flush_failed)
      log::Warn("failed to flush the database", {{"error", flushed.error().message}});
  }
  if (incarnation_log != nullptr) {
    const Status saved = incarnation_log->SaveChanges();
    if (!saved.ok()) {
      log::Warn("failed to save the incarnation log", {{"error", saved.error().message}});
    }
  }
  node_loop.reset();
  driver.reset();
  // RocksDB sleeps for a second after a failed flush. An exiting process need not wait for that, so
  // the destructor closes the database.
  if (flush_failed) return;
  machine.reset();
  lock.reset();
}

Server::Server(config::Options options) : impl_(std::make_unique<Impl>(std::move(options))) {}
Server::~Server() = default;

std::optional<guard::ExitReason> Server::Start() {
  return impl_->Start();
}
guard::ExitReason Server::Wait() {
  guard::ExitReason ending = impl_->termination.Wait();
  if (signal() == SIGTERM) impl_->ServeOn();
  // After a fatal error the data may be wrong, so no further call is served.
  if (ending.code == ExitCode::kOk && !impl_->termination.HasEnded()) {
    impl_->CloseClients();
    impl_->ports->FinishCalls();
  }
  // The last flush only shortens the next start. On a full disk it would fail, and it can abort the
  // process: queued behind other atomic flushes, it can leave one of them a column family without
  // memtables, which RocksDB 7.8 asserts against when it rolls that flush back.
  if (ending.code == ExitCode::kDiskFull) impl_->Stop(/*flush=*/false);
  return ending;
}
void Server::Stop() {
  impl_->Stop();
}
int Server::signal() const {
  return impl_->termination.signal();
}

}  // namespace quorate::server::app
