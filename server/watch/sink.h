// Sink, FanOut: where the hub's responses go.
//
// Thread: the raft+apply loop.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "foundation/base/ids.h"
#include "server/watch/event.h"

namespace quorate::server::watch {

class Sink;
struct Watcher;

// FanOut: has another thread send the same events to many watchers. They get them before anything
// that their sinks are offered later. It calls Hub::Separate for a watcher that does not keep up.
class FanOut {
 public:
  virtual ~FanOut() = default;
  // Whether Add may be called before the next Offer.
  virtual bool AdmitsWatchers() const = 0;
  // REQUIRES: the sink has the fan_out_key() of the one that made this object.
  virtual void Add(Sink& sink, const Watcher& watcher) = 0;
  // The watcher still gets the events that were offered until now.
  virtual void Remove(const Watcher& watcher) = 0;
  // Takes the events of one revision, unless too many are still to be sent.
  virtual bool Offer(Revision revision, const std::vector<EventBytes>& events) = 0;
};

// Response: one WatchResponse for a stream; the api adds the header and may fragment it.
struct Response {
  std::int64_t watch_id = 0;
  Revision revision;  // for the response's header
  bool created = false;
  bool canceled = false;
  Revision compact_revision;  // not 0: canceled because older history has been compacted
  std::string cancel_reason;
  bool fragment_allowed = false;
  // The watcher lags through no fault of its own, or not at all. If the sink refuses these events,
  // the next compaction may cancel it.
  bool is_live = false;
  std::vector<EventBytes> events;
};

// Sink: the outgoing queue of one stream. It must not call the hub from inside Offer.
class Sink {
 public:
  virtual ~Sink() = default;
  // Takes the response, or returns false and leaves it unchanged when the stream has too much
  // queued. Control responses (created, canceled, progress) must always be taken.
  virtual bool Offer(Response& response) = 0;
  // Whether Offer would take events from the history now.
  virtual bool HasRoom() const = 0;
  // Whether it refuses events because others hold the memory. A compaction then waits for its live
  // watchers, until the sink calls Hub::Unpin.
  virtual bool IsShortOfMemory() const { return false; }

  // Sinks with the same key can share a FanOut. Null: this one cannot, or has much queued now.
  virtual const void* fan_out_key() const { return nullptr; }
  virtual std::unique_ptr<FanOut> MakeFanOut() { return nullptr; }

  // For reports. A sink inside the server has no client and no queue.
  virtual std::string_view user() const { return ""; }
  virtual std::string_view client() const { return ""; }
  virtual std::size_t EstimateQueuedEvents() const { return 0; }
};

}  // namespace quorate::server::watch
