// JobState: the state of a pod that runs quoratectl, and the report with which it ends.
//
// operator/controllers/backup/job_runner.h runs these pods.
//
// Thread: values and pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "operator/api/values.h"

namespace quorate::op::backup_plan {

using api::Time;

struct JobAbsent {};

// No pod can start now.
struct JobBlocked {
  enum class Cause : std::uint8_t {
    kUnusableStore,
    kRefused,  // by a quota or a policy
    kNamespaceDeleted,
    kNameTaken,
    kTerminating,  // the previous pod with this name
  };
  Cause cause = Cause::kRefused;
  std::string message{};
};

struct JobRunning {
  bool started = false;   // false: the pod is pending
  std::string problem{};  // why it does not start, if that is known
  std::optional<Time> created{};
};

struct JobSucceeded {
  std::string report{};  // the termination message
  std::optional<Time> finished{};
};

// The reason of a failure that quoratectl did not report, such as an eviction.
inline constexpr const char* kReasonPodFailed = "PodFailed";

struct JobFailed {
  std::string reason{};
  std::string message{};
  std::optional<Time> finished{};
};

using JobState = std::variant<JobAbsent, JobBlocked, JobRunning, JobSucceeded, JobFailed>;

// The state of a pod that has exited with this termination message. `problem` is what Kubernetes
// says about the pod.
JobState EndedJob(bool succeeded, const std::string& report, std::optional<Time> finished,
                  const std::string& problem = "");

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
  std::string verified;  // what a verification has compared: checksum, restore or hashkv
  std::string hash;      // HashKV; older versions of quoratectl do not report it
  std::string copy;      // where the copy is that it has read instead of the backup; "": no copy
  std::string content_hash;            // of the keys that a verification has restored; as above
  std::string timeline;                // as above
  std::string earlier_cluster_backup;  // see api::BackupStatus; as above
  std::int64_t newer_revision = 0;     // the newest restore point of that earlier cluster
  std::optional<Time> newer_time;
  std::optional<Time> restored_until;
  std::int64_t restore_seconds = 0;  // rounded up; 0: not reported
  std::string reason;                // only if the run failed
  std::string message;
  std::optional<Time> finished;  // set by ReportOf()
};

RunReport ParseReport(std::string_view text);

// The report of a job that works on one backup; nullopt until the job has ended. A success that
// names no backup is not good.
std::optional<RunReport> ReportOf(const JobState& job);

}  // namespace quorate::op::backup_plan
