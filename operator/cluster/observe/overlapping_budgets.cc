#include "operator/cluster/observe/overlapping_budgets.h"

#include <algorithm>
#include <set>

#include "operator/api/names.h"

namespace quorate::op::observe {
namespace {

using kube::Json;

bool MeetsLabelRequirement(const api::Labels& labels, const Json& requirement) {
  const auto label = labels.find(kube::Text(requirement, "/key"));
  const bool exists = label != labels.end();
  const std::string op = kube::Text(requirement, "/operator");
  if (op == "Exists" || op == "DoesNotExist") return exists == (op == "Exists");
  const Json* values = kube::Find(requirement, "/values");
  const bool listed =
      exists && values != nullptr && std::ranges::count(*values, Json(label->second)) > 0;
  return listed == (op == "In");
}

// In policy/v1, a missing selector selects no pod, and an empty one selects all.
bool BudgetSelects(const Json& budget, const api::Labels& labels) {
  const Json* selector = kube::Find(budget, "/spec/selector");
  if (selector == nullptr || !selector->is_object()) return false;
  const Json* expressions = kube::Find(*selector, "/matchExpressions");
  const auto is_met = [&](const Json& one) { return MeetsLabelRequirement(labels, one); };
  return std::ranges::includes(labels, kube::TextMap(*selector, "/matchLabels")) &&
         (expressions == nullptr || std::ranges::all_of(*expressions, is_met));
}

}  // namespace

Result<std::vector<std::string>> FindOverlappingBudgets(const plan::Desired& desired,
                                                        bool has_own_budget, kube::Reader& reader) {
  const auto budgets = TRY(reader.ListByField(kube::resources::kPodDisruptionBudgets, desired.ns(),
                                              "/metadata/labels/quorate.dev~1cluster-uid", ""));
  if (budgets.empty()) return std::vector<std::string>();
  std::set<std::string> names;
  for (const kube::ObjectPtr& pod : TRY(reader.List(kube::resources::kPods, desired.ns(),
                                                    api::MemberSelector(desired.identity())))) {
    const api::Labels labels = kube::TextMap(*pod, "/metadata/labels");
    std::set<std::string> selecting;
    for (const kube::ObjectPtr& budget : budgets) {
      if (BudgetSelects(*budget, labels)) selecting.insert(kube::Name(*budget));
    }
    if (has_own_budget || selecting.size() > 1) names.merge(selecting);
  }
  return std::vector<std::string>(names.begin(), names.end());
}

}  // namespace quorate::op::observe
