// Metrics: the operator's metrics, under the names that dashboards for operators expect.
//
// Source: the metric names of controller-runtime and client-go; our own begin with
// quorate_operator_.
// Thread: any.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "foundation/io/process_facts.h"
#include "operator/runtime/work_queue.h"

namespace quorate::op::runtime {

using io::ProcessFacts;

// The backups of a cluster. What is absent has no metric.
struct BackupFigures {
  bool scheduled = false;  // false: an old backup is no reason for an alert
  std::optional<double> last_success_unix_seconds;
  double last_success_bytes = 0;  // as stored
  std::optional<double> last_verified_unix_seconds;
  std::optional<double> failures;  // since the last success; absent: no backups are asked for
  std::optional<double>
      recoverable_unix_seconds;                   // how far the archive goes; absent: there is none
  std::optional<double> restorable_unix_seconds;  // of the newest restorable write
  std::optional<double> restore_seconds;          // as the last test restore measured
};

class Metrics {
 public:
  Metrics();
  ~Metrics();
  Metrics(const Metrics&) = delete;
  Metrics& operator=(const Metrics&) = delete;

  // `result` is success, error, requeue or requeue_after.
  void ReconcileDone(std::string_view controller, std::string_view result,
                     std::chrono::nanoseconds took);
  void QueueState(std::string_view controller, const WorkQueue::Counts& counts);
  void QueueWait(std::string_view controller, std::chrono::nanoseconds waited);
  // `status` is 0 if there was no answer.
  void RestRequest(std::string_view method, int status);
  void Leading(std::string_view lease, bool leading);
  void NamespaceServed(std::string_view ns, bool served);
  // Counts a step that the operator took for a cluster; `outcome` is done, waiting or failed.
  void Step(std::string_view step, std::string_view outcome);
  // Sets a condition of a cluster: 1 for true, 0 for false, -1 for unknown.
  void ClusterCondition(std::string_view ns, std::string_view name, std::string_view condition,
                        double value);
  void ForgetClusterCondition(std::string_view ns, std::string_view name,
                              std::string_view condition);
  void ClusterInfo(std::string_view ns, std::string_view name, const std::string& status,
                   const std::string& version, const std::string& leader);
  // Says why an object needs attention; nullopt: it does not, or it is gone.
  void Waiting(std::string_view kind, std::string_view ns, std::string_view name,
               const std::optional<std::string>& reason);
  void ClusterBackups(std::string_view ns, std::string_view name, const BackupFigures& figures);
  void ForgetCluster(std::string_view ns, std::string_view name);
  // Names the program; call once. Each Render() calls `process` in its own thread.
  void AboutProgram(const std::string& version, std::function<ProcessFacts()> process);

  // Prometheus text format 0.0.4.
  std::string Render() const;

 private:
  struct Impl;
  const std::unique_ptr<Impl> impl_;
};

}  // namespace quorate::op::runtime
