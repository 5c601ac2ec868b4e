// RetriedJob: work on a completed backup that is retried until it has a result.
//
// There are two such jobs: the backup's verification (verification.h) and its copy to a second
// store (copy.h). Each attempt has a pod, which is named after the job and the number of the
// attempt, as in run.h.
//
// A job fails only if two attempts in a row find the backup damaged or missing, because a broken
// connection or disk can look like damage once. Any other failure of a pod (no access, no disk
// space, a timeout) says nothing about the backup. Another attempt then follows, after a backoff
// that grows from 30 seconds to six hours. A long backoff is cut short when an unreachable store
// becomes Ready again.
//
// Thread: pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "operator/backup_plan/run.h"

namespace quorate::op::backup_plan {

enum class JobPhase { kPending, kRunning, kDone, kFailed };

struct RetriedJob {
  JobPhase phase = JobPhase::kPending;
  std::int32_t attempt = 0;  // 1: the first
  std::optional<Time> time;  // when the last attempt ended
  std::string reason;        // CamelCase
  std::string message;
};

struct JobInput {
  std::string name;  // "<backup>-verify"; the names of the pods add a number
  RetriedJob job;
  std::optional<RunPod> pod;  // of job.attempt
  std::string blocked;        // why no pod can start now; empty if one can
  Time now;
  std::optional<Time> stores_ready_since{};  // nullopt: unknown, or not all are Ready
};

struct JobDecision {
  // As in RunDecision: a pod is created before the status is written, and deleted after it.
  RunAction action = RunAction::kNothing;
  std::string pod;
  RetriedJob job;
  std::optional<Time> look_again;
  RunReport report;  // of the pod that has just succeeded
};

JobDecision DecideJob(const JobInput& input);

// The name of an attempt's pod; "" for attempt 0.
std::string JobPodName(const std::string& name, std::int32_t attempt);

}  // namespace quorate::op::backup_plan
