#include "operator/controllers/cluster/maintenance_windows.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>

#include "operator/schedule/cron.h"
#include "operator/schedule/time_zone.h"

namespace quorate::op::controllers::cluster {
namespace {

Result<schedule::TimeZone> WindowZone(const std::string& name) {
  auto zone = schedule::TimeZone::Load(name);
  if (!zone.ok()) return Error{zone.error().code, "timeZone " + zone.error().message};
  return zone;
}

// Returns the start of the first window that has not ended yet. If it is in the past, the window is
// open.
Result<api::Time> OpeningOf(const api::WindowSpec& window, api::Time anchor, api::Time now) {
  const schedule::Cron cron = TRY(schedule::Cron::Parse(window.schedule));
  const schedule::TimeZone zone = TRY(WindowZone(window.time_zone));
  const auto duration = std::chrono::floor<std::chrono::seconds>(window.duration);
  const std::optional<api::Time> opening = cron.Next(now - duration, anchor, zone);
  if (opening) return *opening;
  return Error{Code::kInvalidArgument, "the schedule matches no date within ten years; correct it"};
}

}  // namespace

plan::WindowFacts FindWindow(const api::EtcdCluster& cluster, api::Time now) {
  plan::WindowFacts facts;
  const api::Time anchor = cluster.meta.created.value_or(api::Time{});
  bool open = false;
  for (const api::WindowSpec& window : cluster.spec.maintenance.windows) {
    const auto opening = OpeningOf(window, anchor, now);
    if (!opening.ok()) {
      facts.problem += (facts.problem.empty() ? "" : "; ") + ("window \"" + window.schedule) +
                       "\" of spec.maintenance.windows: " + opening.error().message;
      continue;
    }
    open |= *opening <= now;
    facts.opens = facts.opens ? std::min(*facts.opens, *opening) : *opening;
  }
  facts.closed = !open && !cluster.spec.maintenance.windows.empty();
  if (!facts.closed) facts.opens.reset();
  return facts;
}

}  // namespace quorate::op::controllers::cluster
