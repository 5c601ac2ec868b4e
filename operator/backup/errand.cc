#include "backup/errand.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/backup_contract.h"

namespace quorate::backup {
namespace {

using std::chrono::seconds;

constexpr seconds kBlockedPause{30};

seconds PauseAfter(std::int32_t attempt) {
  return std::min<seconds>(seconds(30) * (1 << std::clamp(attempt - 1, 0, 10)),
                           std::chrono::hours(6));
}

// A check of the store may find it well although a large backup does not fit, so that even then
// some time passes between two attempts.
constexpr std::chrono::minutes kPauseOfGoodStores{30};

Time NextAttempt(const ErrandInput& input) {
  const Errand& errand = input.errand;
  if (!errand.time) return input.now;
  const Time again = *errand.time + PauseAfter(errand.attempt);
  if (!input.well_since || *input.well_since <= *errand.time) return again;
  return std::min(again, std::max(*input.well_since, *errand.time + kPauseOfGoodStores));
}

// The reasons of quoratectl's reports that speak of the backup itself.
bool IsDamage(const std::string& reason) {
  return reason == backup_contract::kReasonBackupDamaged ||
         reason == backup_contract::kReasonBackupNotFound;
}

ErrandDecision Conclude(const RunPod& pod, Errand errand, Time now) {
  ErrandDecision decision;
  decision.action = RunAction::kDeletePod;
  decision.pod = pod.name;
  errand.time = pod.finished.value_or(now);
  RunReport report = ReportOf(pod);
  if (report.good) {
    errand.phase = ErrandPhase::kDone;
    errand.reason.clear();
    errand.message.clear();
    decision.report = std::move(report);
  } else {
    const bool confirmed = IsDamage(report.reason) && IsDamage(errand.reason);
    errand.phase = confirmed ? ErrandPhase::kFailed : ErrandPhase::kPending;
    errand.reason = std::move(report.reason);
    errand.message = std::move(report.message);
    if (!confirmed) decision.look_again = *errand.time + PauseAfter(errand.attempt);
  }
  decision.errand = std::move(errand);
  return decision;
}

ErrandDecision Attempt(const ErrandInput& input, std::int32_t attempt) {
  ErrandDecision decision;
  decision.errand = input.errand;
  if (!input.blocked.empty()) {
    decision.errand.phase = ErrandPhase::kPending;
    decision.errand.message = input.blocked;
    decision.look_again = input.now + kBlockedPause;
    return decision;
  }
  decision.errand.phase = ErrandPhase::kRunning;
  decision.errand.attempt = attempt;
  decision.action = RunAction::kCreatePod;
  decision.pod = ErrandPod(input.name, attempt);
  return decision;
}

}  // namespace

ErrandDecision DecideErrand(const ErrandInput& input) {
  const Errand& errand = input.errand;
  if (errand.phase == ErrandPhase::kRunning) {
    if (!input.pod) return Attempt(input, std::max(errand.attempt, 1));  // it vanished
    if (input.pod->ended()) return Conclude(*input.pod, errand, input.now);
    ErrandDecision wait;
    wait.errand = errand;
    wait.errand.message = input.pod->problem;
    return wait;
  }
  ErrandDecision rest;
  rest.errand = errand;
  if (input.pod) {
    rest.action = RunAction::kDeletePod;
    rest.pod = input.pod->name;
  }
  if (errand.phase != ErrandPhase::kPending) return rest;
  const Time again = NextAttempt(input);
  if (input.now >= again) return Attempt(input, errand.attempt + 1);
  rest.look_again = again;
  return rest;
}

std::string ErrandPod(const std::string& name, std::int32_t attempt) {
  return attempt == 0 ? "" : name + "-" + std::to_string(attempt);
}

}  // namespace quorate::backup
