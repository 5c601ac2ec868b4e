// ClientApi: etcd's services on this member, and the objects that their handlers share.
//
// The constructor registers the services of server/api on the listeners. Register a new service
// here.
//
// Ownership: borrows its parts.
// Thread: constructed and stopped on main; the handlers as api/context.h says.
#pragma once

#include <chrono>
#include <optional>
#include <string>

#include "foundation/io/clock.h"
#include "foundation/io/disk.h"
#include "foundation/io/random.h"
#include "server/api/admission/components.h"
#include "server/api/admission/leader_watch.h"
#include "server/api/context.h"
#include "server/api/monitoring/metrics.h"
#include "server/app/client_snapshots.h"
#include "server/app/server_environment.h"
#include "server/auth/tokens.h"
#include "server/duties/fitness_monitor.h"
#include "server/gateway/gateway.h"
#include "server/listeners/member_tls.h"
#include "server/listeners/ports.h"
#include "server/node/driver.h"
#include "server/peer/transport.h"
#include "server/peerclient/peer_client.h"
#include "server/process/fair_thread_pool.h"
#include "server/reads/read_queue.h"
#include "server/statemachine/machine.h"

namespace quorate::server::app {

class ClientApi {
 public:
  struct Parts {
    apply::Identity identity;
    api::Limits limits;
    budget::ClientMemory memory;
    std::string data_dir;
    std::chrono::nanoseconds request_timeout;
    std::chrono::nanoseconds election_timeout;
    bool drain_clients;
    const io::Clock* clock;
    io::Disk* disk;
    listeners::Ports* ports;
    peerclient::PeerClient* peers;
    peer::Transport* transport;
    statemachine::Machine* machine;
    const process::ReaderThreads* readers;
    node::Driver* driver;
    auth::Tokens* tokens;
    io::Random* random;
    const api::Counters* counters;
    listeners::MemberTls tls;
    std::optional<gateway::Options> gateway;  // nullopt: no JSON API
    bool discovery_service;                   // --quorate-discovery-service
  };
  explicit ClientApi(const Parts& parts);

  const api::State& context() const { return context_; }
  api::LeaderWatch& leader_watch() { return leader_watch_; }
  duties::FitnessMonitor& fitness_monitor() { return *fitness_monitor_; }

  // Ends the calls that wait for memory or for their client. Call on the raft+apply loop, after the
  // node has stopped.
  void EndWaitingCalls();
  // Stops the threads for client snapshots and password hashing. REQUIRES: their calls have ended,
  // and the node has stopped.
  void Stop();

 private:
  void Register(listeners::Ports& ports, const api::Counters& counters,
                const listeners::MemberTls& tls, std::chrono::nanoseconds request_timeout);
  void RegisterGateway(listeners::Ports& ports, gateway::Options options);
  void RegisterEtcd2(listeners::Ports& ports, bool discovery_service);

  ClientSnapshots client_snapshots_;
  ServerEnvironment environment_;
  api::State context_;
  api::Components components_;
  reads::ReadQueue read_queue_;
  api::LeaderWatch leader_watch_;
  std::shared_ptr<gateway::EndlessRequests> endless_json_;  // null without the JSON API
  std::optional<duties::FitnessMonitor> fitness_monitor_;   // made when context_ is complete
  process::FairThreadPool passwords_{"passwords", 2};       // last, so it stops first
};

}  // namespace quorate::server::app
