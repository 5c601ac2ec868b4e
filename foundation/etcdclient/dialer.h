// Dialer: resolves the host of one endpoint, and keeps a gRPC channel to its addresses.
//
// Names go to the system's resolver, as in the server. gRPC's default resolver, c-ares, ignores
// much of the system's configuration, and with its "native" one a slow name delays all others. So
// gRPC only gets addresses, and each lookup has a thread of its own that nobody joins.
//
// A name is looked up at the first use, and again at a use after its connection has failed or
// ended. If the addresses have changed, a new channel replaces the old one, whose calls continue.
// If the lookup fails, the old addresses stay in use. A connection that comes back is checked by
// one more lookup, because another server may have taken over the address.
//
// Thread: any.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "foundation/base/mutex.h"
#include "foundation/etcdclient/connection.h"
#include "foundation/etcdclient/endpoint.h"

namespace quorate::etcdclient {

class Dialer {
 public:
  // Neither resolves nor connects. Errors: kInvalidArgument for an endpoint or TLS text that cannot
  // be used.
  static Result<std::shared_ptr<Dialer>> Make(const Options& options, const std::string& endpoint);
  Dialer(Endpoint endpoint, ChannelFactory make_channel);

  // Starts a lookup if one is due. Returns false if, after the timeout, a call should still wait
  // for its result.
  bool AwaitAddresses(std::chrono::milliseconds timeout);
  // Resolves and connects. A failed lookup counts as kRefused.
  Connected AwaitConnection(std::chrono::milliseconds timeout);

  bool IsConnected() const;
  // Errors: kUnavailable, with the host and the reason, as long as no address is known.
  Result<std::shared_ptr<grpc::Channel>> channel() const;

 private:
  using Clock = std::chrono::steady_clock;
  struct Lookup;

  // Does what AwaitAddresses does, without waiting.
  bool PollAddresses();
  bool IsResolving() const;
  bool IsChannelReady() const QUORATE_REQUIRES(mutex_);
  bool IsLookupDue() const QUORATE_REQUIRES(mutex_);
  void StartLookup() QUORATE_REQUIRES(mutex_);
  void CollectLookup() QUORATE_REQUIRES(mutex_);
  void MakeChannel(std::string target) QUORATE_REQUIRES(mutex_);
  void ReplaceFailedChannel() QUORATE_REQUIRES(mutex_);

  const Endpoint endpoint_;
  const bool has_name_;  // not an address or a unix socket
  const ChannelFactory make_channel_;
  mutable Mutex mutex_;
  std::shared_ptr<Lookup> lookup_ QUORATE_GUARDED_BY(mutex_);      // null: none is running
  Clock::time_point head_start_end_ QUORATE_GUARDED_BY(mutex_);    // of the running lookup
  Clock::time_point next_lookup_ QUORATE_GUARDED_BY(mutex_);       // none begins earlier
  std::optional<Error> lookup_error_ QUORATE_GUARDED_BY(mutex_);   // of the last lookup
  bool was_disconnected_ QUORATE_GUARDED_BY(mutex_) = false;       // when the last lookup began
  std::vector<std::string> addresses_ QUORATE_GUARDED_BY(mutex_);  // of the channel
  std::string target_ QUORATE_GUARDED_BY(mutex_);                  // the same as gRPC takes them
  Clock::time_point next_channel_ QUORATE_GUARDED_BY(mutex_);  // no failed one is replaced earlier
  std::shared_ptr<grpc::Channel> channel_ QUORATE_GUARDED_BY(mutex_);
};

}  // namespace quorate::etcdclient
