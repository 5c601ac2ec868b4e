// DecideRun: decides what one EtcdBackup needs next. Each attempt has a pod, which ends with a
// report; the number of attempts is limited.
//
// The pod's name is made from the backup's name and the number of the attempt, so a repeated
// creation makes no second pod. A failure that another attempt cannot cure (InvalidStore, for
// example a wrong region) ends the backup at once. No backup data passes through the operator: the
// pod writes it to the store and reports in its termination message.
//
// Thread: pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "operator/api/backup_kinds.h"

namespace quorate::op::backup_plan {

using api::Time;

enum class RunPodPhase { kPending, kRunning, kSucceeded, kFailed };

struct RunPod {
  std::string name;
  RunPodPhase phase = RunPodPhase::kPending;
  std::optional<Time> finished;
  std::string report;   // termination message of its container
  std::string problem;  // why it does not start, or was ended; "": not known
  std::optional<Time> created{};

  bool ended() const { return phase == RunPodPhase::kSucceeded || phase == RunPodPhase::kFailed; }
};

struct RunInput {
  api::EtcdBackup backup;
  std::optional<RunPod> pod;  // the one of status.podName
  // Why no run can start now, as a sentence (no such store, cluster not available, pod refused);
  // "": it can.
  std::string blocked;
  Time now;
};

enum class RunAction { kNothing, kCreatePod, kDeletePod };

struct RunDecision {
  // A pod is created before `status` is written, so that the status never names a pod that was
  // refused. A pod is deleted after `status` is written.
  RunAction action = RunAction::kNothing;
  std::string pod;  // the pod it is about
  api::BackupStatus status;
  std::optional<Time> look_again;
};

RunDecision DecideRun(const RunInput& input);

// The termination message of a backup pod: one JSON object, written by `quoratectl backup save`.
//   {"location":"db/a/<uid>/20261121T030000Z-1234","revision":1234,"sizeBytes":1,
//    "storedBytes":1,"sha256":"..","clusterId":"cafe","member":"a-x1y2z",
//    "serverVersion":"3.6.14"}     or
//   {"reason":"AccessDenied","message":".."}
struct RunReport {
  bool good = false;
  std::string location;
  std::int64_t revision = 0;
  std::int64_t size_bytes = 0;
  std::int64_t stored_bytes = 0;
  std::string sha256;
  std::string cluster_id;
  std::string member;
  std::string server_version;
  std::string verified;  // what a proof has compared: checksum, restore or hashkv
  std::string hash;      // HashKV; older versions of quoratectl do not report it
  std::string copy;      // where the copy is that it has read instead of the backup; "": no copy
  std::string content_hash;            // of the keys that a proof has restored; as above
  std::string timeline;                // as above
  std::string earlier_cluster_backup;  // see api::BackupStatus; as above
  std::string reason;                  // only if the run failed
  std::string message;
};

RunReport ParseReport(std::string_view text);

// The report of a pod that has ended. If it is not good, it says why as well as can be known.
RunReport ReportOf(const RunPod& pod);

}  // namespace quorate::op::backup_plan
