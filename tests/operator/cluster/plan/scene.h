// PlayScene: the plan for a cluster that a few lines describe, as text.
//
//   cluster replicas=3 [unformed] [deleted] [paused] [policy=Off] [keep] [drop] [restore=PROBLEM]
//   [no-finalizer] ...
//   list unknown                    no member returned the member list
//   member a voter leader           a healthy voter that leads; each keyword changes one fact
//   stray c id=3                    a volume of this cluster whose slot is gone
//   earlier c id=3 retained         a volume of an earlier cluster with this name
//
// The keywords are in scene_cluster.cc for the cluster, and in scene.cc for members.
//
// Thread: pure function.
#pragma once

#include <string>

namespace quorate::op::plan {

// Lines that begin with # are comments.
std::string PlayScene(const std::string& lines);

}  // namespace quorate::op::plan
