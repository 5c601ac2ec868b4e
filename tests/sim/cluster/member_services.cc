// Services that a member's state machine and lessor need from the process: snapshots, timers and
// lease revocation.
#include <algorithm>
#include <utility>

#include "server/snapshot/snap_file.h"
#include "server/statemachine/incoming.h"
#include "server/statemachine/outgoing.h"
#include "server/statemachine/revocation.h"
#include "tests/sim/cluster/cluster.h"
#include "tests/sim/cluster/member.h"

namespace quorate::sim::cluster {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr std::uint64_t kReadSnapshotMax = 300;  // milliseconds

}  // namespace

std::shared_ptr<server::node::SnapshotSource> Member::MakeSnapshot(
    server::statemachine::Outgoing state) {
  const std::string name =
      std::string(server::snapshot::kPartialPrefix) + "send-" + std::to_string(++tokens_);
  return std::make_shared<server::statemachine::OutgoingSnapshot>(
      std::move(state), std::string(), disk_, io::JoinPath(kSnapshots, name));
}

// Reading takes simulated time, during which the member keeps running.
void Member::ReadSnapshot(const server::raft::SnapshotMetadata& snapshot,
                          server::storage::Backend& backend,
                          std::function<void(Result<server::statemachine::Incoming>)> done) {
  After(milliseconds(random_.Below(kReadSnapshotMax)),
        [this, snapshot, &backend, done = std::move(done)] {
          done(server::statemachine::ReadIncoming(disk_, kSnapshots, snapshot, backend));
        });
}

void Member::ForgetSnapshot(const server::raft::SnapshotMetadata& snapshot, std::shared_ptr<void>) {
  ++cluster_.counts().installs;
  After(milliseconds(random_.Below(kReadSnapshotMax)), [this, index = snapshot.index] {
    server::statemachine::RemoveReceived(disk_, kSnapshots, index);
  });
}

void Member::CheckpointLeases(const std::vector<server::lease::LeaseCheckpoint>& checkpoints) {
  server::statemachine::CheckpointWhileLeading(*driver_, checkpoints);
}

void Member::RevokeLease(LeaseId lease) {
  const auto view = machine_->lessor().Find(lease, false);
  const auto floor = lease_floor_.find(lease);
  // A new leader grants the whole TTL again, unless it continues from a checkpoint.
  const bool has_checkpoints = settings_.machine.lease_checkpoint_interval.count() > 0;
  if (view && floor != lease_floor_.end() && !has_checkpoints) {
    const auto lived = clock_.Peek() - floor->second;
    if (lived < seconds(view->granted_ttl)) {
      cluster_.world().Fail("lease: " + self_.name + " revokes lease " +
                            std::to_string(lease.value) + " before it expired");
    }
  }
  ++cluster_.counts().expired;
  server::statemachine::RevokeWhileLeading(*driver_, login_tokens_, lease);
}

bool Member::KeepsLeaseFor(std::chrono::nanoseconds late) const {
  return leads() && machine_->lessor().primary() &&
         std::ranges::any_of(lease_floor_, [&](const auto& entry) {
           const auto& [lease, floor] = entry;
           const auto view = machine_->lessor().Find(lease, false);
           const auto since = std::max(floor, renewals_->last_arrival());
           return view && clock_.Peek() - since > seconds(view->granted_ttl) + late;
         });
}

void Member::After(std::chrono::nanoseconds delay, std::function<void()> task) {
  Later(delay, [this, task = std::move(task)]() mutable { driver_->Post(std::move(task)); });
}

// Jobs overtake each other, and some take longer than a heartbeat.
void Member::Submit(Flow /*flow*/, std::weak_ptr<server::mvcc::Job> job, std::size_t /*units*/) {
  const std::chrono::microseconds took(random_.Below(random_.Chance(20) ? 200'000 : 3000));
  After(took, [job = std::move(job)] {
    if (const auto wanted = job.lock()) wanted->Run();
  });
}

bool Member::Waits(std::uint64_t request_id) const {
  return driver_ != nullptr && driver_->Waits(request_id);
}

}  // namespace quorate::sim::cluster
