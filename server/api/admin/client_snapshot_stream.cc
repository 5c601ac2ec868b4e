#include "server/api/admin/client_snapshot_stream.h"

#include <algorithm>
#include <string>
#include <utility>

#include "foundation/base/fields.h"
#include "server/membership/version.h"

namespace quorate::server::api {
namespace {

// etcd's chunks are 32 KiB. Each chunk costs both sides about 10 us, and every client accepts
// messages of 4 MiB.
constexpr std::size_t kPieceBytes = 512 * 1024;
constexpr std::size_t kFieldsBytesMax = 64;
constexpr std::size_t kBufferedBytesMax = 4 << 20;
constexpr auto kRecheckInterval = std::chrono::milliseconds(100);

}  // namespace

bool ClientSnapshotStream::Write(std::string_view bytes) {
  while (!bytes.empty()) {
    const std::string_view piece = bytes.substr(0, kPieceBytes);
    bytes.remove_prefix(piece.size());
    digest_.Update(piece);
    remaining_ -= std::min<std::uint64_t>(remaining_, piece.size());
    if (!SendPiece(piece)) return false;
  }
  return true;
}

void ClientSnapshotStream::End(quorate::Status status) {
  if (status.ok() && !SendPiece(digest_.Finish()) && !stalled_) return;
  if (stalled_) {
    status = Error{Code::kDeadlineExceeded,
                   "the client stopped reading the snapshot; request it again and keep reading"};
  }
  if (status.ok() && durations_ != nullptr) durations_->Observe(net::EventLoop::Now() - began_);
  stream_->Finish(std::move(status));
}

void ClientSnapshotStream::Drained() {
  MutexLock lock(mutex_);
  changed_.notify_all();
}

void ClientSnapshotStream::Cancel() {
  MutexLock lock(mutex_);
  cancelled_ = true;
  changed_.notify_all();
}

bool ClientSnapshotStream::SendPiece(std::string_view piece) {
  // Builds a SnapshotResponse field by field, so that the chunk is copied only once.
  std::string message;
  message.reserve(piece.size() + kFieldsBytesMax);
  fields::AppendUnlessZero(message, 2, static_cast<std::int64_t>(remaining_));
  fields::AppendText(message, 3, piece);
  fields::AppendText(message, 4, storage_version_);
  if (!AwaitBufferSpace()) return false;
  stream_->Send(std::move(message));
  return true;
}

// Waits until the stream can buffer another chunk. Drained() is only called when half of the
// buffered bytes are sent, so a slower client still gets the full timeout for each chunk.
bool ClientSnapshotStream::AwaitBufferSpace() {
  const auto full = [this] { return stream_->buffered_bytes() > kBufferedBytesMax; };
  MutexLock lock(mutex_);
  std::chrono::nanoseconds waited{};
  while (!cancelled_ && full()) {
    if (enough_ != nullptr && *enough_) return false;
    if (waited >= timeout_) {
      stalled_ = true;
      return false;
    }
    const bool drained = changed_.wait_for(mutex_, kRecheckInterval) == std::cv_status::no_timeout;
    waited = drained ? std::chrono::nanoseconds() : waited + kRecheckInterval;
  }
  return !cancelled_;
}

}  // namespace quorate::server::api
