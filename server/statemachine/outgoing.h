// OutgoingSnapshot: the database, to be sent to a member that lags too far behind.
//
// It writes no copy of the database, whichever form the receiver takes:
//
//   Prepare       etcd's bbolt file, made from the view while it is read. Prepare goes through the
//                 file once beforehand, because its SHA-256 is sent first.
//   PrepareFiles  the database's own files, from a checkpoint of hard links in `directory`. The
//                 checkpoint is taken now, so it may be newer than the view.
//
// Ownership: owns the view and the directory, which it removes; borrows the Disk.
// Thread: made on the raft+apply loop, then one background thread at a time. Destroy it there too.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "foundation/io/disk.h"
#include "server/node/state_machine.h"
#include "server/snapshot/export.h"
#include "server/snapshot/file_stream.h"
#include "server/statemachine/machine.h"

namespace quorate::server::statemachine {

class OutgoingSnapshot final : public node::SnapshotSource {
 public:
  // data: what goes into the message itself, see membership/v2_store.h. directory: must not exist.
  OutgoingSnapshot(Outgoing state, std::string data, io::Disk& disk, std::string directory);
  ~OutgoingSnapshot() override;

  std::string data() const override { return data_; }
  Result<std::uint64_t> Prepare() override;
  bool has_files() const override { return state_.backend != nullptr; }
  Result<std::uint64_t> PrepareFiles() override;
  std::string sha256() const override { return sha256_; }
  Result<std::size_t> Read(std::span<std::byte> out) override;

 private:
  Result<std::size_t> ReadFiles(std::span<std::byte> out);
  Status CheckViewMayStay() const;

  Outgoing state_;  // without its view once that is no longer needed
  const std::string data_;
  io::Disk& disk_;
  const std::string directory_;
  std::optional<snapshot::FilePacker> packer_;
  std::uint64_t packed_bytes_left_ = 0;
  std::optional<snapshot::Exporter> exporter_;  // until the end of the file
  std::string exported_;                        // and not read yet
  std::string sha256_;
};

}  // namespace quorate::server::statemachine
