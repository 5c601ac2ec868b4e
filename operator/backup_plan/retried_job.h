// DecideJob: one piece of work on a completed backup, tried until it comes out: its proof
// (verification.h) and its copy in a second store (copy.h).
//
// Each attempt has a pod, whose name is made from the errand's and the number of the attempt, as in
// run.h. Only two attempts in a row that both find the backup damaged or missing are a failure,
// because a broken connection or disk can look the same once. Everything else that ends a pod (no
// access, no room, too little time) says nothing about the backup: another attempt follows, after a
// pause that grows from half a minute to six hours. A store that was out of reach and answers again
// ends a long pause.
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
  std::string name;  // "<backup>-verify"; a number follows in the names of the pods
  RetriedJob job;
  std::optional<RunPod> pod;  // of errand.attempt
  std::string blocked;        // why no pod can start now, as a sentence; "": it can
  Time now;
  std::optional<Time>
      stores_ready_since{};  // since when its stores answer; nullopt: not known, or not all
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
