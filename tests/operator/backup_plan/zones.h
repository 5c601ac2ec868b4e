// Time zones and times for tests.
#pragma once

#include <string>

#include "operator/schedule/time_zone.h"

namespace quorate::op::backup_plan {

inline schedule::TimeZone Berlin() {
  return schedule::TimeZone::Load("Europe/Berlin").value();
}

inline schedule::TimeZone NewYork() {
  return schedule::TimeZone::Load("America/New_York").value();
}

inline api::Time At(const std::string& text) {
  return *api::ParseTime(text);
}

}  // namespace quorate::op::backup_plan
