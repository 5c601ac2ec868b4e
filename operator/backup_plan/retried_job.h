// DecideJob: retries a job of an EtcdBackup: the backup itself, its copy, or its verification.
//
// Each attempt has a pod that is named after the job and the number of the attempt, so a repeated
// creation makes no second pod. The pause between attempts doubles. A long pause is cut short when
// an unreachable store becomes Ready again.
//
// Thread: pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "backup/contract/failure.h"
#include "operator/api/backup_kinds.h"
#include "operator/backup_plan/job.h"

namespace quorate::op::backup_plan {

// The progress of any job has the fields of a copy's status.
using Attempts = api::CopyStatus;

struct RunInput {
  api::EtcdBackup backup;
  JobState pod;         // of the last attempt
  std::string blocked;  // why no pod can start now; empty if one can
  Time now;
  std::optional<Time> stores_ready_since{};  // nullopt: unknown, or not all are Ready
};

enum class RunAction : std::uint8_t { kNothing, kCreatePod, kDeletePod };

template <typename JobStatus>
struct JobDecision {
  // A pod is created before `status` is written, so that the status never names a pod that was
  // refused. The last attempt's pod is deleted after `status` is written.
  RunAction action = RunAction::kNothing;
  std::string pod;  // the one to create
  JobStatus status;
  std::optional<Time> look_again;
};

struct RetryPolicy {
  std::string name;  // the names of the pods add a number
  std::chrono::seconds first_pause{30};
  std::chrono::seconds longest_pause = std::chrono::hours(6);
  backup::failure::JobKind kind = backup::failure::JobKind::kCheck;
  std::optional<std::int32_t> retries{};  // nullopt: no limit
};

JobDecision<Attempts> DecideJob(const RunInput& input, const RetryPolicy& policy, Attempts job);

// kDeletePod if the last attempt still has a pod.
RunAction CleanUpAction(const RunInput& input);

// The name of an attempt's pod; "" for attempt 0.
std::string JobPodName(const std::string& name, std::int32_t attempt);

}  // namespace quorate::op::backup_plan
