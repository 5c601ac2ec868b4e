// MakePlan: decides on the next step for a cluster, and gives the reason.
//
// The rules in plan/rules/ are asked in order, and the first one that has a step wins. If a rule
// applies but can only wait, the rules after it are still asked, because one of them may have the
// step that ends the wait. A rule that would disturb running members checks for itself that the
// others can spare them (View::MayRemove, View::AllQuiet), so two disruptions never overlap,
// whatever the order of the rules.
//
// Invariants: a plan has at most one step, and always a reason. A plan that waits says what it
// waits for. The same inputs give the same plan. tests/operator/cluster/plan/explore_test.cc checks
// these and many more. Thread: pure.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "operator/api/enums.h"
#include "operator/cluster/plan/desired.h"
#include "operator/cluster/plan/observed.h"
#include "operator/cluster/plan/step.h"

namespace quorate::op::plan {

struct Plan {
  std::string rule;  // its name, for logs and transcripts
  api::Operation operation = api::Operation::kNone;
  std::optional<Step> next;                    // nullopt: wait, or nothing to do
  std::vector<std::string> then;               // the steps after this one, for people to read
  std::string member;                          // the slot it is about; "": the whole cluster
  std::string reason;                          // sentence
  std::string waiting_for;                     // completes "waiting for ..."; "": nothing
  std::optional<api::WaitReason> wait_reason;  // for programs, which never read waiting_for
  bool stopped = false;    // a person must act; no rule does anything until then
  bool refused = false;    // waits because the API server refused the step
  bool hopeless = false;   // waits for something that will not happen by itself; a person must act
  bool exclusive = false;  // no other rule does anything while this one waits
  Time since;              // since when this is the plan
  std::optional<Time> look_again;  // when the plan may change although nothing else does
};

Plan MakePlan(const Desired& desired, const Observed& observed, Time now);

// "MemberAdd a-x1y2z": the step's name and what it is about.
std::string Describe(const Step& step);
// What the step does, for events and errors: "adding a-x1y2z to the member list as a learner".
std::string DescribeAction(const Step& step);
// The step's name alone.
std::string NameOf(const Step& step);
// The slot, pod or volume it is about; "" for steps about the cluster.
std::string SubjectOf(const Step& step);
// True when the step takes something away from a running cluster (restart, removal, demotion).
bool IsDisruptive(const Step& step);

// The plan as text for people, one line for each field, as the transcripts show it.
std::string Describe(const Plan& plan);

}  // namespace quorate::op::plan
