// FitnessMonitor: runs the fitness::Judge, and carries out its decisions.
//
// It has its own thread and its own connections to the other members, and never waits for the disk
// or for the Raft loop.
//
// Ownership: borrows its parts until Stop has returned.
// Thread: Start and CheckNow from any; the rest from main.
#pragma once

#include <memory>
#include <vector>

#include "foundation/net/event_loop.h"
#include "server/api/context.h"
#include "server/fitness/judge.h"
#include "server/node/driver.h"
#include "server/peerclient/peer_client.h"
#include "server/process/reader_threads.h"
#include "server/rpc/server.h"

namespace quorate::server::duties {

class FitnessMonitor {
 public:
  struct Parts {
    const api::Context* context;
    node::Driver* driver;
    const process::ReaderThreads* readers;
    const io::Clock* clock;
    std::vector<rpc::Server*> client_servers;
    std::shared_ptr<tls::TlsClient> peer_tls;
    fitness::Duration election_timeout;
    bool may_drain;
  };

  explicit FitnessMonitor(Parts parts);
  ~FitnessMonitor() { Stop(); }
  FitnessMonitor(const FitnessMonitor&) = delete;
  FitnessMonitor& operator=(const FitnessMonitor&) = delete;

  // Call when the member begins to serve clients. Until then it is expected to lag.
  void Start();
  void CheckNow();
  void Stop();

 private:
  void Check();
  void Ask(const membership::Member& member);
  void Publish(const fitness::Decision& decision) const;

  const Parts parts_;
  net::EventLoop loop_{"fitness"};
  net::Timer timer_{loop_};
  std::unique_ptr<peerclient::PeerClient> peers_;
  fitness::Judge judge_;
  bool started_ = false;
  bool stopped_ = false;
};

}  // namespace quorate::server::duties
