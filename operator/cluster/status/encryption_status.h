// EncryptionStatusOf: the progress of a TLS transition, for the status of a bootstrapped cluster.
//
// Thread: pure.
#pragma once

#include "operator/api/etcd_cluster.h"
#include "operator/cluster/plan/view.h"

namespace quorate::op::status {

api::EncryptionStatus EncryptionStatusOf(const plan::View& view);

}  // namespace quorate::op::status
