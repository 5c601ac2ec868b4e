#include "controllers/return_keys.h"

#include <algorithm>
#include <utility>

#include "api/names.h"
#include "api/urls.h"
#include "base/json_text.h"
#include "base/signature.h"
#include "controllers/restore_approval.h"
#include "controllers/return_steps.h"
#include "etcdclient/key_range.h"
#include "status/conditions.h"

namespace quorate::controllers {
namespace {

using api::ReturnPhase;
using kube::Json;

constexpr std::size_t kKeyNamesMax = 64;  // as in the CRD
constexpr std::int64_t kScratchBeyond = 256 << 20;

bool IsBeingWritten(const api::EtcdRestore& restore) {
  return restore.status.phase == ReturnPhase::kRestoring;
}

api::KeysStatus ReadKeys(const std::string& report) {
  const Json json = ParseJson(report);
  const auto number = [&](const char* name) {
    return json.is_object() ? kube::Number(json, std::string("/keys/") + name) : 0;
  };
  api::KeysStatus keys;
  keys.planned_at = number("plannedAt");
  keys.created = number("created");
  keys.changed = number("changed");
  keys.deleted = number("deleted");
  keys.leased = number("leased");
  keys.conflicts = number("conflicts");
  keys.revision = number("revision");
  const Json* const names = json.is_object() ? kube::Find(json, "/keys/names") : nullptr;
  if (names == nullptr || !names->is_array()) return keys;
  for (const Json& name : *names) {
    if (!name.is_string() || keys.names.size() == kKeyNamesMax) continue;
    keys.names.push_back(name.get<std::string>());
  }
  return keys;
}

std::string CountsOf(const api::KeysStatus& keys) {
  std::string text = std::to_string(keys.created) + " created, " + std::to_string(keys.changed) +
                     " changed and " + std::to_string(keys.deleted) + " deleted";
  if (keys.leased != 0) {
    text += "; " + std::to_string(keys.leased) + " are left to the programs that hold their leases";
  }
  return text;
}

std::string PlanOfKeys(const ReturnInput& input, const api::KeysStatus& keys) {
  std::string text = "Keys of " + ClusterOf(input) + " become as they were in " + StateOf(input) +
                     ": " + CountsOf(keys) +
                     ". The first ones are in status.keys.names. The cluster serves on.";
  if (input.source.foreign) text += " The backup is of another cluster.";
  return text;
}

// What the pod of the present step has done; nullopt: `wait` says what happens meanwhile.
std::optional<backup::RunReport> ReportOfKeys(const ReturnInput& input, ReturnDecision& wait) {
  auto report = ReportOfStep(input, wait);
  if (!report || report->good) return report;
  wait = IsFinalFailure(*report)
             ? GiveUp(input, report->reason.c_str(), report->message + "; make another EtcdRestore")
             : RepeatStep(input, *report);
  return std::nullopt;
}

ReturnDecision CompareKeys(const ReturnInput& input) {
  if (!input.source.problem.empty()) {
    return BeInPhase(input, ReturnPhase::kPending, input.source.problem);
  }
  if (!status::IsTrue(input.cluster->status.conditions, "Available")) {
    return BeInPhase(input, ReturnPhase::kPending,
                     ClusterOf(input) + " has to serve: " + input.cluster->status.message);
  }
  if (input.cluster->spec.config.read_only) {
    return BeInPhase(input, ReturnPhase::kPending,
                     ClusterOf(input) + " is read-only; set its spec.config.readOnly to false");
  }
  ReturnDecision wait;
  const auto report = ReportOfKeys(input, wait);
  if (!report) return wait;
  ReturnInput planned = input;
  api::ReturnStatus& status = planned.restore.status;
  status.keys = ReadKeys(input.pod->report);
  TellMoment(input, status);
  NoteSourceWasRead(input, *report, status);
  status.from_revision = status.keys->planned_at;
  status.plan = PlanOfKeys(input, *status.keys);
  if (!status.plan_id_required.empty()) status.plan += " Note: " + status.plan_id_required + ".";
  status.plan_id = PlanIdOf(planned);
  const api::KeysStatus& keys = *status.keys;
  if (keys.created + keys.changed + keys.deleted == 0) {
    return BeInPhase(planned, ReturnPhase::kCompleted, "the keys are as they were already",
                     ReturnAction::kDeletePod);
  }
  ReturnDecision next = IsApproved(planned.restore)
                            ? BeInPhase(planned, ReturnPhase::kPending, "the keys were compared")
                            : AwaitApproval(planned);
  next.action = ReturnAction::kDeletePod;
  return next;
}

ReturnDecision WriteKeys(const ReturnInput& input) {
  ReturnDecision wait;
  if (!ReportOfKeys(input, wait)) return wait;
  ReturnInput done = input;
  api::KeysStatus& keys = done.restore.status.keys.emplace(ReadKeys(input.pod->report));
  std::string text = "the keys are back: " + CountsOf(keys);
  if (keys.conflicts != 0) {
    text += "; " + std::to_string(keys.conflicts) +
            " changed after the plan and are left as they are (marked ! in status.keys.names)";
  }
  const std::string& backup = input.restore.status.safety_backup;
  if (!backup.empty()) {
    text += ". To take that back, make an EtcdRestore with the same keys and source.backupRef " +
            backup;
  }
  return BeInPhase(done, ReturnPhase::kCompleted, text, ReturnAction::kDeletePod);
}

ReturnDecision BeginWriting(const ReturnInput& input) {
  if (!SkipsBackup(input)) {
    if (auto backup = BackUpFirst(input)) return *std::move(backup);
  }
  return BeInPhase(input, ReturnPhase::kRestoring, "the keys are being put back",
                   ReturnAction::kRecordStart);
}

// As quoratectl takes it: two words of base64.
void AddRange(const api::KeySelection& keys, std::vector<std::string>& command) {
  const auto text = [&](const std::string& written) {
    return keys.encoding == api::KeyEncoding::kBase64 ? FromBase64(written).value_or("") : written;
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
  command.push_back(ToBase64(begin.empty() ? no_end : begin));
  command.push_back(ToBase64(end.empty() ? no_end : end));
}

std::vector<std::string> CommandOfKeys(const ReturnInput& input) {
  const api::EtcdCluster& cluster = *input.cluster;
  const api::ReturnSpec& spec = input.restore.spec;
  std::string endpoints;
  for (const std::string& url : cluster.status.endpoints.members) endpoints += url + ",";
  std::vector<std::string> command = {"put-back", SourcePathOf(input), "--range", "--base64",
                                      "--endpoints=" + endpoints + api::ServiceUrl(cluster)};
  for (const api::KeySelection& keys : spec.keys) AddRange(keys, command);
  AddMoment(PinnedSourceOf(input), command);
  const auto& plan = input.restore.status.keys;
  command.push_back(IsBeingWritten(input.restore) && plan
                        ? "--planned-at=" + std::to_string(plan->planned_at)
                        : "--dry-run");
  return command;
}

}  // namespace

ReturnDecision DecideKeys(const ReturnInput& input) {
  const api::ReturnStatus& status = input.restore.status;
  if (status.phase == ReturnPhase::kRestoring) return WriteKeys(input);
  if (status.phase == ReturnPhase::kSafetyBackup) return BeginWriting(input);
  if (!status.keys) return CompareKeys(input);
  ReturnInput planned = input;
  planned.restore.status.plan_id = PlanIdOf(input);
  if (!IsApproved(planned.restore)) return AwaitApproval(planned);
  if (!input.blocked_by.empty()) return AwaitOther(planned, ReturnPhase::kAwaitingApproval);
  return BeginWriting(planned);
}

std::string KeysPodName(const api::EtcdRestore& restore) {
  return restore.meta.name + (IsBeingWritten(restore) ? "-put-back" : "-compare");
}

ReturnStep StepOfKeys(const ReturnInput& input) {
  const std::int64_t size = input.source.size_bytes;
  return {KeysPodName(input.restore), CommandOfKeys(input), size > 0 ? size + kScratchBeyond : 0};
}

}  // namespace quorate::controllers
