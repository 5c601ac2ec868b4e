// TimeZone: converts between UTC and local time, from the bytes of a TZif file (the system's
// tzdata).
//
// This room reads no files; the caller does. A local time that a clock change skips has no instant,
// and one that it repeats has two. The caller decides which one is meant.
//
// Thread: values.
// Source: RFC 8536 (TZif), POSIX TZ strings in its footer.
#pragma once

#include <chrono>
#include <string>
#include <string_view>
#include <vector>

#include "foundation/base/result.h"
#include "operator/api/values.h"

namespace quorate::op::schedule {

using api::Time;
using LocalTime = std::chrono::local_seconds;

class TimeZone {
 public:
  static TimeZone Utc();
  // kInvalidArgument if the bytes are no TZif file of version 2 or later.
  static Result<TimeZone> Parse(std::string_view tzif);
  // Whether the name has only letters, digits and "_+-/", and no "..": then it is safe as a path
  // below /usr/share/zoneinfo.
  static bool IsName(std::string_view name);

  LocalTime ToLocal(Time time) const;
  // No, one or two instants, in order.
  std::vector<Time> ToInstants(LocalTime local) const;
  // The time of the clock change that skips this local time. REQUIRES: ToInstants(local) is empty.
  Time EndOfGap(LocalTime local) const;

 private:
  struct Change {
    Time at;
    std::chrono::seconds offset;  // from here on
  };

  std::chrono::seconds OffsetAt(Time time) const;
  Status AddRule(std::string_view posix);

  std::chrono::seconds first_offset_{0};
  std::vector<Change> changes_;  // in order
};

}  // namespace quorate::op::schedule
