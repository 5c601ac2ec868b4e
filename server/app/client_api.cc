#include "server/app/client_api.h"

#include <functional>
#include <utility>

#include "server/api/admin/auth_service.h"
#include "server/api/admin/cluster_service.h"
#include "server/api/admin/diagnostics_service.h"
#include "server/api/admin/health_service.h"
#include "server/api/admin/maintenance_service.h"
#include "server/api/admission/quota_enforcer.h"
#include "server/api/caller_identity.h"
#include "server/api/coordination/election_service.h"
#include "server/api/coordination/lease_service.h"
#include "server/api/coordination/lock_service.h"
#include "server/api/kv/kv_service.h"
#include "server/api/kv/watch_service.h"
#include "server/api/monitoring/health.h"
#include "server/api/monitoring/info.h"
#include "server/etcd2/discovery_service.h"
#include "server/etcd2/members_handler.h"
#include "server/gateway/reflection.h"
#include "server/listeners/tls_status.h"

namespace quorate::server::app {

ClientApi::ClientApi(const Parts& parts)
    : client_snapshots_(ClientSnapshots::Parts{
          .new_view = [machine = parts.machine] { return machine->NewView(); },
          .installing = &parts.machine->installing(),
          .post = [driver = parts.driver](
                      std::function<void()> task) { driver->Post(std::move(task)); }}),
      environment_(ServerEnvironment::Parts{.self = parts.identity.member,
                                            .data_dir = parts.data_dir,
                                            .clock = parts.clock,
                                            .disk = parts.disk,
                                            .loop = &parts.ports->peer_loop(),
                                            .client_snapshots = &client_snapshots_,
                                            .peers = parts.peers,
                                            .transport = parts.transport,
                                            .driver = parts.driver,
                                            .machine = parts.machine,
                                            .request_timeout = parts.request_timeout,
                                            .passwords = &passwords_,
                                            .state = &context_}),
      read_queue_({.reader_pool = parts.machine->store().reader_pool(),
                   .clock = parts.clock,
                   .post = std::bind_front(&node::Driver::Post, parts.driver),
                   .after = std::bind_front(&ServerEnvironment::After, &environment_)}),
      leader_watch_(context_) {
  components_.AttachTo(context_);
  context_.identity = parts.identity;
  context_.limits = parts.limits;
  context_.memory = parts.memory;
  context_.node = parts.driver;
  context_.applier = &parts.machine->applier();
  context_.store = &parts.machine->store();
  context_.lessor = &parts.machine->lessor();
  context_.hub = &parts.machine->hub();
  context_.cluster = &parts.machine->cluster();
  context_.environment = &environment_;
  context_.router = &parts.ports->client_router();
  context_.tokens = parts.tokens;
  context_.clock = parts.clock;
  context_.read_queue = &read_queue_;
  context_.random = parts.random;
  fitness_monitor_.emplace(
      duties::FitnessMonitor::Parts{.context = &context_,
                                    .driver = parts.driver,
                                    .readers = parts.readers,
                                    .clock = parts.clock,
                                    .client_servers = parts.ports->client_servers(),
                                    .peer_tls = parts.tls.to_peers,
                                    .election_timeout = parts.election_timeout,
                                    .may_drain = parts.drain_clients});
  Register(*parts.ports, *parts.counters, parts.tls, parts.request_timeout);
  if (parts.gateway) RegisterGateway(*parts.ports, *parts.gateway);
  RegisterEtcd2(*parts.ports, parts.discovery_service);
}

void ClientApi::EndWaitingCalls() {
  for (const auto& [name, pool] : context_.memory.pools()) {
    // Requests that are still to be received get their error when they have arrived.
    if (pool != context_.memory.requests.get()) pool->DropWaiters();
  }
  read_queue_.Stop();
  context_.quotas->DropWaiting();
  if (endless_json_ != nullptr) endless_json_->AbortAll();
}

void ClientApi::Stop() {
  client_snapshots_.Stop();
  passwords_.Stop();
}

void ClientApi::Register(listeners::Ports& ports, const api::Counters& counters,
                         const listeners::MemberTls& tls,
                         std::chrono::nanoseconds request_timeout) {
  rpc::Router& router = ports.client_router();
  router.IdentifyUsers(std::bind_front(&api::FindUser, std::cref(context_)));
  api::RegisterKv(router, context_);
  api::RegisterLease(router, context_, leader_watch_, request_timeout);
  api::RegisterCluster(router, context_);
  api::RegisterMaintenance(router, context_);
  api::RegisterWatch(router, context_, leader_watch_);
  api::RegisterAuth(router, context_);
  api::RegisterLock(router, context_);
  api::RegisterElection(router, context_, leader_watch_);
  api::RegisterGrpcHealth(router, context_, leader_watch_);
  api::RegisterDiagnostics(router, context_);
  gateway::RegisterReflection(router);
  for (rpc::Router* each : {&router, &ports.http_router()})
    api::RegisterDebugPages(*each, context_);
  const auto prefixes = std::make_shared<api::PrefixMetrics>();
  for (rpc::Router* each : {&router, &ports.http_router(), &ports.metrics_router()}) {
    api::RegisterHealth(*each, context_);
    const auto pages = std::make_shared<rpc::Router>();
    api::RegisterInfo(*pages, context_);
    api::RegisterMetrics(*pages, context_, counters, ports.client_server(), prefixes);
    listeners::ServeWithTls(*each, pages, tls, ports.client_tracker());
  }
}

void ClientApi::RegisterGateway(listeners::Ports& ports, gateway::Options options) {
  options.memory = context_.memory;
  endless_json_ = options.endless;
  options.certificates_name_users = [this] {
    return context_.limits.client_cert_auth && context_.tokens->enabled();
  };
  for (rpc::Router* each : {&ports.client_router(), &ports.http_router()}) {
    gateway::Register(*each, ports.client_router(), options);
  }
}

void ClientApi::RegisterEtcd2(listeners::Ports& ports, bool discovery_service) {
  for (rpc::Router* each : {&ports.client_router(), &ports.http_router()}) {
    etcd2::RegisterMembersHandler(*each, context_);
    if (discovery_service) etcd2::RegisterDiscoveryService(*each, context_);
  }
}

}  // namespace quorate::server::app
