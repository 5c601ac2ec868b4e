// ClientSnapshotStream: sends a snapshot, made by a background thread, to a client's stream.
//
// The messages are etcd's: chunks, each with the number of remaining bytes, followed by the SHA-256
// of all chunks.
//
// A slow client occupies a background thread and a view of the database. A client that does not
// read the next chunk within `timeout` therefore gets DeadlineExceeded.
//
// Thread: Begin, Write and End: the background thread, which Write blocks while the client is
//   behind. Drained and Cancel: the loop of the stream. gone(): any.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <memory>
#include <string_view>

#include "foundation/base/digest.h"
#include "foundation/base/mutex.h"
#include "server/api/context.h"
#include "server/rpc/call.h"

namespace quorate::server::api {

constexpr std::chrono::seconds kSnapshotSendTimeout{60};

class ClientSnapshotStream final : public SnapshotSink {
 public:
  ClientSnapshotStream(std::shared_ptr<rpc::Stream> stream, std::chrono::nanoseconds timeout,
                       DurationHistogram* durations = nullptr,
                       std::optional<membership::Version> cluster_version = std::nullopt)
      : stream_(std::move(stream)),
        timeout_(timeout),
        durations_(durations),
        storage_version_(membership::StorageVersionAt(cluster_version)) {}

  void Begin(std::uint64_t bytes_total, const std::atomic<bool>& enough) override {
    remaining_ = bytes_total;
    enough_ = &enough;
  }
  bool Write(std::string_view bytes) override;
  void End(quorate::Status status) override;
  bool gone() const override { return stream_->cancelled(); }

  void Drained();
  void Cancel();

 private:
  bool SendPiece(std::string_view piece);
  bool AwaitBufferSpace();

  const std::shared_ptr<rpc::Stream> stream_;
  const std::chrono::nanoseconds timeout_;
  DurationHistogram* const durations_;  // of complete snapshots; may be null
  const std::string storage_version_;
  const std::chrono::steady_clock::time_point began_ = net::EventLoop::Now();
  Sha256 digest_;
  std::uint64_t remaining_ = 0;
  const std::atomic<bool>* enough_ = nullptr;
  bool stalled_ = false;
  Mutex mutex_;
  Condition changed_;
  bool cancelled_ QUORATE_GUARDED_BY(mutex_) = false;
};

}  // namespace quorate::server::api
