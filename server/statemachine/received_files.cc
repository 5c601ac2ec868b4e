#include "server/statemachine/received_files.h"

#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/log.h"
#include "server/snapshot/conf_state.h"
#include "server/snapshot/snap_file.h"
#include "server/statemachine/verify_database.h"

namespace quorate::server::statemachine {
namespace {

Result<std::string> ReadMetaRow(const storage::Reader& database, std::string_view row) {
  std::string value;
  if (TRY(database.Get(storage::Family::kMeta, row, &value))) return value;
  return Error{Code::kDataLoss, "the received database lacks the row " + std::string(row)};
}

Result<std::uint64_t> ReadMetaNumber(const storage::Reader& database, std::string_view row) {
  const std::string value = TRY(ReadMetaRow(database, row));
  if (value.size() == sizeof(std::uint64_t)) return ReadBigEndian64(value);
  return Error{Code::kDataLoss, "the received database has a malformed row " + std::string(row)};
}

}  // namespace

ReceivedFiles::ReceivedFiles(io::Disk& disk, const std::string& directory, std::uint64_t number,
                             const raft::Message& message, OpenReader open)
    : disk_(disk),
      directory_(directory),
      partial_(io::JoinPath(
          directory, std::string(snapshot::kPartialPrefix) + "receive-" + std::to_string(number))),
      announced_(message.snapshot->metadata),
      sender_term_(message.term),
      open_(std::move(open)),
      unpacker_(disk, partial_) {}

ReceivedFiles::~ReceivedFiles() {
  const Status removed = io::RemoveTree(disk_, partial_);
  if (removed.ok()) return;
  log::Warn("failed to remove an incomplete snapshot", {{"error", removed.error().message}});
}

Status ReceivedFiles::Write(std::string_view bytes) {
  if (!std::exchange(begun_, true)) TRY(disk_.MakeDirectories(partial_));
  return unpacker_.Write(bytes);
}

Result<raft::SnapshotMetadata> ReceivedFiles::Finish() {
  TRY(unpacker_.Finish());
  Result<raft::SnapshotMetadata> verified = Verify();
  if (!verified.ok() && verified.error().code == Code::kDataLoss) {
    return Annotate(verified.error(),
                    "the files arrived intact, so the damage is probably on the sender's disk");
  }
  raft::SnapshotMetadata metadata = TRY(std::move(verified));
  const std::string path =
      io::JoinPath(directory_, snapshot::ReceivedDirectoryName(metadata.index));
  // An earlier transfer of the same index has the same content, and may be being installed.
  if (!TRY(io::Exists(disk_, path))) TRY(disk_.Rename(partial_, path));
  TRY(disk_.SyncDirectory(directory_));
  return metadata;
}

Result<raft::SnapshotMetadata> ReceivedFiles::Verify() const {
  const std::unique_ptr<storage::Reader> database = TRY(open_(partial_));
  // The checksums of the stream cover the transfer. A file that was damaged on the sender's disk
  // only fails the database's own checksums, and must not spread to another member.
  TRY(VerifyDatabase(*database));
  raft::SnapshotMetadata held;
  held.index = LogIndex{TRY(ReadMetaNumber(*database, storage::kConsistentIndex))};
  if (held.index == announced_.index) return announced_;
  if (held.index < announced_.index) {
    return Error{Code::kDataLoss,
                 "the received database ends at index " + std::to_string(held.index.value) +
                     ", but was sent as of index " + std::to_string(announced_.index.value)};
  }
  held.term = Term{TRY(ReadMetaNumber(*database, storage::kTerm))};
  if (held.term > sender_term_) {
    return Error{Code::kFailedPrecondition, "the sender of the snapshot no longer leads"};
  }
  const std::string conf_state = TRY(ReadMetaRow(*database, storage::kConfState));
  held.conf_state = TRY(snapshot::ParseConfState(conf_state));
  return held;
}

}  // namespace quorate::server::statemachine
