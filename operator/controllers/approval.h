// IsApproved, ApprovalCommand: the user's approval of the plan in an object's status.
//
// The user approves with an annotation that names the cluster, which prevents approvals by mistake.
//
// Thread: pure.
#pragma once

#include <string>

#include "operator/api/etcd_restore.h"
#include "operator/api/meta.h"

namespace quorate::op::controllers {

inline bool IsApproved(const api::ObjectMeta& object, const std::string& cluster) {
  const auto approval = object.annotations.find(std::string(api::kAnnotationApprove));
  return approval != object.annotations.end() && approval->second == cluster;
}

// kind: as kubectl takes it, such as "etcdtask".
inline std::string ApprovalCommand(const std::string& kind, const api::ObjectMeta& object,
                                   const std::string& cluster) {
  return "kubectl quorate -n " + object.namespace_name + " approve " + kind + "/" + object.name +
         ", or annotate it with " + std::string(api::kAnnotationApprove) + "=" + cluster;
}

}  // namespace quorate::op::controllers
