#include "server/peer/bolt_sink.h"

#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/digest.h"
#include "foundation/base/log.h"
#include "server/peer/headers.h"

namespace quorate::server::peer {
namespace {

// Received bytes are synced in such pieces, so that a sync of the WAL never waits behind gigabytes.
constexpr std::uint64_t kUnsyncedBytesMax = std::uint64_t{64} << 20U;

class BoltSink final : public SnapshotSink {
 public:
  BoltSink(const Options& options, io::Disk& disk, raft::Snapshot snapshot,
           std::string expected_sha256)
      : options_(options),
        disk_(disk),
        snapshot_(std::move(snapshot)),
        expected_sha256_(std::move(expected_sha256)),
        temporary_(options.snapshot_directory + "/tmp-" + ToHex(snapshot_.metadata.index.value) +
                   "-" + ToHex(reinterpret_cast<std::uintptr_t>(this))) {}

  ~BoltSink() override {
    if (file_ == nullptr) return;
    file_.reset();
    const Status removed = disk_.Remove(temporary_);
    if (removed.ok() || removed.error().code == Code::kNotFound) return;
    log::Warn("failed to remove an incomplete snapshot", {{"error", removed.error().message}});
  }

  Status Write(std::string_view bytes) override {
    if (file_ == nullptr) file_ = TRY(disk_.Open(temporary_, io::OpenMode::kTruncate));
    TRY(file_->Append(AsBytes(bytes)));
    if (!expected_sha256_.empty()) sha256_.Update(bytes);
    unsynced_ += bytes.size();
    if (unsynced_ < kUnsyncedBytesMax) return {};
    unsynced_ = 0;
    return file_->Sync();
  }

  Result<raft::SnapshotMetadata> Finish() override {
    TRY(Write(""));
    TRY(CheckSnapshotSha256(sha256_.Finish(), expected_sha256_));
    // Raft records the snapshot in the WAL and drops its log before the file is read. After that
    // the member cannot start without the file.
    if (options_.verify_snapshot) TRY(options_.verify_snapshot(temporary_, snapshot_));
    TRY(file_->Sync());
    std::string index = ToHex(snapshot_.metadata.index.value);
    index.insert(0, 16 - index.size(), '0');
    TRY(disk_.Rename(temporary_, options_.snapshot_directory + "/" + index + ".snap.db"));
    file_.reset();
    TRY(disk_.SyncDirectory(options_.snapshot_directory));
    return snapshot_.metadata;
  }

 private:
  const Options& options_;
  io::Disk& disk_;
  const raft::Snapshot snapshot_;
  const std::string expected_sha256_;
  const std::string temporary_;
  std::unique_ptr<io::File> file_;  // while it has the temporary name
  Sha256 sha256_;                   // of what was written
  std::uint64_t unsynced_ = 0;
};

}  // namespace

std::unique_ptr<SnapshotSink> MakeBoltSink(const Options& options, io::Disk& disk,
                                           raft::Snapshot snapshot, std::string expected_sha256) {
  return std::make_unique<BoltSink>(options, disk, std::move(snapshot), std::move(expected_sha256));
}

}  // namespace quorate::server::peer
