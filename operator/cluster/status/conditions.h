// Conditions: updates a list of metav1.Condition.
//
// lastTransitionTime changes only when a status changes. A condition that is not set in a pass
// stays as it was; Remove() deletes one. (kstatus expects Reconciling and Stalled to be absent, not
// False, when all is well.)
//
// Thread: one thread at a time.
#pragma once

#include <string_view>
#include <utility>
#include <vector>

#include "operator/api/meta.h"

namespace quorate::op::status {

class Conditions {
 public:
  Conditions(std::vector<api::Condition> before, std::int64_t generation, api::Time now)
      : list_(std::move(before)), generation_(generation), now_(now) {}

  void Set(std::string_view type, api::ConditionStatus status, std::string_view reason,
           std::string_view message);
  void Set(std::string_view type, bool holds, std::string_view reason, std::string_view message) {
    Set(type, holds ? api::ConditionStatus::kTrue : api::ConditionStatus::kFalse, reason, message);
  }
  void Remove(std::string_view type);

  std::vector<api::Condition> Take() { return std::move(list_); }

 private:
  std::vector<api::Condition> list_;
  std::int64_t generation_;
  api::Time now_;
};

// nullptr if there is no condition of that type.
const api::Condition* FindCondition(const std::vector<api::Condition>& list, std::string_view type);
// Whether there is a condition of that type, and its status is True.
bool IsTrue(const std::vector<api::Condition>& list, std::string_view type);

}  // namespace quorate::op::status
