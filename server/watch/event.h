// EventBytes: one encoded event, shared by every watcher that gets it.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "server/mvcc/revision_id.h"

namespace quorate::server::watch {

// Field "events" of WatchResponse with its tag and length. So a response is made by putting the
// bytes of its events behind its other fields.
using EventBytes = std::shared_ptr<const std::string>;

// `record` and `previous` are KeyValue bytes; an empty `previous` is left out.
EventBytes EncodeEvent(bool deleted, std::string_view record, std::string_view previous);

}  // namespace quorate::server::watch
