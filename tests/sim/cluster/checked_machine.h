// CheckedMachine and CheckedBackend: the shipped machine and store, with somebody looking on.
//
// They hand everything through and tell Checks what was applied and stored. Every few entries the
// whole state is hashed, right after an entry, so that members can be compared.
//
// Ownership: CheckedMachine borrows the machine; CheckedBackend owns its backend.
#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "server/node/state_machine.h"
#include "server/statemachine/machine.h"
#include "server/storage/memory_backend.h"
#include "tests/sim/cluster/checkpoint_files.h"
#include "tests/sim/cluster/checks.h"

namespace quorate::sim::cluster {

class CheckedBackend final : public server::storage::Backend {
 public:
  // dead: set while a member that has crashed in the middle of a turn goes on without effect.
  CheckedBackend(std::unique_ptr<server::storage::Backend> inner, io::Disk& disk, MemberId member,
                 Checks& checks, const bool& dead)
      : inner_(std::move(inner)), disk_(disk), member_(member), checks_(checks), dead_(dead) {}

  Result<bool> Get(server::storage::Family family, std::string_view key,
                   std::string* value) const override {
    return inner_->Get(family, key, value);
  }
  std::unique_ptr<server::storage::Cursor> Scan(server::storage::Family family,
                                                std::string_view begin,
                                                std::string_view end) const override {
    return inner_->Scan(family, begin, end);
  }
  Result<server::storage::Extent> AtMost(server::storage::Family family) const override {
    return inner_->AtMost(family);
  }
  Status Commit(const server::storage::Batch& batch,
                server::storage::LogPosition position) override {
    if (!dead_) checks_.StoreMoved(member_, batch);
    return inner_->Commit(batch, position);
  }
  server::storage::LogPosition position() const override { return inner_->position(); }
  LogIndex FlushedIndex() const override { return inner_->FlushedIndex(); }
  Status Flush(Wait wait) override { return dead_ ? Status() : inner_->Flush(wait); }
  std::unique_ptr<server::storage::Reader> NewView() const override { return inner_->NewView(); }
  std::unique_ptr<server::storage::Reader> NewLiveView() const override {
    return inner_->NewLiveView();
  }
  Status Checkpoint(const std::string& path) override {
    return WriteCheckpoint(*inner_, disk_, path);
  }
  Result<std::unique_ptr<Backend>> OpenCheckpoint(const std::string& path) override {
    return ReadCheckpoint(disk_, path);
  }
  Result<std::unique_ptr<Backend>> NewIncoming() override { return inner_->NewIncoming(); }
  Status Adopt(std::unique_ptr<Backend> incoming) override {
    if (dead_) return {};
    checks_.StoreReplaced(member_, *incoming);
    return inner_->Adopt(std::move(incoming));
  }
  void Reclaim() override { inner_->Reclaim(); }
  std::optional<Status> reclaimed() const override { return inner_->reclaimed(); }
  std::uint64_t disk_bytes() const override { return inner_->disk_bytes(); }
  Status health() const override { return inner_->health(); }

 private:
  const std::unique_ptr<server::storage::Backend> inner_;
  io::Disk& disk_;
  const MemberId member_;
  Checks& checks_;
  const bool& dead_;
};

class CheckedMachine final : public server::node::StateMachine {
 public:
  // hash_every: entries between two comparisons of the whole state.
  CheckedMachine(server::statemachine::Machine& inner, MemberId member, Checks& checks,
                 std::uint64_t hash_every, const bool& dead)
      : inner_(inner), member_(member), checks_(checks), hash_every_(hash_every), dead_(dead) {}

  bool Prefetch(std::span<const server::raft::Entry> next) override {
    return inner_.Prefetch(next);
  }
  bool Prepare(const server::raft::Entry& entry) override { return inner_.Prepare(entry); }
  bool PrepareWaits() const override { return inner_.PrepareWaits(); }
  bool InEntry() const override { return inner_.InEntry(); }
  server::node::Outcome Apply(const server::raft::Entry& entry) override;
  server::node::ChangeOutcome ApplyConfChange(const server::raft::Entry& entry,
                                              server::raft::ConfChange change) override;
  void SetConfState(const server::raft::ConfState& state) override;
  Status Commit() override { return inner_.Commit(); }
  Status StartFlush() override { return inner_.StartFlush(); }
  LogIndex FlushedIndex() const override { return inner_.FlushedIndex(); }
  Result<std::shared_ptr<server::node::SnapshotSource>> OpenSnapshot() override {
    return inner_.OpenSnapshot();
  }
  void Install(const server::raft::Snapshot& snapshot, std::function<void(Status)> done) override {
    inner_.Install(snapshot, std::move(done));
  }
  server::node::PeerUrls Peers() const override { return inner_.Peers(); }
  void Lead(bool leading) override;
  void Tick() override { inner_.Tick(); }
  Result<bool> Work(std::vector<server::node::Outcome>& finished) override {
    return inner_.Work(finished);
  }

  // Called when this member begins to lead, and when it applies a lease's grant.
  std::function<void()> on_lead;
  std::function<void(const server::raft::Entry&)> on_entry;

 private:
  void CompareState(LogIndex index);

  server::statemachine::Machine& inner_;
  const MemberId member_;
  Checks& checks_;
  const std::uint64_t hash_every_;
  const bool& dead_;
  LogIndex change_;
};

// Everything that members must agree on; what compaction has or has not removed yet is left out.
std::uint64_t HashState(server::statemachine::Machine& machine);

}  // namespace quorate::sim::cluster
