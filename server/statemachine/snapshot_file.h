// SnapshotFile: the store as it was at one moment, to be sent to a member that lags too far behind.
//
// The view is taken at once. The background thread that sends the snapshot makes a bbolt file from
// it in Prepare(). The file is temporary and is removed with this object.
//
// Ownership: owns the view and the file; borrows the Disk.
// Thread: made on the raft+apply loop, then one background thread.
#pragma once

#include <memory>
#include <string>

#include "foundation/io/disk.h"
#include "server/node/state_machine.h"
#include "server/storage/backend.h"

namespace quorate::server::statemachine {

class SnapshotFile final : public node::SnapshotSource {
 public:
  // data: what goes into the message itself, see membership/v2_store.h.
  SnapshotFile(std::shared_ptr<storage::Reader> view, std::string data, io::Disk& disk,
               std::string path);
  ~SnapshotFile() override;

  std::string data() const override { return data_; }
  // Errors: kResourceExhausted, before anything is written, if the file would fill the disk.
  Result<std::uint64_t> Prepare() override;
  std::string sha256() const override { return sha256_; }
  Result<std::size_t> Read(std::span<std::byte> out) override;

 private:
  std::shared_ptr<storage::Reader> view_;  // null after Prepare
  const std::string data_;
  io::Disk& disk_;
  const std::string path_;
  std::unique_ptr<io::File> file_;
  std::string sha256_;
  std::uint64_t offset_ = 0;
};

}  // namespace quorate::server::statemachine
