// ReadEtcdMetrics: what etcd's metrics tell of a member that does not serve clients.
//
// Without a quorum, etcd does not open its port for clients after a restart, and only its metrics
// show that the member runs. They do not say how far its log goes.
//
// Thread: pure function.
// Source: etcd server/etcdserver/metrics.go.
#pragma once

#include <string_view>

#include "operator/app/member_status.h"

namespace quorate::op::app {

// An empty version: these are not the metrics of an etcd.
MemberReport ReadEtcdMetrics(std::string_view text);

}  // namespace quorate::op::app
