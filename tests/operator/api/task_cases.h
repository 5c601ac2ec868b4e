// Invalid EtcdTasks, one for each validation rule.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "operator/api/task_validate.h"

namespace quorate::op::api {

inline EtcdTask GoodTask() {
  EtcdTask task;
  task.meta.name = "task";
  task.spec.cluster_ref.name = "a";
  task.spec.restart.emplace();
  return task;
}

inline void AppendTaskCases(std::vector<std::vector<Violation>>& out) {
  std::vector<EtcdTask> mistakes(5, GoodTask());
  mistakes[0].meta.name = std::string(58, 'a');
  mistakes[1].spec.defragment.emplace();
  mistakes[2].spec.deadline = std::chrono::seconds(9);
  for (EtcdTask* compaction : {&mistakes[3], &mistakes[4]}) {
    compaction->spec.restart.reset();
    compaction->spec.compact.emplace();
  }
  mistakes[4].spec.compact->keep = std::chrono::hours(169);
  for (const EtcdTask& mistake : mistakes) out.push_back(Validate(mistake));
}

}  // namespace quorate::op::api
