// WatchOutput: decides whether a watch stream may queue more events, and reserves their memory.
//
//   the stream has    a small response      a large response
//   little queued     reserves nothing      waits for the pool watch_events
//   more queued       takes from watch_backlog, or waits until the client has read
//
// Watchers whose events are refused hold only their position, and read the history when they are
// resumed. A compaction may have removed it by then. So, as in etcd, a stream may have 128 unread
// revisions of any size. If watch_backlog is too small for them, they take from write_responses.
//
// If other streams hold that memory, this one is short of it. Its watchers then keep their history
// for a few seconds. Meanwhile it demands the memory if its client reads, so that the streams of
// clients that do not are reset (rpc/held_memory.h).
//
// Every stream that sends a shared batch has its own reservation of the same bytes, which it
// releases when its client has read them.
//
// Ownership: borrows its arguments. The owner must destroy it before it drops the stream.
// Thread: the raft+apply loop.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "server/api/context.h"
#include "server/api/kv/event_batch.h"
#include "server/watch/hub.h"

namespace quorate::server::api {

class WatchOutput : public std::enable_shared_from_this<WatchOutput> {
 public:
  static constexpr std::size_t kSmallBytes = std::size_t{16} << 10U;

  // `awaits_drain` is set when Drained() must follow the stream's next OnDrained.
  WatchOutput(const State& state, rpc::Stream& stream, std::atomic<bool>& awaits_drain,
              watch::StreamId id);

  void SetClient(budget::Client client) { client_ = client; }

  // If one of these three refuses, Hub::Resume follows. Otherwise the caller must send the
  // response.
  bool HasRoom();
  bool AdmitCopy(const watch::Response& response, std::size_t bytes);
  // The caller lets the stream hold `memory`, unless it is null, for each message.
  struct Admitted {
    budget::ReservationPtr memory;
  };
  std::optional<Admitted> AdmitBatch(const watch::Response& response, const EventBatch& batch,
                                     std::size_t bytes);

  void Drained();
  bool is_short() const { return shortage_.has_value(); }

 private:
  struct Shortage {
    int checks = 0;
    int checks_without_reading = 0;
    bool is_refused = false;  // since the last check
    std::vector<std::shared_ptr<const void>> demands;
  };

  // Whether the client has read since the last check, or has little left to read.
  bool IsReading() const;
  void NoteShortage();
  void CheckShortageLater();
  void CheckShortage();
  void Resume() const { context_.hub->Resume(id_); }
  std::uint64_t sent_bytes() const { return queued_bytes_ - stream_.buffered_bytes(); }
  // Whether the response is live, and etcd would still queue it.
  bool IsWithinSlack(const watch::Response& response) const;
  void NoteQueued(const watch::Response& response, std::size_t bytes);
  bool ReserveCopy(std::size_t bytes, bool within_slack);
  budget::ReservationPtr ReserveBatch(const EventBatch& batch, std::size_t bytes,
                                      bool within_slack);
  budget::ReservationPtr ReserveBacklog(std::size_t bytes, bool within_slack,
                                        std::optional<budget::SharedId> id = std::nullopt);
  void AwaitDrain(std::size_t below_bytes);
  void AwaitMemory(std::size_t bytes);
  void Granted(const budget::ReservationPtr& memory);

  const State& context_;
  rpc::Stream& stream_;
  std::atomic<bool>& awaits_drain_;
  const watch::StreamId id_;
  budget::Client client_;
  std::size_t unreserved_bytes_ = 0;  // at the end of the queue
  std::size_t resume_below_bytes_ = 0;
  bool awaits_memory_ = false;
  budget::ReservationPtr granted_;  // for the next large response
  // The other watchers of this stream usually get the same batch next.
  budget::SharedId last_batch_ = 0;
  std::weak_ptr<const budget::Reservation> last_batch_memory_;
  // Where the latest revisions begin in queued_bytes_, since the stream last had little queued.
  std::vector<std::uint64_t> revision_starts_;
  Revision last_revision_;
  std::uint64_t queued_bytes_ = 0;
  std::optional<Shortage> shortage_;
  std::optional<std::uint64_t> sent_at_last_check_;
};

}  // namespace quorate::server::api
