// Remote: one other member, as seen from here: two streams each way, and single requests while the
// streams are down.
//
// Thread: the peer loop, except connected_since() and traffic().
#pragma once

#include <atomic>
#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "foundation/io/clock.h"
#include "server/peer/pipeline.h"
#include "server/peer/prober.h"
#include "server/peer/snapshot_sender.h"
#include "server/peer/stream_reader.h"
#include "server/peer/stream_writer.h"
#include "server/peer/traffic.h"

namespace quorate::server::peer {

class Remote {
 public:
  Remote(net::EventLoop& loop, http::HttpClient& client, const io::Clock& clock,
         const Options& options, MemberId id, Events& events);

  void SetUrls(const std::vector<std::string>& urls);
  // Where to send the next snapshot; "" if no URL is known. After a failure it is the member's next
  // URL, because the first one may not be reachable from here.
  std::string snapshot_url() const;
  bool may_send_files() const { return last_snapshot_ != SnapshotResult::kFilesFailed; }
  void NoteSnapshot(SnapshotResult result) {
    last_snapshot_ = result;
    if (result == SnapshotResult::kFailed) ++failed_snapshots_;
  }

  // False: neither a stream nor a request took the message; raft should know.
  bool Send(const raft::Message& message);
  void Flush();
  void Attach(StreamKind kind, std::shared_ptr<http::HttpExchange> exchange, http::Headers headers);

  // Since when at least one stream from the member has been connected; nullopt while none is. Any
  // thread.
  std::optional<io::Clock::Instant> connected_since() const;
  const Traffic& traffic() const { return *traffic_; }  // any thread

 private:
  std::unique_ptr<StreamReader> MakeReader(StreamKind kind);
  // Opens a stream anew that is open, but from before TLS was switched on or off.
  void RenewIfOutdated(std::unique_ptr<StreamReader>& reader,
                       std::unique_ptr<StreamReader>& retired, StreamKind kind);
  void RenewOutdated();
  bool Hand(const raft::Message& message);
  void ConnectionChanged(StreamReader::Change change);

  net::EventLoop& loop_;
  http::HttpClient& client_;
  const io::Clock& clock_;
  const Options& options_;
  const MemberId id_;
  Events& events_;
  std::vector<std::string> urls_;
  std::size_t failed_snapshots_ = 0;
  SnapshotResult last_snapshot_ = SnapshotResult::kDelivered;
  const std::shared_ptr<Traffic> traffic_ = std::make_shared<Traffic>();
  Prober prober_;
  StreamWriter append_writer_;
  StreamWriter message_writer_;
  Pipeline pipeline_;
  std::atomic<std::int64_t> since_{0};  // nanoseconds of the clock; 0: not connected
  std::unique_ptr<StreamReader> append_reader_;
  std::unique_ptr<StreamReader> message_reader_;
  // Of streams from before TLS was switched on or off; null, or ended by now.
  std::unique_ptr<StreamReader> retired_append_reader_;
  std::unique_ptr<StreamReader> retired_message_reader_;
};

}  // namespace quorate::server::peer
