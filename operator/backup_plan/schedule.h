// Decide: what an EtcdBackupSchedule has to do now.
//
// However many runs were missed, at most one is started. A run that could not start within
// startingDeadlineSeconds is skipped. A run's name is made from its time, so starting it twice
// creates one object.
//
// Thread: pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "foundation/base/result.h"
#include "operator/api/backup_kinds.h"
#include "operator/schedule/time_zone.h"

namespace quorate::op::backup_plan {

using api::Time;

struct ScheduleDecision {
  std::optional<Time> start;          // start the run that was due at this time
  bool replace_active = false;        // first delete the runs that are still active
  bool held_back = false;             // due, but an earlier run is still active (Forbid)
  std::int64_t missed = 0;            // to be added to status.missedRuns
  std::optional<Time> last_schedule;  // new status.lastScheduleTime; nullopt: as before
  std::optional<Time> next;  // status.nextScheduleTime, and when to look again; nullopt: never
};

// kInvalidArgument if spec.schedule is not valid. `active` says whether runs are active.
Result<ScheduleDecision> Decide(const api::EtcdBackupSchedule& schedule,
                                const schedule::TimeZone& zone, bool active, Time now);

// "<schedule>-20261121030000"
std::string RunName(std::string_view schedule, Time due);

}  // namespace quorate::op::backup_plan
