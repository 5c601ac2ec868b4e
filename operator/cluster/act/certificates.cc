#include "operator/cluster/act/steps.h"

namespace quorate::op::act {

Status Do(const Context& context, const plan::EnsureCertificates&) {
  return context.cert_store.Renew(context.desired.cluster);
}

}  // namespace quorate::op::act
