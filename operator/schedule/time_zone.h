// TimeZone: converts between UTC and local time, with cctz and the system's tzdata.
//
// A local time that a clock change skips has no instant, and one that it repeats has two. The
// caller decides which one is meant.
//
// Thread: values.
#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include "foundation/base/result.h"
#include "operator/api/values.h"

namespace cctz {
class time_zone;
}

namespace quorate::op::schedule {

using api::Time;
using LocalTime = std::chrono::local_seconds;

class TimeZone {
 public:
  static TimeZone Utc();
  // The zone with this IANA name, such as Europe/Berlin; UTC for an empty name. Each zone's file is
  // read once per process. kInvalidArgument if there is no such zone.
  static Result<TimeZone> Load(const std::string& name);

  LocalTime ToLocal(Time time) const;
  // No, one or two instants, in order.
  std::vector<Time> ToInstants(LocalTime local) const;
  // The time of the clock change that skips this local time. REQUIRES: ToInstants(local) is empty.
  Time EndOfGap(LocalTime local) const;

 private:
  explicit TimeZone(const cctz::time_zone& zone);

  std::shared_ptr<const cctz::time_zone> zone_;
};

}  // namespace quorate::op::schedule
