// Invalid EtcdBackups and EtcdBackupSchedules, one for each validation rule.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "operator/api/validate.h"

namespace quorate::op::api {

inline EtcdBackup GoodBackup() {
  EtcdBackup backup;
  backup.spec.cluster_ref.name = "a";
  backup.spec.store_ref.name = "s";
  return backup;
}

inline EtcdBackupSchedule GoodSchedule() {
  EtcdBackupSchedule schedule;
  schedule.spec.cluster_ref.name = "a";
  schedule.spec.store_ref.name = "s";
  schedule.spec.schedule = "@daily";
  return schedule;
}

inline void AppendBackupCases(std::vector<std::vector<Violation>>& out) {
  EtcdBackup late = GoodBackup();
  late.spec.deadline = std::chrono::hours(25);
  EtcdBackup long_name = GoodBackup();
  long_name.meta.name = std::string(58, 'a');
  EtcdBackup copied_to_same_store = GoodBackup();
  copied_to_same_store.spec.copy_store_ref = copied_to_same_store.spec.store_ref;
  EtcdBackupSchedule long_schedule = GoodSchedule();
  long_schedule.meta.name = std::string(41, 'a');
  EtcdBackupSchedule ages = GoodSchedule();
  ages.spec.retention.max_age = std::chrono::seconds(1);
  EtcdBackupSchedule both = GoodSchedule();
  both.spec.cluster_selector.emplace();
  EtcdBackupSchedule late_schedule = GoodSchedule();
  late_schedule.spec.jitter = std::chrono::hours(25);
  out.insert(out.end(),
             {Validate(late), Validate(long_name), Validate(copied_to_same_store),
              Validate(long_schedule), Validate(ages), Validate(both), Validate(late_schedule)});
}

}  // namespace quorate::op::api
