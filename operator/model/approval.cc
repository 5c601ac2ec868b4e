#include "operator/model/approval.h"

#include <algorithm>

#include "foundation/base/strings.h"
#include "operator/api/reached.h"
#include "operator/api/truncated_name.h"

namespace quorate::op::model {
namespace {

constexpr std::string_view kPlanIdPrefix = "plan-";

}  // namespace

bool Approval::Accepts(std::string_view value) const {
  return !value.empty() && (value == id || std::ranges::count(aliases, value) > 0);
}

bool Approval::IsGiven(const api::ObjectMeta& object) const {
  return std::ranges::any_of(ApprovalValues(object, older_annotations),
                             [this](const std::string& value) { return Accepts(value); });
}

std::string Approval::Hint(const api::ObjectMeta& object, std::string_view kind) const {
  return "kubectl quorate -n " + object.namespace_name + " approve " + std::string(kind) +
         (kind.empty() ? "" : "/") + object.name + ", or annotate it with " +
         std::string(api::kAnnotationApprove) + "=" + id;
}

std::string ApprovalValue(const api::ObjectMeta& object, std::string_view annotation) {
  const auto found = object.annotations.find(std::string(annotation));
  return found == object.annotations.end() ? "" : found->second;
}

std::vector<std::string> ApprovalValues(const api::ObjectMeta& object,
                                        std::span<const std::string_view> older_annotations) {
  std::vector<std::string> values;
  const auto add = [&](std::string_view annotation) {
    if (std::string value = ApprovalValue(object, annotation); !value.empty())
      values.push_back(std::move(value));
  };
  add(api::kAnnotationApprove);
  std::ranges::for_each(older_annotations, add);
  return values;
}

std::string MakePlanId(std::string_view terms) {
  return std::string(kPlanIdPrefix) + api::ShortHash(terms);
}

bool IsPlanId(std::string_view value) {
  return value.starts_with(kPlanIdPrefix);
}

std::string RequestIdOf(const api::EtcdRestore& restore) {
  const auto cluster = restore.meta.labels.find(std::string(api::kLabelClusterUid));
  const api::RestoreSpec source = restore.spec.source.value_or(api::RestoreSpec());
  const std::vector<std::string> terms = {
      cluster == restore.meta.labels.end() ? "" : cluster->second,
      restore.spec.cluster_ref.name,
      restore.meta.name,
      std::string(api::Word(restore.spec.mode)),
      source.store_ref ? source.store_ref->name : "",
      api::SourceNameOf(source),
      source.timeline,
      source.time ? api::FormatPreciseTime(*source.time) : "",
      source.newest.value_or(false) ? "newest" : std::to_string(source.revision)};
  return "request-" + api::ShortHash(strings::Join(terms, " "));
}

}  // namespace quorate::op::model
