#include "operator/cluster/act/restricted.h"

#include <cstdint>

namespace quorate::op::act {
namespace {

constexpr std::int64_t kUser = 65532;

}  // namespace

kube::Json RestrictedPod(api::UserIds ids) {
  kube::Json context = {{"runAsNonRoot", true}, {"seccompProfile", {{"type", "RuntimeDefault"}}}};
  if (ids == api::UserIds::kFixed) {
    for (const char* id : {"runAsUser", "runAsGroup", "fsGroup"}) context[id] = kUser;
  }
  return context;
}

kube::Json RestrictedContainer() {
  return {{"allowPrivilegeEscalation", false},
          {"readOnlyRootFilesystem", true},
          {"capabilities", {{"drop", {"ALL"}}}}};
}

}  // namespace quorate::op::act
