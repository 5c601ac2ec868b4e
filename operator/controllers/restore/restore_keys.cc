#include "operator/controllers/restore/restore_keys.h"

#include <algorithm>
#include <utility>

#include "backup/contract/contract.h"
#include "foundation/base/base64.h"
#include "foundation/base/json_text.h"
#include "foundation/base/signature.h"
#include "foundation/etcdclient/key_range.h"
#include "operator/api/names.h"
#include "operator/cluster/status/conditions.h"
#include "operator/controllers/restore/restore_approval.h"
#include "operator/controllers/restore/restore_steps.h"
#include "operator/model/restore_record.h"
#include "operator/model/tools_release.h"
#include "operator/model/urls.h"

namespace quorate::op::controllers::restore {

namespace contract = backup_contract;

namespace {

using api::RestorePhase;
using kube::Json;

constexpr std::size_t kKeyNamesMax = 64;  // as in the CRD

bool IsBeingWritten(const api::EtcdRestore& restore) {
  return restore.status.phase == RestorePhase::kRestoring;
}

bool OnlyCreatesKeys(const RestoreInput& input) {
  return input.restore.spec.mode == api::RestoreMode::kMissingKeys;
}

bool SkipsLeasedKeys(const RestoreInput& input) {
  return input.restore.spec.skip_leased.value_or(false);
}

api::KeysStatus ReadKeys(const backup_plan::JobState& job) {
  const Json json = ParseJson(std::get<backup_plan::JobSucceeded>(job).report);
  api::KeysStatus keys;
  if (!json.is_object()) return keys;
  const auto number = [&](const char* name) {
    return kube::Number(json, contract::Pointer(contract::kKeysField, name));
  };
  const auto find = [&](const char* name) -> const Json* {
    return kube::Find(json, contract::Pointer(contract::kKeysField, name));
  };
  keys.planned_at = number(contract::kPlannedAtField);
  keys.created = number(contract::kCreatedField);
  keys.changed = number(contract::kChangedField);
  keys.deleted = number(contract::kDeletedField);
  keys.leased = number(contract::kLeasedField);
  keys.conflicts = number(contract::kConflictsField);
  keys.revision = number(contract::kRevisionField);
  if (find(contract::kCreatedWithLeaseField) != nullptr)
    keys.created_with_lease = number(contract::kCreatedWithLeaseField);
  const Json* const names = find(contract::kNamesField);
  if (names == nullptr || !names->is_array()) return keys;
  for (const Json& name : *names) {
    if (!name.is_string() || keys.names.size() == kKeyNamesMax) continue;
    keys.names.push_back(name.get<std::string>());
  }
  return keys;
}

std::string NoteOnLeases(const api::KeysStatus& keys) {
  if (keys.leased == 0) return "";
  return "; " + std::to_string(keys.leased) + " are skipped because they have leases";
}

std::string CountsOf(const api::KeysStatus& keys) {
  return std::to_string(keys.created) + " created, " + std::to_string(keys.changed) +
         " changed and " + std::to_string(keys.deleted) + " deleted" + NoteOnLeases(keys);
}

std::string WhyNoKeyChanges(const RestoreInput& input) {
  const api::KeysStatus& keys = *input.restore.status.keys;
  if (keys.leased != 0) return "no key was restored" + NoteOnLeases(keys);
  return OnlyCreatesKeys(input)
             ? "no key was restored, because the source has no selected key that the cluster lacks"
             : "the keys already match the backup";
}

// The loss is not the choice's warning, because `approve --yes` stops at one, also in older
// scripts.
api::Choice PlanOfKeys(const RestoreInput& input) {
  const api::KeysStatus& keys = *input.restore.status.keys;
  const bool loses_writes = keys.changed + keys.deleted != 0;
  std::string text = "No existing key is changed. ";
  if (loses_writes) {
    text = "Later writes will be lost: this restore deletes " + std::to_string(keys.deleted) +
           (keys.deleted == 1 ? " key" : " keys") + " and overwrites " +
           std::to_string(keys.changed) + ". Mode MissingKeys would keep them. ";
  }
  if (const auto leased = keys.created_with_lease; leased.value_or(keys.created) != 0) {
    text += "Keys with a live lease come back (" +
            (leased ? std::to_string(*leased) : "an older image or CRD does not count them") +
            "), even a lock that its owner has released; spec.skipLeased leaves them out. ";
  }
  text += "Keys of " + DescribeCluster(input) + " will be restored from " + DescribeSource(input) +
          ": " + CountsOf(keys) + ". status.keys.names lists " + std::to_string(keys.names.size()) +
          " of these " + std::to_string(keys.created + keys.changed + keys.deleted) +
          ". The cluster keeps serving.";
  if (input.source.foreign) text += " The backup belongs to another cluster.";
  api::Choice plan = ChoiceOfSource(input);
  plan.description = text;
  if (!loses_writes) plan.discarded_revisions = 0;
  plan.undoable = !SkipsSafetyBackup(input);
  return plan;
}

// The report of the current step's pod once it has succeeded. Until then, `wait` is the decision.
std::optional<backup_plan::RunReport> ReportOfKeys(const RestoreInput& input,
                                                   RestoreDecision& wait) {
  auto report = ReportOfStep(input, wait);
  if (!report || report->good) return report;
  wait = RetryOrFail(input, *report);
  return std::nullopt;
}

RestoreDecision CompareKeys(const RestoreInput& input) {
  if (!input.source.problem.empty()) {
    return SetPhase(input, RestorePhase::kPending, input.source.problem);
  }
  if (!status::IsTrue(input.cluster->status.conditions, "Available")) {
    return SetPhase(input, RestorePhase::kPending,
                    DescribeCluster(input) + " is not available: " + input.cluster->status.message);
  }
  if (input.cluster->spec.config.read_only) {
    return SetPhase(
        input, RestorePhase::kPending,
        DescribeCluster(input) + " is read-only; set its spec.config.readOnly to false");
  }
  RestoreDecision wait;
  const auto report = ReportOfKeys(input, wait);
  if (!report) return wait;
  RestoreInput planned = input;
  api::EtcdRestoreStatus& status = planned.restore.status;
  status.keys = ReadKeys(input.job);
  SetRestorePoint(input, status);
  NoteSourceWasRead(input, *report, status);
  status.from_revision = status.keys->planned_at;
  const auto unapproved = SubmitPlan(planned, PlanOfKeys(planned));
  const api::KeysStatus& keys = *status.keys;
  if (keys.created + keys.changed + keys.deleted == 0) {
    return SetPhase(planned, RestorePhase::kCompleted, WhyNoKeyChanges(planned),
                    RestoreAction::kDeletePod);
  }
  RestoreDecision next =
      unapproved.value_or(SetPhase(planned, RestorePhase::kPending, "the keys were compared"));
  next.action = RestoreAction::kDeletePod;
  return next;
}

bool IsUnableToStart(const RestoreInput& input) {
  if (const auto* running = std::get_if<backup::JobRunning>(&input.job)) {
    return !running->started &&
           input.now - running->created.value_or(input.now) >= model::kRestoreFailsAfter;
  }
  const auto* blocked = std::get_if<backup::JobBlocked>(&input.job);
  if (blocked == nullptr || blocked->cause == backup::JobBlocked::Cause::kTerminating) return false;
  return std::ranges::any_of(input.history.started, [&](const auto& started) {
    return started.uid == input.restore.meta.uid &&
           input.now - started.time >= model::kRestoreFailsAfter;
  });
}

RestoreDecision WriteKeys(const RestoreInput& input) {
  RestoreDecision wait;
  if (!ReportOfKeys(input, wait)) {
    if (!IsUnableToStart(input)) return wait;
    wait = FailRestore(input, kReasonBlocked,
                       "some or all keys were not restored: " + wait.status.message +
                           "; once the pod can start, create a new EtcdRestore with the same spec");
    wait.action = RestoreAction::kDeletePod;
    return wait;
  }
  RestoreInput done = input;
  api::KeysStatus& keys = done.restore.status.keys.emplace(ReadKeys(input.job));
  std::string text = "the keys were restored: " + CountsOf(keys);
  if (keys.conflicts != 0) {
    text += "; " + std::to_string(keys.conflicts) +
            " changed after the plan and were skipped (marked ! in status.keys.names)";
  }
  const std::string& backup = input.restore.status.safety_backup;
  if (!backup.empty()) {
    // A message names no keys, because it is copied to events.
    text += ". To undo this and all later writes to these keys, run `kubectl quorate -n " +
            input.restore.meta.namespace_name + " restore " + input.restore.spec.cluster_ref.name +
            " --backup " + backup + " --prefix PREFIX` with the same prefixes or keys";
  }
  return SetPhase(done, RestorePhase::kCompleted, text, RestoreAction::kDeletePod);
}

RestoreDecision BeginWriting(const RestoreInput& input) {
  if (!SkipsSafetyBackup(input)) {
    if (auto backup = DecideSafetyBackup(input)) return *std::move(backup);
  }
  return SetPhase(input, RestorePhase::kRestoring, "the keys are being restored",
                  RestoreAction::kRecordStart);
}

// Appends the range as quoratectl takes it: two base64 arguments.
void AddRange(const api::KeySelection& keys, std::vector<std::string>& command) {
  const auto text = [&](const std::string& written) {
    return keys.encoding == api::KeyEncoding::kBase64 ? DecodeBase64(written).value_or("")
                                                      : written;
  };
  const std::string& no_end = etcdclient::kZeroKey;
  std::string begin;
  std::string end;
  if (keys.key) {
    begin = text(*keys.key);
    end = begin + std::string(1, '\0');
  } else if (keys.prefix) {
    begin = text(*keys.prefix);
    end = etcdclient::PrefixEnd(begin);
  } else if (keys.range) {
    begin = text(keys.range->begin);
    end = text(keys.range->end);
  }
  command.push_back(EncodeBase64(begin.empty() ? no_end : begin));
  command.push_back(EncodeBase64(end.empty() ? no_end : end));
}

}  // namespace

std::vector<std::string> CommandOfKeys(const RestoreInput& input) {
  const api::EtcdCluster& cluster = *input.cluster;
  const api::EtcdRestoreSpec& spec = input.restore.spec;
  std::string endpoints;
  for (const std::string& url : cluster.status.endpoints.members) endpoints += url + ",";
  std::vector<std::string> command = {
      contract::kPutBackCommand, SourcePathOf(input), contract::Argument(contract::kRangeFlag),
      contract::Argument(contract::kBase64Flag),
      contract::Argument(contract::kEndpointsFlag, endpoints + model::ServiceUrl(cluster))};
  for (const api::KeySelection& keys : spec.keys) AddRange(keys, command);
  if (OnlyCreatesKeys(input)) command.push_back(contract::Argument(contract::kOnlyMissingFlag));
  if (SkipsLeasedKeys(input)) command.push_back(contract::Argument(contract::kSkipLeasedFlag));
  const auto& plan = input.restore.status.keys;
  command.push_back(
      IsBeingWritten(input.restore) && plan
          ? contract::Argument(contract::kPlannedAtFlag, std::to_string(plan->planned_at))
          : contract::Argument(contract::kDryRunFlag));
  return command;
}

bool NeedsOperatorsImage(const RestoreInput& input) {
  if (SkipsLeasedKeys(input)) return !model::HasToolsOf(input.cluster->spec, {0, 6, 0});
  return OnlyCreatesKeys(input) && !model::HasToolsOf(input.cluster->spec, {0, 5, 0});
}

RestoreDecision DecideKeys(const RestoreInput& input) {
  const api::EtcdRestoreStatus& status = input.restore.status;
  if (status.phase == RestorePhase::kRestoring) return WriteKeys(input);
  if (status.phase == RestorePhase::kSafetyBackup) return BeginWriting(input);
  if (!status.keys) return CompareKeys(input);
  RestoreInput planned = input;
  if (auto wait = SubmitPlan(planned, PlanOfKeys(input))) return *std::move(wait);
  if (!input.blocked_by.empty()) return AwaitOtherRestore(planned, RestorePhase::kAwaitingApproval);
  return BeginWriting(planned);
}

}  // namespace quorate::op::controllers::restore
