// PrepareVersion: what etcd itself needs before one of its members gets another version.
//
// It goes up by one minor version at a time, from a recent enough patch release. It goes down by
// one if the cluster was told so: then every member changes its data to what the older version can
// read, and says so in its status.
//
// Thread: pure.
// Source: etcd server/etcdserver/version (monitor.go, manager.go); the upgrade checklists of
// etcd 3.6 and 3.7.
#pragma once

#include <string>

#include "operator/cluster/plan/rules/verdicts.h"

namespace quorate::op::plan {

// What has to happen before any member may get spec.version; "": etcd supports this upgrade, or it
// is none.
std::string UpgradePrerequisite(const View& view);

// Asked before the member's pod ends for another image. nullopt: nothing is in the way.
Verdict PrepareVersion(const View& view, const MemberView& member, const PlanMaker& plans,
                       const std::string& why);

}  // namespace quorate::op::plan
