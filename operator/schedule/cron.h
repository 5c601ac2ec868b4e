// Cron: the times of a schedule: five fields, a name such as @daily, or @every.
//
//   minute hour day-of-month month weekday      0 3 * * SUN    */15 8-18 * * 1-5
//   @yearly @annually @monthly @weekly @daily @midnight @hourly      @every 6h
//
// Fields accept lists, ranges, steps and English names; weekdays 0 and 7 are Sunday. If both day
// fields are restricted (neither begins with *), it is enough that one of them matches, as in every
// cron.
//
// When a clock change skips a time, the run starts at the change. When it repeats a time, the run
// starts the first time. A schedule whose hour field begins with * simply runs on.
//
// Errors: kInvalidArgument, with the field and the values that it accepts.
// Thread: values.
#pragma once

#include <bitset>
#include <optional>
#include <string_view>

#include "foundation/base/result.h"
#include "operator/api/values.h"
#include "operator/schedule/time_zone.h"

namespace quorate::op::schedule {

class Cron {
 public:
  static Result<Cron> Parse(std::string_view text);

  // The first time after `after`; nullopt if there is none within ten years (30 February). @every
  // counts from `anchor` and ignores the time zone.
  std::optional<Time> Next(Time after, Time anchor, const TimeZone& zone) const;

 private:
  Cron() = default;

  bool IsDay(std::chrono::year_month_day date) const;
  std::optional<Time> FirstOfDay(std::chrono::local_days day, Time after,
                                 const TimeZone& zone) const;

  std::bitset<60> minutes_;
  std::bitset<24> hours_;
  std::bitset<32> days_;     // 1..31
  std::bitset<13> months_;   // 1..12
  std::bitset<7> weekdays_;  // 0: Sunday
  bool any_hour_ = false;    // the hour field begins with *
  bool any_day_ = false;
  bool any_weekday_ = false;
  std::chrono::seconds every_{0};  // 0: the schedule is not an @every
};

}  // namespace quorate::op::schedule
