// PrepareVersion: what etcd requires before one of its members changes version.
//
// etcd upgrades one minor version at a time, from a sufficiently recent patch release. It
// downgrades by one minor version after the downgrade is enabled: every member then converts its
// data for the older version, and reports that in its status.
//
// Thread: pure.
// Source: etcd server/etcdserver/version (monitor.go, manager.go); the upgrade checklists of
// etcd 3.6 and 3.7.
#pragma once

#include <string>

#include "operator/cluster/plan/rules/verdicts.h"

namespace quorate::op::plan {

// Returns what must happen before any member may get spec.version; "" if etcd supports this
// upgrade, or it is not an upgrade.
std::string UpgradePrerequisite(const View& view);

// Called before the member's pod is deleted for an image change. Returns nullopt if nothing blocks
// it.
Verdict PrepareVersion(const View& view, const MemberView& member, const PlanMaker& plans,
                       const std::string& why);

}  // namespace quorate::op::plan
