// Events: finds what a call has changed, and describes it without values or passwords.
//
// Only fields on a list are described, so a new field of a request is never logged by accident.
//
// Thread: pure.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "foundation/base/log.h"
#include "foundation/base/result.h"

namespace quorate::server::audit {

// Exchange: a call that has ended, with its encoded messages.
struct Exchange {
  std::string_view method() const { return path.substr(path.rfind('/') + 1); }

  std::string_view path;  // "/etcdserverpb.KV/Put"
  std::string_view request;
  std::string_view response;
  Status result;
};

struct Event {
  std::vector<log::Field> fields;
  std::int64_t deleted_keys = 0;
};

// One event for an administrative call, and one for each range that was deleted. A call that has
// failed may have taken effect, so it has the events that it asked for.
std::vector<Event> FindChanges(const Exchange& exchange, bool shows_keys);

Event DescribeDenial(const Exchange& exchange, bool shows_keys);

}  // namespace quorate::server::audit
