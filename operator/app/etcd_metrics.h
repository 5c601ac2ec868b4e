// ReadEtcdMetrics: reads the state of an etcd member that serves no clients from its metrics.
//
// After a restart without quorum, etcd does not open its client port, so only its metrics show that
// it is running. They do not include its log position.
//
// Thread: pure function.
// Source: etcd server/etcdserver/metrics.go.
#pragma once

#include <string_view>

#include "operator/app/member_status.h"

namespace quorate::op::app {

// The version is empty if these are not etcd's metrics.
MemberReport ReadEtcdMetrics(std::string_view text);

}  // namespace quorate::op::app
