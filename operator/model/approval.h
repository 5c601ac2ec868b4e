// Approval: what approves one plan of an EtcdCluster, an EtcdRestore or an EtcdTask.
//
// The user sets the annotation quorate.dev/approve to the plan's ID. The ID is a digest of the
// terms that the user agrees to, so the approval lapses when one of them changes. Each kind of plan
// supplies its terms, and the older forms that it still accepts (docs/reference/older-forms.md).
//
//   const Approval approval{.id = MakePlanId(terms)};
//   if (!approval.IsGiven(task.meta)) message = approval.Hint(task.meta, "etcdtask");
//
// Invariants: the same terms give the same ID in every release, so approvals survive an upgrade.
// Thread: pure.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "operator/api/etcd_restore.h"

namespace quorate::op::model {

struct Approval {
  std::string id{};                                       // the value that the user is asked for
  std::vector<std::string> aliases{};                     // other values that approve the plan
  std::span<const std::string_view> older_annotations{};  // read like quorate.dev/approve

  bool Accepts(std::string_view value) const;
  bool IsGiven(const api::ObjectMeta& object) const;
  // How to approve the plan; the text ends with its ID. `kind` is empty for an EtcdCluster.
  std::string Hint(const api::ObjectMeta& object, std::string_view kind = {}) const;
};

// Empty if the object lacks the annotation.
std::string ApprovalValue(const api::ObjectMeta& object,
                          std::string_view annotation = api::kAnnotationApprove);
// The values of quorate.dev/approve and of these annotations, without empty ones.
std::vector<std::string> ApprovalValues(const api::ObjectMeta& object,
                                        std::span<const std::string_view> older_annotations);

// The ID of a plan that changes a cluster's data.
std::string MakePlanId(std::string_view terms);
bool IsPlanId(std::string_view value);

// The ID with which the operator approves the EtcdRestore that it creates for a cluster's choice.
// That object has no plan yet, so the ID covers the request: the cluster, the name and the source.
std::string RequestIdOf(const api::EtcdRestore& restore);

}  // namespace quorate::op::model
