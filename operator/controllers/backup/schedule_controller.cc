#include "operator/controllers/backup/schedule_controller.h"

#include <algorithm>
#include <utility>

#include "foundation/base/log.h"
#include "foundation/io/clock.h"
#include "operator/api/json.h"
#include "operator/api/names.h"
#include "operator/api/validate.h"
#include "operator/cluster/status/conditions.h"
#include "operator/controllers/backup/backup_expiry.h"
#include "operator/controllers/backup/needed_backups.h"
#include "operator/controllers/kept_object.h"
#include "operator/controllers/kstatus.h"
#include "operator/controllers/listing.h"
#include "operator/controllers/outcome_record.h"
#include "operator/schedule/cron.h"

namespace quorate::op::controllers::backup {
namespace {

using backup_plan::Health;
using kube::ObjectRef;
using runtime::EventType;
using runtime::Requeue;
namespace resources = kube::resources;

constexpr std::size_t kActiveNamesMax = 100;  // as in the CRD
constexpr std::chrono::seconds kHeldBackLook{30};
constexpr std::chrono::minutes kLookMost{10};  // for retention by age, even if no run is due

void SetHealthy(api::EtcdBackupSchedule& schedule, const Health& health, api::Time now) {
  status::Conditions conditions(std::move(schedule.status.conditions), schedule.meta.generation,
                                now);
  conditions.Set("Healthy", health.status, health.reason, health.message);
  schedule.status.conditions = conditions.Take();
  SetKstatus(schedule.status);
}

}  // namespace

Result<Requeue> ScheduleController::Reconcile(const ObjectRef& ref) {
  if (const auto rest = throttle_.RemainingDelay(ref)) return Requeue{rest};
  const ReconcileThrottle::Timer lap(throttle_, ref);
  // Read from the API server, because lastScheduleTime keeps a run from being started twice.
  auto read = TRY(
      context_.Read<api::EtcdBackupSchedule>(context_.live, resources::kEtcdBackupSchedules, ref));
  if (!read) return Requeue{};
  api::EtcdBackupSchedule& schedule = *read;
  if (schedule.meta.deleted) return Requeue{};
  if (TRY(SyncKeptObject(context_, resources::kEtcdBackupSchedules, schedule.meta,
                         schedule.spec.cluster_ref.name))) {
    return Requeue{};
  }
  const auto violations = api::Validate(schedule);
  if (!violations.empty()) return Refused(schedule, "InvalidSpec", api::Describe(violations));
  const auto zone = ZoneOf(schedule);
  if (!zone.ok()) return Refused(schedule, "InvalidTimeZone", zone.error().message);

  const auto cron = schedule::Cron::Parse(schedule.spec.schedule);
  if (!cron.ok()) return Refused(schedule, "InvalidSchedule", cron.error().message);

  Pass pass = TRY(Look(schedule, *zone));
  // Runs are started and deleted only by what the API server says now.
  TRY(LookAgain(schedule, *zone, pass));
  for (Charge& charge : pass.charges) TRY(StartRuns(schedule, charge));
  const api::BackupScheduleStatus before = schedule.status;
  Summarize(schedule, pass);
  TRY(WriteStatus(schedule, before));
  if (pass.times.missed > 0) {
    context_.events.Record(api::ToJson(schedule), EventType::kWarning, "RunsMissed", "Schedule",
                           pass.times.missed == 1
                               ? "1 run was missed"
                               : std::to_string(pass.times.missed) + " runs were missed");
  }
  for (const Charge& charge : pass.charges) {
    for (const backup_plan::ExpiredRun& surplus : charge.surplus) {
      const auto run = std::ranges::find(charge.runs, surplus.name,
                                         [](const api::EtcdBackup& one) { return one.meta.name; });
      if (run != charge.runs.end()) TRY(DeleteRun(*run, surplus.why));
    }
  }
  return Requeue{pass.WaitFrom(context_.Now())};
}

std::chrono::milliseconds ScheduleController::Pass::WaitFrom(api::Time now) const {
  std::chrono::milliseconds wait = kLookMost;
  for (const Charge& charge : charges) {
    if (charge.decision.held_back) wait = std::min<std::chrono::milliseconds>(wait, kHeldBackLook);
    if (!charge.decision.next) continue;
    const std::chrono::milliseconds left = *charge.decision.next - now;
    wait = std::clamp<std::chrono::milliseconds>(left, std::chrono::milliseconds(100), wait);
  }
  return wait;
}

Result<ScheduleController::Pass> ScheduleController::Look(const api::EtcdBackupSchedule& schedule,
                                                          const schedule::TimeZone& zone) {
  Pass pass;
  pass.charges = TRY(ListCharges(schedule));
  for (Charge& charge : pass.charges) TRY(Decide(schedule, zone, charge));
  // With a selector, the times of the schedule go on for all clusters together.
  pass.times = schedule.spec.cluster_selector
                   ? TRY(backup_plan::Decide(schedule, zone, false, context_.Now()))
                   : pass.charges.front().decision;
  return pass;
}

Status ScheduleController::Decide(const api::EtcdBackupSchedule& schedule,
                                  const schedule::TimeZone& zone, Charge& charge) {
  const api::Time now = context_.Now();
  charge.rests = backup_plan::WhyRunsArePaused(charge.cluster, charge.name);
  api::EtcdBackupSchedule asked = schedule;
  if (charge.rests) asked.spec.suspend = true;
  const api::EtcdCluster nobody;
  const api::EtcdCluster& cluster = charge.cluster ? *charge.cluster : nobody;
  charge.decision = TRY(backup_plan::DecideForCluster(asked, zone, cluster, charge.runs, now));
  charge.surplus.clear();
  if (charge.cluster) {
    charge.surplus = backup_plan::Surplus(schedule, cluster, charge.runs, zone, now);
  }
  return {};
}

Status ScheduleController::LookAgain(const api::EtcdBackupSchedule& schedule,
                                     const schedule::TimeZone& zone, Pass& pass) {
  std::optional<NeededBackups> needed;  // runs from which something is being restored stay
  for (Charge& charge : pass.charges) {
    if (!charge.Writes()) continue;
    charge.runs = TRY(ReadRuns(schedule, charge));
    TRY(Decide(schedule, zone, charge));
    if (charge.surplus.empty()) continue;
    if (!needed) {
      auto read = NeededBackups::Read(context_.live, schedule.meta.namespace_name);
      // The RBAC rules of 0.1 lack EtcdRestores. None runs then, and the cache has none.
      if (!read.ok() && kube::ReasonOf(read.error()) == kube::Reason::kForbidden)
        read = NeededBackups::Read(context_.cached, schedule.meta.namespace_name);
      needed = TRY(std::move(read));
    }
    std::erase_if(charge.surplus, [&](const backup_plan::ExpiredRun& surplus) {
      return std::ranges::any_of(charge.runs, [&](const api::EtcdBackup& run) {
        return run.meta.name == surplus.name && needed->Has(run);
      });
    });
  }
  if (!schedule.spec.cluster_selector) pass.times = pass.charges.front().decision;
  return {};
}

Result<backup_plan::Runs> ScheduleController::ReadRuns(const api::EtcdBackupSchedule& schedule,
                                                       const Charge& charge) {
  const std::string& ns = schedule.meta.namespace_name;
  std::string selector = std::string(api::kLabelSchedule) + "=" + schedule.meta.name;
  const bool shared = schedule.spec.cluster_selector.has_value();
  if (shared) selector += "," + std::string(api::kLabelCluster) + "=" + charge.name;
  backup_plan::Runs runs;
  for (const kube::ObjectPtr& object :
       TRY(context_.live.List(resources::kEtcdBackups, ns, selector))) {
    if (!AwaitsOutcome(*object)) runs.push_back(TRY(api::FromJson<api::EtcdBackup>(*object)));
  }
  if (!shared) return runs;
  // Runs of an older operator do not have the cluster's label.
  for (const api::EtcdBackup& run : charge.runs) {
    if (run.meta.labels.contains(std::string(api::kLabelCluster))) continue;
    const auto object =
        TRY(kube::FindObject(context_.live, resources::kEtcdBackups, {ns, run.meta.name}));
    if (object) runs.push_back(TRY(api::FromJson<api::EtcdBackup>(*object)));
  }
  return runs;
}

Result<std::vector<ScheduleController::Charge>> ScheduleController::ListCharges(
    const api::EtcdBackupSchedule& schedule) {
  const std::string& ns = schedule.meta.namespace_name;
  std::vector<Charge> charges;
  if (schedule.spec.cluster_selector) {
    auto clusters =
        TRY(ListObjects<api::EtcdCluster>(context_.cached, resources::kEtcdClusters, ns));
    for (api::EtcdCluster& cluster : clusters) {
      if (cluster.meta.deleted || !backup_plan::Selects(schedule.spec, cluster)) continue;
      std::string name = cluster.meta.name;
      charges.push_back({std::move(name), std::move(cluster), {}, {}, {}, {}});
    }
    std::ranges::sort(charges, {}, &Charge::name);
  } else {
    auto cluster = TRY(FindCluster(schedule));
    charges.push_back({schedule.spec.cluster_ref.name, std::move(cluster), {}, {}, {}, {}});
  }
  const std::string selector = std::string(api::kLabelSchedule) + "=" + schedule.meta.name;
  const auto objects = TRY(context_.cached.List(resources::kEtcdBackups, ns, selector));
  for (const kube::ObjectPtr& object : objects) {
    // A re-created run would pass for an active one, which concurrencyPolicy Replace deletes.
    if (AwaitsOutcome(*object)) continue;
    // Retention needs the complete list, so an object that cannot be parsed stops it.
    auto run = TRY(api::FromJson<api::EtcdBackup>(*object));
    const auto found =
        std::ranges::lower_bound(charges, run.spec.cluster_ref.name, {}, &Charge::name);
    if (found != charges.end() && found->name == run.spec.cluster_ref.name) {
      found->runs.push_back(std::move(run));
    }
  }
  return charges;
}

void ScheduleController::Summarize(api::EtcdBackupSchedule& schedule, const Pass& pass) {
  api::BackupScheduleStatus& status = schedule.status;
  status.observed_generation = schedule.meta.generation;
  status.missed_runs += pass.times.missed;
  status.next_schedule_time = pass.times.next;
  status.last_schedule_time = std::max(status.last_schedule_time, pass.times.last_schedule);
  status.active.clear();
  std::vector<std::pair<std::string, Health>> all;
  for (const Charge& charge : pass.charges) {
    status.last_schedule_time =
        std::max(status.last_schedule_time, backup_plan::LastDueTime(charge.runs));
    for (const api::EtcdBackup& run : charge.runs) {
      if (backup_plan::IsActive(run)) status.active.push_back(run.meta.name);
      if (run.status.phase != api::BackupPhase::kCompleted) continue;
      status.last_successful_time =
          std::max(status.last_successful_time, run.status.completion_time);
    }
    all.emplace_back(charge.name, charge.rests.value_or(backup_plan::HealthOf(charge.runs)));
  }
  std::ranges::sort(status.active);
  if (status.active.size() > kActiveNamesMax) status.active.resize(kActiveNamesMax);
  Health health =
      schedule.spec.cluster_selector ? backup_plan::CombineHealth(all) : all.front().second;
  const bool rests = !schedule.spec.cluster_selector && pass.charges.front().rests;
  if (!schedule.spec.suspend && !rests && !pass.times.next) {
    health = {api::ConditionStatus::kFalse, "NeverDue",
              "schedule \"" + schedule.spec.schedule +
                  "\" never fires: there is no such date within ten years; fix spec.schedule"};
  }
  SetHealthy(schedule, health, context_.Now());
}

Result<schedule::TimeZone> ScheduleController::ZoneOf(const api::EtcdBackupSchedule& schedule) {
  auto zone = schedule::TimeZone::Load(schedule.spec.time_zone);
  if (!zone.ok()) return Error{zone.error().code, "spec.timeZone: " + zone.error().message};
  return zone;
}

// Also gives up the runs that a new one replaces. A run that was started joins `charge.runs`.
Status ScheduleController::StartRuns(const api::EtcdBackupSchedule& schedule, Charge& charge) {
  if (charge.decision.replace_active) {
    for (const api::EtcdBackup& run : charge.runs) {
      if (backup_plan::IsActive(run)) TRY(DeleteRun(run, "a newer run replaces it"));
    }
    std::erase_if(charge.runs, backup_plan::IsActive);
  }
  if (!charge.decision.start || !charge.cluster) return {};
  const api::EtcdBackup run =
      backup_plan::MakeRun(schedule, *charge.cluster, charge.runs, *charge.decision.start);
  const auto made = context_.live.Create(resources::kEtcdBackups, api::ToJson(run));
  if (!made.ok() && kube::IsAlreadyExists(made.error())) return {};
  if (!made.ok()) return made.error();
  charge.runs.push_back(TRY(api::FromJson<api::EtcdBackup>(*made)));
  context_.events.Record(api::ToJson(schedule), EventType::kNormal, "RunStarted", "Schedule",
                         "started " + run.meta.name);
  return {};
}

Status ScheduleController::DeleteRun(const api::EtcdBackup& run, const std::string& why) {
  TRY(ExpireBackup(context_.live, run));
  const ObjectRef ref{run.meta.namespace_name, run.meta.name};
  log::Info("deleted a scheduled backup", {{"backup", ToString(ref)}, {"reason", why}});
  return {};
}

Result<std::optional<api::EtcdCluster>> ScheduleController::FindCluster(
    const api::EtcdBackupSchedule& schedule) {
  const auto object = context_.cached.Get(
      resources::kEtcdClusters, {schedule.meta.namespace_name, schedule.spec.cluster_ref.name});
  if (!object.ok() && kube::IsNotFound(object.error())) return std::optional<api::EtcdCluster>();
  if (!object.ok()) return object.error();
  return std::optional<api::EtcdCluster>(TRY(api::FromJson<api::EtcdCluster>(*object)));
}

Result<Requeue> ScheduleController::Refused(api::EtcdBackupSchedule schedule,
                                            const std::string& reason, const std::string& message) {
  const api::BackupScheduleStatus before = schedule.status;
  schedule.status.observed_generation = schedule.meta.generation;
  schedule.status.next_schedule_time.reset();
  SetHealthy(schedule, {api::ConditionStatus::kFalse, reason, message}, context_.Now());
  TRY(WriteStatus(schedule, before));
  if (schedule.status != before) {
    context_.events.Record(api::ToJson(schedule), EventType::kWarning, reason, "Validate", message);
  }
  return Requeue{};
}

Status ScheduleController::WriteStatus(const api::EtcdBackupSchedule& schedule,
                                       const api::BackupScheduleStatus& before) {
  TRY(context_.WriteStatus(resources::kEtcdBackupSchedules, schedule, before));
  return {};
}

}  // namespace quorate::op::controllers::backup
