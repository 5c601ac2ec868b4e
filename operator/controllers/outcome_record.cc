#include "operator/controllers/outcome_record.h"

#include <string>
#include <utility>

#include "foundation/base/json_text.h"
#include "operator/kube/find_object.h"

namespace quorate::op::controllers {
namespace {

using kube::Json;

void SetObservedGeneration(Json& status, std::int64_t generation) {
  status["observedGeneration"] = generation;
  const auto conditions = status.find("conditions");
  if (conditions == status.end() || !conditions->is_array()) return;
  for (Json& condition : *conditions) {
    if (condition.is_object()) condition["observedGeneration"] = generation;
  }
}

std::string OutcomeOf(const Json& object) {
  Json status = object.value("status", Json::object());
  SetObservedGeneration(status, 0);  // a copy counts its generations from 1 again
  return DumpJson(Json{{"name", kube::Name(object)}, {"status", std::move(status)}});
}

}  // namespace

bool IsOutcomeRecorded(const Json& object) {
  return kube::Annotation(object, kAnnotationOutcome) == OutcomeOf(object);
}

Status RecordOutcome(kube::Client& live, const kube::Resource& resource, const Json& object) {
  if (IsOutcomeRecorded(object)) return {};
  // The caller's version is out of date if it has just written the status. The current version is
  // the precondition that keeps the record from a new object with the same name.
  const auto current = TRY(kube::FindObject(live, resource, kube::RefOf(object)));
  if (!current || kube::Uid(*current) != kube::Uid(object)) return {};
  Json patch;
  patch["metadata"]["resourceVersion"] = kube::ResourceVersion(*current);
  patch["metadata"]["annotations"][kAnnotationOutcome] = OutcomeOf(object);
  const auto done = live.Patch(resource, kube::RefOf(object), kube::PatchType::kMerge, patch, {});
  if (!done.ok() && !kube::IsNotFound(done.error())) return done.error();
  return {};
}

Json WithOutcome(Json object) {
  object["metadata"]["annotations"][kAnnotationOutcome] = OutcomeOf(object);
  object.erase("status");
  return object;
}

bool AwaitsOutcome(const Json& object) {
  return kube::Number(object, "/status/observedGeneration") <= 0 &&
         !kube::Annotation(object, kAnnotationOutcome).empty();
}

Result<bool> RestoreOutcome(kube::Client& live, runtime::EventRecorder& events,
                            const kube::Resource& resource, const Json& object) {
  if (!AwaitsOutcome(object)) return false;
  const Json record = ParseJson(kube::Annotation(object, kAnnotationOutcome));
  const std::string phase = kube::Text(record, "/status/phase");
  const std::string annotation = std::string("annotation ") + kAnnotationOutcome;
  if (phase.empty() || kube::Text(record, "/name").empty()) {
    const std::string problem = annotation + " cannot be parsed; remove it to let this object run";
    events.Record(object, runtime::EventType::kWarning, "InvalidOutcome", "Validate", problem);
    return Error{Code::kInvalidArgument, problem};
  }
  if (kube::Text(record, "/name") != kube::Name(object)) return false;
  Json restored = kube::MakeObject(resource, kube::RefOf(object));
  restored["metadata"]["uid"] = kube::Uid(object);
  restored["metadata"]["resourceVersion"] = kube::ResourceVersion(object);
  restored["status"] = record["status"];
  SetObservedGeneration(restored["status"], kube::Number(object, "/metadata/generation"));
  if (TRY(live.ApplyStatus(resource, std::move(restored)))) {
    events.Record(object, runtime::EventType::kNormal, "OutcomeRestored", "Restore",
                  "this object ran before it was re-created (" + phase +
                      ") and does not run again; to repeat it, create it without " + annotation);
  }
  return true;
}

}  // namespace quorate::op::controllers
