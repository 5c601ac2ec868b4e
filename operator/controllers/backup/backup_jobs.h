// BackupJobs: runs the retried jobs of an EtcdBackup, as operator/backup_plan decides.
//
//   quoratectl backup verify LOCATION [--checksum-only | --newest] --store=...
//   quoratectl backup copy LOCATION --store=... --to=...
//
// Ownership: borrows everything.
// Thread: several workers, never two for one object.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "operator/backup_plan/restorable.h"
#include "operator/backup_plan/run.h"
#include "operator/controllers/backup/job_runner.h"
#include "operator/controllers/context.h"

namespace quorate::op::controllers::backup {

// Annotations of an EtcdBackup that let pods work on the stored backup after its cluster is gone:
// their image, and their placement (fields of a pod spec, as JSON).
inline constexpr const char* kAnnotationImage = "quorate.dev/image";
inline constexpr const char* kAnnotationPlacement = "quorate.dev/placement";

// What is left to do once the status is written.
struct PendingWork {
  std::vector<Job> finished;  // to be deleted
  std::optional<api::Time> look_again;
};

// Only a kubelet enforces a pod's deadline, and a failed node has none. Past the deadline the
// attempt counts as failed. The next one has another name, so it does not wait for this pod.
void EndOverdueAttempt(api::Time now, Job& job, PendingWork& work);

class BackupJobs {
 public:
  BackupJobs(const Context& context, JobRunner& runner) : context_(context), runner_(runner) {}

  // A spec with the image and placement of the cluster's members or, if the cluster is gone, those
  // in the annotations.
  Result<JobSpec> MakeSpec(const api::EtcdBackup& backup, const std::string& name);
  // An image with the commands of this release.
  Result<std::string> CurrentImage(const api::EtcdBackup& backup);
  // The pod of a job that `is_over` is nearly always gone, so only the cache is asked for it.
  Result<Job> Find(const api::EtcdBackup& backup, const std::string& name, bool is_over);

  // Takes the step that `decide` returns after the attempt `last`, and returns the job's new
  // status. `start` starts the pod with a given name.
  template <typename Decide, typename Start>
  static auto Advance(backup_plan::RunInput input, Job last, const Decide& decide,
                      const Start& start, PendingWork& work)
      -> Result<decltype(decide(input).status)> {
    EndOverdueAttempt(input.now, last, work);
    input.pod = last.state;
    auto step = decide(input);
    if (step.action == backup_plan::RunAction::kCreatePod) {
      const Result<Job> started = start(step.pod);
      if (!started.ok()) return started.error();
      if (const JobBlocked* blocked = started->As<JobBlocked>()) {
        input.blocked = blocked->message;
        step = decide(input);
      }
    }
    if (step.action != backup_plan::RunAction::kNothing) work.finished.push_back(std::move(last));
    if (const std::optional<api::Time> due = step.look_again)
      work.look_again = std::min(*due, work.look_again.value_or(*due));
    return std::move(step.status);
  }

  // For a completed backup: update status.verification and status.copy, with their conditions.
  Status Verify(const api::EtcdBackup& backup, api::Time now, api::BackupStatus& status,
                PendingWork& work);
  Status Copy(const api::EtcdBackup& backup, api::Time now, api::BackupStatus& status,
              PendingWork& work);
  // Records events for what these two have changed.
  void Announce(const api::EtcdBackup& backup, const api::BackupStatus& status);

 private:
  Result<Job> StartVerification(const api::EtcdBackup& backup, const std::string& name,
                                bool with_archive);

  const Context context_;
  JobRunner& runner_;
};

}  // namespace quorate::op::controllers::backup
