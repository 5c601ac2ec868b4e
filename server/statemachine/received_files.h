// ReceivedFiles: stores the database files that a leader sends, until they are ready to install.
//
// The files go into a directory with a temporary name. Finish opens them as a database, reads every
// row, and only then renames the directory to INDEX.snap.files. The installation adopts that very
// directory, so the files are written once and never copied.
//
// The files may hold a later state than the leader's message says, because the leader goes on while
// it takes its checkpoint. They are what the leader itself would restart from after a crash. So
// they have the index, the term and the configuration of that state, and Raft gets those.
//
// Errors: kDataLoss for damaged or incomplete files; kFailedPrecondition when the sender had lost
//   its leadership; the Disk's own. Nothing is kept after an error.
// Ownership: borrows the Disk; removes the temporary directory.
// Thread: one background thread at a time.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "foundation/io/disk.h"
#include "server/raft/types.h"
#include "server/snapshot/file_stream.h"
#include "server/storage/backend.h"

namespace quorate::server::statemachine {

class ReceivedFiles {
 public:
  // Opens the database in a directory, without changing a file.
  using OpenReader = std::function<Result<std::unique_ptr<storage::Reader>>(const std::string&)>;

  // directory: member/snap. number: differs from that of every other reception of this process.
  // message: the kSnap that came with the files.
  ReceivedFiles(io::Disk& disk, const std::string& directory, std::uint64_t number,
                const raft::Message& message, OpenReader open);
  ~ReceivedFiles();
  ReceivedFiles(const ReceivedFiles&) = delete;
  ReceivedFiles& operator=(const ReceivedFiles&) = delete;

  // Takes the next bytes of the stream (snapshot/file_stream.h).
  Status Write(std::string_view bytes);
  // Returns the snapshot that the files hold. They are durable under its index then.
  Result<raft::SnapshotMetadata> Finish();

 private:
  Result<raft::SnapshotMetadata> Verify() const;

  io::Disk& disk_;
  const std::string directory_;
  const std::string partial_;
  const raft::SnapshotMetadata announced_;
  const Term sender_term_;
  const OpenReader open_;
  snapshot::FileUnpacker unpacker_;
  bool begun_ = false;
};

}  // namespace quorate::server::statemachine
