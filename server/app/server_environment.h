// ServerEnvironment: implements api::Environment for a real process.
//
// Ownership: borrows its parts.
// Thread: as api::Environment says, function by function.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "foundation/io/clock.h"
#include "foundation/io/disk.h"
#include "server/api/context.h"
#include "server/app/client_snapshots.h"
#include "server/node/driver.h"
#include "server/peer/transport.h"
#include "server/peerclient/leader_client.h"
#include "server/peerclient/peer_client.h"
#include "server/process/fair_thread_pool.h"
#include "server/statemachine/machine.h"

namespace quorate::server::app {

class ServerEnvironment final : public api::Environment {
 public:
  struct Parts {
    MemberId self;
    std::string data_dir;
    const io::Clock* clock;
    io::Disk* disk;
    net::EventLoop* loop;
    ClientSnapshots* client_snapshots;
    peerclient::PeerClient* peers;
    peer::Transport* transport;
    node::Driver* driver;
    statemachine::Machine* machine;
    std::chrono::nanoseconds request_timeout;
    process::FairThreadPool* passwords;
    const api::State* state;
  };
  explicit ServerEnvironment(const Parts& parts);

  membership::Liveness liveness() const override;
  std::int64_t unix_seconds() const override;
  api::SystemFacts facts() const override;
  api::ProcessFacts process() const override;
  storage::Sizes sizes() const override { return parts_.machine->sizes(); }
  int open_views() const override { return parts_.machine->open_views(); }
  std::vector<api::PeerTraffic> traffic() const override;
  void AskLeader(std::string path, std::string body, std::string token, Answered done) override;
  void CheckCompared(const membership::Member& learner,
                     const std::function<void(const Status&)>& done) override;
  void StreamSnapshot(std::shared_ptr<api::SnapshotSink> receiver) override;
  void HashContent(std::function<void(Result<std::uint32_t>)> done) override;
  void After(std::chrono::nanoseconds delay, std::function<void()> task) override;
  bool WorkOnPassword(const std::string& client, std::function<void()> task) override {
    return parts_.passwords->Run(client, std::move(task));
  }

 private:
  const Parts parts_;
  const std::int64_t started_;
  peerclient::LeaderClient leader_;
};

}  // namespace quorate::server::app
