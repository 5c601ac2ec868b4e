#include "operator/schedule/time_zone.h"

#include <cctz/civil_time.h>
#include <cctz/time_zone.h>

#include <algorithm>
#include <cctype>

namespace quorate::op::schedule {
namespace {

constexpr cctz::civil_second kCivilEpoch(1970, 1, 1, 0, 0, 0);

// cctz also opens absolute and relative paths, which a custom resource must not be able to name.
bool IsZoneName(const std::string& name) {
  return !name.starts_with('/') && std::ranges::all_of(name, [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '_' || c == '+' || c == '-' || c == '/';
  });
}

cctz::civil_second ToCivil(LocalTime local) {
  return kCivilEpoch + local.time_since_epoch().count();
}

}  // namespace

TimeZone::TimeZone(const cctz::time_zone& zone) : zone_(std::make_shared<cctz::time_zone>(zone)) {}

TimeZone TimeZone::Utc() {
  return TimeZone(cctz::utc_time_zone());
}

Result<TimeZone> TimeZone::Load(const std::string& name) {
  if (name.empty()) return Utc();
  cctz::time_zone zone;
  if (!IsZoneName(name) || !cctz::load_time_zone(name, &zone)) {
    return Error{Code::kInvalidArgument,
                 "'" + name + "' is not a time zone; use a name such as Europe/Berlin, or UTC"};
  }
  return TimeZone(zone);
}

LocalTime TimeZone::ToLocal(Time time) const {
  return LocalTime(std::chrono::seconds(zone_->lookup(time).cs - kCivilEpoch));
}

std::vector<Time> TimeZone::ToInstants(LocalTime local) const {
  using Lookup = cctz::time_zone::civil_lookup;
  const Lookup found = zone_->lookup(ToCivil(local));
  if (found.kind == Lookup::SKIPPED) return {};
  if (found.kind == Lookup::REPEATED) return {found.pre, found.post};
  return {found.pre};
}

Time TimeZone::EndOfGap(LocalTime local) const {
  return zone_->lookup(ToCivil(local)).trans;
}

}  // namespace quorate::op::schedule
