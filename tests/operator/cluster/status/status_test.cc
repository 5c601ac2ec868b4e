#include <gtest/gtest.h>

#include <cstdint>
#include <optional>
#include <string>

#include "operator/cluster/plan/planned_downtime.h"
#include "operator/cluster/status/cluster_status.h"
#include "operator/cluster/status/conditions.h"
#include "tests/operator/cluster/plan/world.h"

namespace quorate::op::status {
namespace {

using api::ConditionStatus;
using plan::World;
using std::chrono::minutes;
using std::chrono::seconds;

// One pass of the loop without carrying the step out; the status is kept, as the operator writes
// it.
api::ClusterStatus Look(World& world, const Outcome& outcome = {},
                        const BackupSummary& backups = {}) {
  const plan::Observed seen = world.Observe();
  const plan::Plan plan = plan::MakePlan(world.WhatIsDesired(), seen, world.now);
  world.cluster.status = MakeStatus(world.WhatIsDesired(), seen, plan, outcome, backups, world.now);
  return world.cluster.status;
}

void Advance(World& world, int passes = 200) {
  for (int i = 0; i < passes; ++i) {
    const plan::Observed seen = world.Observe();
    const plan::Plan plan = plan::MakePlan(world.WhatIsDesired(), seen, world.now);
    world.cluster.status = MakeStatus(world.WhatIsDesired(), seen, plan, {}, {}, world.now);
    if (plan.step()) world.Do(*plan.step());
    world.Settle();
    world.Pass(seconds(1));
    if (world.IsConverged()) return;
  }
}

std::string StatusOf(const api::ClusterStatus& status, std::string_view type) {
  const api::Condition* condition = FindCondition(status.conditions, type);
  return condition ? std::string(api::Word(condition->status)) : "absent";
}

TEST(StatusTest, ACaOfYourOwnThatEndsSoonIsTold) {
  World world(3);
  Advance(world);
  world.cluster.spec.tls.mode = api::TlsMode::kSecrets;
  world.cluster.spec.tls.secrets = {{"s"}, {"s"}, {"s"}};
  plan::Observed seen = world.Observe();
  const auto told = [&](int days) {
    seen.certificates.dates.ca_expires = world.now + std::chrono::hours(24 * days);
    const api::ClusterStatus status =
        MakeStatus(world.WhatIsDesired(), seen, plan::Plan(), {}, {}, world.now);
    const auto* condition = FindCondition(status.conditions, "CertificatesNeedAttention");
    return condition ? condition->reason + ": " + condition->message : "";
  };
  EXPECT_EQ(told(15), "");
  const std::string soon = told(13);
  EXPECT_EQ(soon.find("CAExpiresSoon: the CA of the certificates in use expires at "), 0U) << soon;
  EXPECT_NE(soon.find("into the Secrets listed in spec.tls.secrets"), std::string::npos) << soon;
}

TEST(StatusTest, AFreshClusterIsNotReadyAndSaysWhatItWaitsFor) {
  World world(3);
  world.cluster.meta.generation = 1;
  const api::ClusterStatus status = Look(world);
  EXPECT_EQ(StatusOf(status, "Ready"), "False");
  EXPECT_EQ(StatusOf(status, "Available"), "False");
  EXPECT_EQ(StatusOf(status, "QuorumLost"), "False") << "what was never had is not lost";
  EXPECT_EQ(status.observed_generation, 1);
  EXPECT_EQ(status.ready, "0/3");
}

// The seed's pod is made again once the cluster id is on record. That used to be told as a lost
// quorum.
TEST(StatusTest, ForMakingTheSeedsPodAgainNoQuorumIsCalledLost) {
  World world(1);
  bool restarted = false;
  for (int i = 0; i < 100 && !world.IsConverged(); ++i) {
    const plan::Observed seen = world.Observe();
    const plan::Plan plan = plan::MakePlan(world.WhatIsDesired(), seen, world.now);
    Look(world);
    if (plan.step()) world.Do(*plan.step());
    if (plan.step() && std::holds_alternative<plan::DeletePod>(*plan.step())) {
      restarted = true;
      const api::ClusterStatus stopping = Look(world);
      EXPECT_EQ(StatusOf(stopping, "QuorumLost"), "False");
      EXPECT_EQ(stopping.phase, "Forming");
      EXPECT_EQ(StatusOf(stopping, "Ready"), "False");
    }
    world.Settle();
    EXPECT_EQ(StatusOf(Look(world), "QuorumLost"), "False") << "pass " << i;
  }
  EXPECT_TRUE(restarted);
  EXPECT_EQ(StatusOf(Look(world), "Ready"), "True");
  world.DeletePod(world.names[0]);
  EXPECT_EQ(StatusOf(Look(world), "QuorumLost"), "True") << "later it is";
}

TEST(StatusTest, AConvergedClusterIsReadyAndIdle) {
  World world(3);
  Advance(world);
  const api::ClusterStatus status = Look(world);
  EXPECT_EQ(StatusOf(status, "Ready"), "True");
  EXPECT_EQ(StatusOf(status, "Available"), "True");
  EXPECT_EQ(StatusOf(status, "Progressing"), "False");
  EXPECT_EQ(StatusOf(status, "Degraded"), "False");
  EXPECT_EQ(StatusOf(status, "Reconciling"), "absent");
  EXPECT_EQ(StatusOf(status, "Stalled"), "absent");
  EXPECT_EQ(StatusOf(status, "BackupHealthy"), "absent");
  EXPECT_EQ(status.phase, "Ready");
  EXPECT_EQ(status.ready, "3/3");
  EXPECT_EQ(status.members.size(), 3u);
  EXPECT_FALSE(status.leader.empty());
  EXPECT_EQ(status.endpoints.client, "https://a-client.db.svc:2379");
  EXPECT_EQ(status.updated_replicas, 3);
}

// The column showed etcd's 3.6.14, which nobody may write into spec.version.
TEST(StatusTest, VersionsAreThoseOfQuorateAndTheNewestIsRemembered) {
  World world(3);
  Advance(world);
  plan::Observed seen = world.Observe();
  const auto look = [&](const char* a, const char* b) {
    seen.slots[0].server->version = a;
    seen.slots[1].server->version = b;
    const plan::Plan plan = plan::MakePlan(world.WhatIsDesired(), seen, world.now);
    world.cluster.status = MakeStatus(world.WhatIsDesired(), seen, plan, {}, {}, world.now);
    return world.cluster.status;
  };
  world.cluster.status.current_version = "3.6.14";  // by an operator before this one
  EXPECT_EQ(look("", "").current_version, "");
  EXPECT_EQ(look("0.1.0", "0.2.0").current_version, "0.1.0");
  EXPECT_EQ(look("0.1.0", "0.1.0").newest_version, "0.2.0");
  EXPECT_EQ(look("", "").current_version, "0.1.0") << "nobody said anything else";
}

TEST(StatusTest, AQuietClusterGivesTheSameStatusToTheByte) {
  World world(3);
  Advance(world);
  Look(world);
  const api::ClusterStatus before = Look(world);
  world.Pass(minutes(90));
  EXPECT_EQ(Look(world), before) << "otherwise the operator would write for ever";
}

TEST(StatusTest, ATransitionTimeMovesOnlyWhenTheStatusFlips) {
  World world(3);
  Advance(world);
  const api::Time ready_since = *FindCondition(Look(world).conditions, "Ready")->last_transition;
  world.Pass(minutes(5));
  world.DeletePod(world.names[0]);
  const api::ClusterStatus broken = Look(world);
  EXPECT_EQ(StatusOf(broken, "Ready"), "False");
  EXPECT_EQ(FindCondition(broken.conditions, "Ready")->last_transition, world.now);
  EXPECT_LT(ready_since, world.now);
  world.Pass(minutes(1));
  EXPECT_EQ(FindCondition(Look(world).conditions, "Ready")->last_transition,
            world.now - minutes(1));
}

TEST(StatusTest, AMissingPodIsRecoveryNotLossOfTheCluster) {
  World world(3);
  Advance(world);
  world.DeletePod(world.names[1]);
  const api::ClusterStatus status = Look(world);
  EXPECT_EQ(status.phase, "Recovering");
  EXPECT_EQ(StatusOf(status, "Available"), "True");
  EXPECT_EQ(StatusOf(status, "Degraded"), "True");
  EXPECT_EQ(StatusOf(status, "Reconciling"), "True");
  EXPECT_EQ(status.plan.step, "CreatePod");
  EXPECT_EQ(status.plan.member, world.names[1]);
  EXPECT_EQ(status.plan.operation, api::Operation::kRecreate);
}

TEST(StatusTest, LostQuorumIsSaidWithWhoIsMissingAndWhatToDo) {
  World world(3);
  Advance(world);
  world.LoseVolume(world.names[0]);
  world.LoseVolume(world.names[1]);
  const api::ClusterStatus status = Look(world);
  EXPECT_EQ(StatusOf(status, "QuorumLost"), "True");
  EXPECT_EQ(StatusOf(status, "Available"), "False");
  EXPECT_EQ(status.phase, "QuorumLost");
  const std::string& message = FindCondition(status.conditions, "QuorumLost")->message;
  const std::string& causes = FindCondition(status.conditions, "Degraded")->message;
  EXPECT_NE(causes.find(world.names[0] + ": its PVC"), std::string::npos) << causes;
  EXPECT_TRUE(message.starts_with("the cluster is down")) << message;
  EXPECT_NE(message.find("quorate.dev/approve=plan-"), std::string::npos) << message;
}

// It used to say "nothing is wrong with any member" beside QuorumLost, and an alert on Degraded
// stayed silent. The third member still had every key.
TEST(StatusTest, ALostQuorumIsDegradedAndNamesTheMemberThatStillHasTheData) {
  World world(3);
  Advance(world);
  world.LoseVolume(world.names[0]);
  world.LoseVolume(world.names[1]);
  const api::ClusterStatus status = Look(world);
  EXPECT_EQ(StatusOf(status, "Degraded"), "True");
  EXPECT_EQ(StatusOf(status, "Stalled"), "True") << "it does not come back by itself";
  EXPECT_EQ(status.message.find("members to restart"), std::string::npos) << status.message;
  EXPECT_NE(status.message.find("Recover from " + world.names[2]), std::string::npos)
      << status.message;
}

TEST(StatusTest, ADeletedClusterHasNotLostItsQuorum) {
  World world(3);
  Advance(world);
  world.cluster.meta.deleted = world.now;
  for (const std::string& name : world.names) world.DeletePod(name);
  const api::ClusterStatus status = Look(world);
  EXPECT_EQ(StatusOf(status, "QuorumLost"), "False");
  EXPECT_EQ(StatusOf(status, "Available"), "False");
  EXPECT_EQ(status.phase, "Deleting");
}

TEST(StatusTest, AVolumeClaimThatIsBeingDeletedIsDegradedWhileItsMemberRuns) {
  World world(3);
  Advance(world);
  ASSERT_TRUE(world.DeleteClaim(world.names[1]));
  const api::ClusterStatus status = Look(world);
  EXPECT_EQ(StatusOf(status, "Degraded"), "True");
  EXPECT_EQ(StatusOf(status, "Available"), "True");
  EXPECT_NE(FindCondition(status.conditions, "Degraded")
                ->message.find("its data will be lost when its pod stops"),
            std::string::npos);
}

// One text offered both causes, whichever it was.
TEST(StatusTest, TheAlarmNospaceNamesWhatIsFull) {
  World world(3);
  Advance(world);
  plan::Observed seen = world.Observe();
  const auto complaint = [&](std::optional<std::int64_t> free) {
    for (plan::Slot& slot : seen.slots) {
      slot.server->alarms = {"NOSPACE"};
      slot.server->disk_free_bytes = std::int64_t{5} << 30;
    }
    seen.slots[1].server->disk_free_bytes = free;
    const plan::Plan plan = plan::MakePlan(world.WhatIsDesired(), seen, world.now);
    const api::ClusterStatus status =
        MakeStatus(world.WhatIsDesired(), seen, plan, {}, {}, world.now);
    return FindCondition(status.conditions, "Degraded")->message;
  };
  const std::string advice =
      "; compact the history and run etcdctl alarm disarm, or raise storage.size or "
      "config.quotaBackend";
  world.cluster.spec.maintenance.no_space = api::Automation::kManual;
  EXPECT_EQ(
      complaint(std::int64_t{5} << 30),
      "writes are rejected (alarm NOSPACE): the database has reached its quota of 6553Mi" + advice);
  EXPECT_EQ(complaint(std::nullopt),
            "writes are rejected (alarm NOSPACE): the database has reached its quota of 6553Mi, or "
            "its volume is full" +
                advice);
  EXPECT_EQ(complaint(std::int64_t{60} << 20),
            "writes are rejected (alarm NOSPACE): no disk space is left on PVC " +
                seen.slots[1].volume->name +
                "; raise storage.size, or compact and defragment, then run etcdctl alarm disarm");
}

TEST(StatusTest, AnEditThatKubernetesRefusesIsSaidAndTheClusterServesOn) {
  World world(1);
  Advance(world);
  world.cluster.spec.config.snapshot_count = 500;
  world.Pass(minutes(1));
  plan::Observed seen = world.Observe();
  seen.refusals.push_back({"DeletePod", world.names[0], "exceeded quota: q"});
  const plan::Plan plan = plan::MakePlan(world.WhatIsDesired(), seen, world.now);
  const api::ClusterStatus status =
      MakeStatus(world.WhatIsDesired(), seen, plan, {}, {}, world.now);
  EXPECT_EQ(status.phase, "Refused");
  EXPECT_EQ(StatusOf(status, "Available"), "True");
  EXPECT_EQ(StatusOf(status, "Ready"), "False") << "the edit did not arrive";
  EXPECT_EQ(StatusOf(status, "Stalled"), "True");
  EXPECT_EQ(StatusOf(status, "Reconciling"), "absent");
  EXPECT_NE(status.message.find("exceeded quota: q"), std::string::npos) << status.message;
}

// Kubernetes never ends the pod of a silent node. The replaced member that was there used to keep
// the cluster from Ready for ever.
TEST(StatusTest, AReplacedMemberOnALostNodeDoesNotKeepTheClusterFromReady) {
  World world(3);
  Advance(world);
  plan::Observed seen = world.Observe();
  plan::Slot lost = seen.slots[0];
  lost.object.meta.name = "a-lost";
  lost.object.spec.leave =
      api::LeaveSpec{api::SlotReason::kReplace, "its node is silent", "", world.now};
  lost.pod->name = "a-lost";
  lost.pod->terminating = true;
  lost.pod->ready = false;
  lost.pod->node = "node3";
  lost.pod->node_silent_since = world.now - minutes(20);
  lost.volume->member_id.clear();
  lost.server.reset();
  seen.slots.push_back(lost);
  const plan::Plan plan = plan::MakePlan(world.WhatIsDesired(), seen, world.now);
  const api::ClusterStatus status =
      MakeStatus(world.WhatIsDesired(), seen, plan, {}, {}, world.now);
  EXPECT_EQ(StatusOf(status, "Ready"), "True") << status.message;
  EXPECT_NE(status.message.find("kubectl delete node node3"), std::string::npos) << status.message;
}

TEST(StatusTest, APlannedRestartThatDoesNotComeBackInTimeIsDegraded) {
  World world(3);
  Advance(world);
  world.cluster.spec.config.snapshot_count = 500;
  world.Pass(minutes(1));
  std::string restarted;
  for (int i = 0; i < 10 && (restarted.empty() || world.HealthyVoters() < 3); ++i) {
    const plan::Plan plan = plan::MakePlan(world.WhatIsDesired(), world.Observe(), world.now);
    restarted = Look(world).operation.value().member;
    if (plan.step()) world.Do(*plan.step());
    world.Settle();
  }
  ASSERT_TRUE(world.Silence(restarted));
  const api::ClusterStatus starting = Look(world);
  EXPECT_EQ(starting.summary, "Rolling:0/3");
  EXPECT_EQ(starting.message, "Rolling update: 0 of 3 members updated");
  world.Pass(std::chrono::seconds(30));
  EXPECT_EQ(Look(world).message, "Rolling update: 0 of 3 members updated; " + restarted +
                                     " is restarting; waiting for it to be ready");
  EXPECT_EQ(StatusOf(starting, "Degraded"), "False");
  world.Pass(plan::kPlannedDowntimeMax);
  const api::ClusterStatus late = Look(world);
  EXPECT_EQ(StatusOf(late, "Degraded"), "True");
  EXPECT_NE(late.message.find(restarted), std::string::npos) << late.message;
  EXPECT_EQ(late.operation.value().type, api::OperationType::kUpdate);
}

TEST(StatusTest, AFailedTlsHandshakeIsNotALostQuorum) {
  World world(3);
  Advance(world);
  plan::Observed seen = world.Observe();
  seen.members.reset();
  for (plan::Slot& slot : seen.slots) seen.tls_problem = slot.tls_error = "unknown CA";
  for (plan::Slot& slot : seen.slots) slot.server.reset();
  const plan::Plan plan = plan::MakePlan(world.WhatIsDesired(), seen, world.now);
  const api::ClusterStatus status =
      MakeStatus(world.WhatIsDesired(), seen, plan, {}, {}, world.now);
  EXPECT_EQ(status.phase, "Unreachable");
  EXPECT_EQ(StatusOf(status, "QuorumLost"), "Unknown");
  EXPECT_EQ(StatusOf(status, "Available"), "Unknown");
  EXPECT_EQ(FindCondition(status.conditions, "Ready")->reason, "TLSHandshakeFailed");
  EXPECT_NE(status.message.find("unknown CA"), std::string::npos) << status.message;
}

TEST(StatusTest, AClusterThatAsksForAuthenticationIsNotReadyWithoutIt) {
  World world(3);
  Advance(world);
  Look(world);
  plan::Observed seen = world.Observe();
  seen.auth_problem = "Secret a-root has no password";
  const plan::Plan plan = plan::MakePlan(world.WhatIsDesired(), seen, world.now);
  const api::ClusterStatus status =
      MakeStatus(world.WhatIsDesired(), seen, plan, {}, {}, world.now);
  EXPECT_EQ(StatusOf(status, "Ready"), "False");
  EXPECT_EQ(FindCondition(status.conditions, "Ready")->reason, "AuthenticationNotEnabled");
  EXPECT_EQ(StatusOf(status, "Available"), "True") << "enabling it waits for this";
  EXPECT_EQ(status.message, seen.auth_problem);
}

TEST(StatusTest, AMemberWhosePodIsNotReadyIsNamed) {
  World world(3);
  Advance(world);
  Look(world);
  plan::Observed seen = world.Observe();
  seen.slots[0].pod->ready = false;
  const plan::Plan plan = plan::MakePlan(world.WhatIsDesired(), seen, world.now);
  const api::ClusterStatus status =
      MakeStatus(world.WhatIsDesired(), seen, plan, {}, {}, world.now);
  EXPECT_EQ(status.phase, "Degraded");
  EXPECT_EQ(status.message, seen.slots[0].object.meta.name + ": its pod is not ready");
}

TEST(StatusTest, APauseIsNotAStall) {
  World world(3);
  Advance(world);
  world.cluster.spec.paused = true;
  const api::ClusterStatus status = Look(world);
  EXPECT_EQ(status.phase, "Paused");
  EXPECT_EQ(StatusOf(status, "Stalled"), "absent");
  EXPECT_EQ(StatusOf(status, "Available"), "True");
}

TEST(StatusTest, ZeroReplicasAreReadyOnceThePodsAreGone) {
  World world(3);
  Advance(world);
  world.cluster.spec.replicas = 0;
  EXPECT_EQ(StatusOf(Look(world), "Ready"), "False");
  EXPECT_EQ(Look(world).phase, "Hibernating") << "clients are still served";
  for (int i = 0; i < 10; ++i) {
    const plan::Plan plan = plan::MakePlan(world.WhatIsDesired(), world.Observe(), world.now);
    if (plan.step()) world.Do(*plan.step());
    world.Settle();
  }
  const api::ClusterStatus status = Look(world);
  EXPECT_EQ(StatusOf(status, "Ready"), "True");
  EXPECT_EQ(StatusOf(status, "QuorumLost"), "False");
  EXPECT_EQ(status.phase, "Hibernated");
}

TEST(StatusTest, AFailedStepIsInThePlanWithItsError) {
  World world(3);
  const api::ClusterStatus status =
      Look(world, {Error{Code::kPermissionDenied, "create pod a: exceeded quota"}});
  EXPECT_EQ(status.plan.waiting_for, "this step to succeed: create pod a: exceeded quota");
}

TEST(StatusTest, SinceIsKeptWhileTheStepIsTheSame) {
  World world(3);
  const api::ClusterStatus first = Look(world);
  world.Pass(minutes(3));
  EXPECT_EQ(Look(world).plan.since, first.plan.since);
  const plan::Plan plan = plan::MakePlan(world.WhatIsDesired(), world.Observe(), world.now);
  world.Do(*plan.step());
  EXPECT_EQ(Look(world).plan.since, world.now);
}

TEST(StatusTest, AnInvalidSpecStallsWithTheReasonAndKeepsWhatWasKnown) {
  World world(3);
  Advance(world);
  Look(world);
  world.cluster.meta.generation = 9;
  const api::ClusterStatus status = MakeInvalidStatus(
      world.cluster, {Code::kInvalidArgument, "spec.replicas: must be between 0 and 9"}, world.now);
  EXPECT_EQ(StatusOf(status, "Stalled"), "True");
  EXPECT_EQ(status.observed_generation, 9);
  EXPECT_EQ(status.cluster_id, world.cluster.status.cluster_id);
  EXPECT_EQ(status.message, "spec.replicas: must be between 0 and 9");
}

TEST(StatusTest, BackupsShowOnlyWhereTheyAreAskedFor) {
  World world(1);
  Advance(world);
  BackupSummary backups;
  backups.wanted = true;
  EXPECT_EQ(StatusOf(Look(world, {}, backups), "BackupHealthy"), "Unknown");
  backups.last.last_successful_name = "nightly-1";
  EXPECT_EQ(StatusOf(Look(world, {}, backups), "BackupHealthy"), "True");
  backups.problem = "store s: access denied";
  EXPECT_EQ(StatusOf(Look(world, {}, backups), "BackupHealthy"), "False");
  EXPECT_EQ(StatusOf(Look(world), "BackupHealthy"), "absent");
}

TEST(MemberStatusTest, IdsAreLatchedAndIllnessHasABeginning) {
  World world(3);
  Advance(world);
  const std::string name = world.names[0];
  const api::MemberStatus well =
      MakeMemberStatus(world.WhatIsDesired(), world.Observe(), name, world.now);
  EXPECT_EQ(well.phase, api::MemberPhase::kReady);
  EXPECT_FALSE(well.member_id.empty());
  EXPECT_FALSE(well.pvc_uid.empty());
  EXPECT_EQ(well.unhealthy_since, std::nullopt);
  world.Silence(name);
  const api::Time since = world.now;
  world.Observe();
  world.Pass(minutes(2));
  const api::MemberStatus ill =
      MakeMemberStatus(world.WhatIsDesired(), world.Observe(), name, world.now);
  EXPECT_EQ(ill.phase, api::MemberPhase::kUnhealthy);
  EXPECT_EQ(ill.unhealthy_since, since);
  EXPECT_EQ(ill.member_id, well.member_id);
  EXPECT_EQ(ill.message, "its server is not responding");
}

TEST(ConditionsTest, AFreshConditionHasAllThatIsRequired) {
  Conditions conditions({}, 4, api::Time(seconds(100)));
  conditions.Set("Ready", true, "Because", "a sentence");
  const auto list = conditions.Take();
  ASSERT_EQ(list.size(), 1u);
  EXPECT_EQ(list[0], (api::Condition{"Ready", ConditionStatus::kTrue, 4, api::Time(seconds(100)),
                                     "Because", "a sentence"}));
}

}  // namespace
}  // namespace quorate::op::status
