// Watch: the events of one key range, in order and without gaps, also after lost connections.
//
//   auto watch = TRY(Watch::Start(*client, request));
//   while (true) {
//     auto response = TRY(watch->Next(1s));
//     if (!response) continue;             // nothing yet
//     if (response->canceled()) return WhyEnded(*response);  // no more will come
//     for (const auto& event : response->events()) ...
//   }
//
// If the stream breaks, the watch opens a new one at any endpoint, beginning one revision after the
// last event that the caller got. So the caller notices only a pause. The watch ends only when the
// server sends `canceled`.
//
// Invariants: the revisions of events never decrease, and no event is returned twice.
// Ownership: borrows the client.
// Thread: one thread; Cancel from any.
#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>

#include "foundation/etcdclient/client.h"

namespace quorate::etcdclient {

// Why the server has ended a watch, in the words of etcd's client. REQUIRES: response.canceled().
Error WhyEnded(const etcdserverpb::WatchResponse& response);

class Watch {
 public:
  // Returns when the server has confirmed the watch, so that the watch certainly sees a later put.
  // If the server refuses the watch (permission, compacted revision), this still succeeds, and the
  // first response of Next says so.
  static Result<std::unique_ptr<Watch>> Start(Client& client,
                                              const etcdserverpb::WatchCreateRequest& request,
                                              const CallOptions& options = {});

  // Returns the next response: with events, a progress notice (without events), or the end
  // (canceled). nullopt: none within the timeout, or an attempt to reconnect has failed. Errors:
  // kCancelled after Cancel(), or a refusal by the server. An outage of any length is no error.
  // With CallOptions::require_leader, the watch leaves a member that has no leader.
  // Reconnecting can exceed `timeout`, so it is skipped if `interrupted` returns true.
  Result<std::optional<etcdserverpb::WatchResponse>> Next(
      std::optional<std::chrono::milliseconds> timeout,
      const std::function<bool()>& interrupted = {});

  // Asks for a progress notice. When Next returns the notice, it has already returned all events up
  // to the notice's header.revision.
  Status RequestProgress();

  void Cancel();

 private:
  Watch(Client& client, etcdserverpb::WatchCreateRequest request, CallOptions options);

  // Opens a new stream and waits until the server has confirmed the watch.
  Status Reopen();
  Status OpenOnce();
  // Notes the revision that the watch has reached, and prepares the response for Next. Joins the
  // fragments of a response first.
  void Take(etcdserverpb::WatchResponse response);

  Client& client_;
  etcdserverpb::WatchCreateRequest request_;  // start_revision follows the events returned
  CallOptions options_;
  // Protects stream_ from a concurrent Cancel. Only the watch's own thread changes stream_.
  std::mutex stream_mutex_;
  std::unique_ptr<Stream> stream_;                      // null: broken, and must be opened again
  std::optional<etcdserverpb::WatchResponse> ready_;    // the next response for Next
  std::optional<etcdserverpb::WatchResponse> partial_;  // the fragments so far
  std::atomic<bool> cancelled_ = false;
  bool ended_ = false;
};

}  // namespace quorate::etcdclient
