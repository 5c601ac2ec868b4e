// WatchResponse: encodes a response of the hub, and gives it to a stream.
//
// `header` is an encoded ResponseHeader. Response::events is ignored.
//
// Thread: any.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>

#include "server/api/context.h"
#include "server/api/kv/event_batch.h"
#include "server/watch/sink.h"

namespace quorate::server::api {

// Copying a response of this size is cheaper than sharing it.
inline constexpr std::size_t kAlwaysCopiedBytes = 1024;
// Events are added to the load of their client in portions of this size.
inline constexpr std::size_t kReportedEventBytes = std::size_t{16} << 10U;

std::size_t SizeOf(std::span<const watch::EventBytes> events);

// The whole message, with a copy of the events.
std::string EncodeWatchResponse(std::string_view header, const watch::Response& response,
                                std::span<const watch::EventBytes> events = {});

struct SharedEvents {
  EventBatchPtr batch;
  std::span<const watch::EventBytes> events;  // a part of the batch
  budget::ReservationPtr memory;              // held for each message, unless it is null
};

// Sends the events without copying them, in fragments if need be. Returns the bytes sent.
std::size_t SendSharedEvents(rpc::Stream& stream, const Limits& limits, std::string_view header,
                             const watch::Response& response, const SharedEvents& shared);

}  // namespace quorate::server::api
