// PlayScene: the plan for a cluster that a few lines describe, as text.
//
//   cluster replicas=3 [unformed] [deleted] [paused] [policy=Off] [keep] [drop] [restore=PROBLEM]
//   [no-finalizer] ...
//   list unknown                    nobody answered the question who is a member
//   member a voter leader           a healthy voter that leads; words change one thing each
//   stray c id=3                    a volume of this cluster whose slot is gone
//
// The words are in scene_cluster.cc for the cluster, and in scene.cc for members.
//
// Thread: pure function.
#pragma once

#include <string>

namespace quorate::op::plan {

// Lines that begin with # are comments.
std::string PlayScene(const std::string& lines);

}  // namespace quorate::op::plan
