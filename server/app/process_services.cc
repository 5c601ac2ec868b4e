#include "server/app/process_services.h"

#include <string>
#include <utility>

#include "server/membership/v2_store.h"
#include "server/process/run_after.h"
#include "server/snapshot/snap_file.h"
#include "server/statemachine/incoming.h"
#include "server/statemachine/outgoing.h"
#include "server/statemachine/revocation.h"

namespace quorate::server::app {

std::shared_ptr<node::SnapshotSource> ProcessServices::MakeSnapshot(statemachine::Outgoing state) {
  const std::string name =
      std::string(snapshot::kPartialPrefix) + "send-" + std::to_string(++snapshots_);
  return std::make_shared<statemachine::OutgoingSnapshot>(
      std::move(state), membership::ToV2Store(*parts_.cluster->roster()), *parts_.disk,
      io::JoinPath(parts_.transport->options().snapshot_directory, name));
}

void ProcessServices::ReadSnapshot(const raft::SnapshotMetadata& metadata,
                                   storage::Backend& backend,
                                   std::function<void(Result<statemachine::Incoming>)> done) {
  const auto read = [disk = parts_.disk, driver = parts_.driver,
                     directory = parts_.transport->options().snapshot_directory, metadata, &backend,
                     done = std::move(done)] {
    auto incoming = std::make_shared<Result<statemachine::Incoming>>(
        statemachine::ReadIncoming(*disk, directory, metadata, backend));
    driver->Post([incoming, done] { done(std::move(*incoming)); });
  };
  if (!parts_.background->Run(read)) read();
}

void ProcessServices::ForgetSnapshot(const raft::SnapshotMetadata& metadata,
                                     std::shared_ptr<void> old_state) {
  auto forget = [disk = parts_.disk, directory = parts_.transport->options().snapshot_directory,
                 index = metadata.index, old_state = std::move(old_state)]() mutable {
    old_state.reset();
    statemachine::RemoveReceived(*disk, directory, index);
  };
  if (!parts_.background->Run(forget)) forget();
}

void ProcessServices::RevokeLease(LeaseId lease) {
  statemachine::RevokeWhileLeading(*parts_.driver, *parts_.tokens, lease);
}

void ProcessServices::CheckpointLeases(const std::vector<lease::LeaseCheckpoint>& checkpoints) {
  statemachine::CheckpointWhileLeading(*parts_.driver, checkpoints);
}

void ProcessServices::After(std::chrono::nanoseconds delay, std::function<void()> task) {
  process::RunAfter(*parts_.loop, delay,
                    [driver = parts_.driver, task = std::move(task)] { driver->Post(task); });
}

}  // namespace quorate::server::app
