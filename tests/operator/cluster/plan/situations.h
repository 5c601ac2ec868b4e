// Operate, ColocateTwoMembers, Recover: put a World into states that several tests need.
//
// Thread: one.
#pragma once

#include <gtest/gtest.h>

#include "tests/operator/cluster/plan/passes.h"
#include "tests/operator/cluster/plan/world.h"

namespace quorate::op::plan {

// The operator plans and acts `passes` times. After each pass, the world settles.
inline void Operate(World& world, int passes) {
  for (int i = 0; i < passes; ++i) {
    const Plan plan = PlanFor(world);
    if (plan.step()) world.Do(*plan.step());
    world.Settle();
  }
}

// Moves two of three members onto one node, by cordoning the other nodes for a while.
inline void ColocateTwoMembers(World& world) {
  for (const auto& [node, state] : world.nodes) {
    if (node != world.NodeOf(world.names[0])) world.Cordon(node);
  }
  world.DeletePod(world.names[1]);
  Operate(world, 5);
  EXPECT_EQ(world.NodeOf(world.names[0]), world.NodeOf(world.names[1]));
  world.Uncordon();
}

// The machines of a majority are permanently lost, and the cluster is recovered from the survivor.
inline void Recover(World& world) {
  EXPECT_TRUE(world.LoseMachines());
  world.ApproveRecovery();
  EXPECT_TRUE(Converge(world)) << world.Describe() << Describe(PlanFor(world));
}

}  // namespace quorate::op::plan
