// Schedules and the small values of Kubernetes: cron, time zones, quantities, times, durations; and
// the last words of a backup's pod.
#include <algorithm>
#include <array>

#include "foundation/base/check.h"
#include "operator/api/values.h"
#include "operator/backup_plan/run.h"
#include "operator/schedule/cron.h"
#include "operator/schedule/time_zone.h"
#include "tests/fuzz/feed.h"
#include "tests/fuzz/target.h"

namespace quorate::op::backup_plan {
namespace {

constexpr std::int64_t kYearSeconds = 365 * 24 * 3600;

Time AnyTime(fuzz::Feed& feed) {
  return Time(
      std::chrono::seconds(static_cast<std::int64_t>(feed.Number() % (100 * kYearSeconds))));
}

// Zones with clock changes of an hour, of half an hour, at midnight, and of a whole day.
schedule::TimeZone AnyZone(fuzz::Feed& feed) {
  constexpr std::array kNames = {"UTC", "Europe/Berlin", "Australia/Lord_Howe", "America/Havana",
                                 "Pacific/Apia"};
  return schedule::TimeZone::Load(kNames[feed.Below(kNames.size())]).value();
}

void Schedule(fuzz::Feed feed) {
  const Time after = AnyTime(feed);
  const Time anchor = AnyTime(feed);
  const auto zone = AnyZone(feed);
  const auto cron = schedule::Cron::Parse(feed.Rest());
  if (!cron.ok()) return;
  const auto next = cron->Next(after, anchor, zone);
  if (next) CHECK(*next > after);
}

void Zone(fuzz::Feed feed) {
  const Time time = AnyTime(feed);
  const schedule::TimeZone zone = AnyZone(feed);
  const auto instants = zone.ToInstants(zone.ToLocal(time));
  CHECK(std::ranges::find(instants, time) != instants.end());
  const schedule::LocalTime local(time.time_since_epoch());
  if (zone.ToInstants(local).empty()) CHECK(zone.ToLocal(zone.EndOfGap(local)) > local);
  (void)schedule::TimeZone::Load(std::string(feed.Rest()));
}

void Values(std::string_view text) {
  (void)api::Quantity{std::string(text)}.Units();
  if (const auto time = api::ParseTime(text)) {
    CHECK(api::ParseTime(api::FormatTime(*time)) == time);
  }
  if (const auto duration = api::ParseDuration(text)) {
    CHECK(api::ParseDuration(api::FormatDuration(*duration)) == duration);
  }
}

// A pod may say what it likes; only what names its object and its revision is believed.
void Report(std::string_view text) {
  const RunReport report = ParseReport(text);
  if (report.good) CHECK(!report.location.empty() && report.revision > 0);
  RunInput run;
  run.backup.status.pod_name = "pod";
  run.pod = EndedJob(true, std::string(text), std::nullopt);
  (void)DecideRun(run);
}

FUZZ_TARGET(schedules) {
  fuzz::Feed feed(input);
  switch (feed.Below(4)) {
    case 0:
      return Schedule(feed);
    case 1:
      return Zone(feed);
    case 3:
      return Report(feed.Rest());
    default:
      return Values(feed.Rest());
  }
}

}  // namespace
}  // namespace quorate::op::backup_plan
