// WatchFanOut: sends the events of a group of watchers from the network thread of their streams.
//
// The loop queues one task for all of them, and adds further revisions to it until it runs. So a
// thread that is behind sends fewer and larger responses.
//
// The network thread refuses nothing. It reports the streams that do not drain, and the loop takes
// their watchers out of the group. From then on WatchOutput decides how much they may queue.
//
// Ownership: borrows the context. Shares the streams, until shortly after their watchers have left.
// Thread: the raft+apply loop.
#pragma once

#include <cstddef>
#include <memory>
#include <unordered_map>
#include <vector>

#include "server/api/context.h"
#include "server/watch/sink.h"

namespace quorate::server::api {

// ClientSink: the sink of a client's stream.
class ClientSink : public watch::Sink {
 public:
  virtual const std::shared_ptr<rpc::Stream>& stream() const = 0;
  // For EstimateQueuedEvents: the stream will get events like these without an Offer.
  virtual void NoteSample(const std::vector<watch::EventBytes>& events) = 0;
};

class WatchFanOut final : public watch::FanOut {
 public:
  // `carrier`: any stream with the send queue of all the others.
  WatchFanOut(const Context& context, std::shared_ptr<rpc::Stream> carrier);

  bool AdmitsWatchers() const override;
  void Add(watch::Sink& sink, const watch::Watcher& watcher) override;
  void Remove(const watch::Watcher& watcher) override;
  bool Offer(Revision revision, const std::vector<watch::EventBytes>& events) override;

 private:
  struct Recipient;
  struct Batch;
  class Sender;

  // Returns false if the batch is closed or full, or if there is no memory.
  bool Append(Batch& batch, Revision revision, const std::vector<watch::EventBytes>& events);

  const Context& context_;
  const budget::Client client_;  // for its memory, the group counts as a client of its own
  const std::shared_ptr<rpc::Stream> carrier_;
  const std::shared_ptr<Sender> sender_;
  std::unordered_map<const watch::Watcher*, std::shared_ptr<Recipient>> recipients_;
  std::vector<std::shared_ptr<Recipient>> joining_;  // they begin with the next batch
  std::weak_ptr<Batch> last_batch_;
  Revision last_revision_;
  std::size_t removed_ = 0;  // since the sender last dropped removed recipients
};

}  // namespace quorate::server::api
