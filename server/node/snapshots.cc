#include "server/node/snapshots.h"

#include <utility>

#include "foundation/base/check.h"

namespace quorate::server::node {

void Snapshots::Receive(raft::Snapshot snapshot, std::uint64_t write) {
  CHECK(write > write_);
  CHECK(!received_ || snapshot.metadata.index > received_->metadata.index);
  received_ = std::move(snapshot);
  write_ = write;
}

const raft::Snapshot* Snapshots::BeginInstalling(const Writes& writes) {
  if (!received_ || installing_ || !writes.IsWritten(write_)) return nullptr;
  installing_ = true;
  return &*received_;
}

std::optional<raft::SnapshotMetadata> Snapshots::EndInstalling(LogIndex index) {
  CHECK(installing_ && received_);
  CHECK(index <= received_->metadata.index);
  installing_ = false;
  if (received_->metadata.index != index) return std::nullopt;
  return std::exchange(received_, std::nullopt)->metadata;
}

}  // namespace quorate::server::node
