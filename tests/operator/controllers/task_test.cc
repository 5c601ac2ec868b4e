// EtcdTasks with the cluster controller running, as the user who created them sees them.
#include <array>
#include <cstdio>

#include "foundation/base/bytes.h"
#include "tests/operator/controllers/task_fixture.h"

namespace quorate::op::controllers {
namespace {

using ::testing::AllOf;
using ::testing::Contains;
using ::testing::Each;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::SizeIs;
using ::testing::StartsWith;

TEST_F(TaskTest, LeadershipMovesToTheNamedMember) {
  std::string to;
  for (const std::string& name : cluster_.MemberNames()) {
    if (name != Leader()) to = name;
  }
  Put("move", {{"moveLeader", {{"to", to}}}});
  EXPECT_EQ(Run("move"), "Succeeded: " + to + " is the leader");
  cluster_.Pass();
  EXPECT_EQ(Leader(), to);
  Put("wrong", {{"moveLeader", {{"to", "nobody"}}}});
  EXPECT_THAT(Run("wrong"), AllOf(StartsWith("Failed: "), HasSubstr("has no member nobody"),
                                  HasSubstr("its members are a-")));
}

TEST_F(TaskTest, MembersAreDefragmentedOneByOneAndTheLeaderLast) {
  const std::string leader = Leader();
  Put("defragment", {{"defragment", Json::object()}});
  EXPECT_EQ(Run("defragment"), "Succeeded: 3 members were defragmented");
  ASSERT_THAT(stores_.defragmented, SizeIs(3));
  EXPECT_EQ(stores_.defragmented.back(), leader);
  EXPECT_THAT(kube::Text(Task("defragment"), "/status/steps/0/message"), HasSubstr("1Mi before"));
}

TEST_F(TaskTest, TheResultDoesNotCountMembersThatLeftBeforeTheirTurn) {
  const auto scale = [&](int replicas) {
    cluster_.ChangeSpec([&](Json& spec) { spec["replicas"] = replicas; });
    EXPECT_TRUE(cluster_.Converge()) << cluster_.Trouble();
  };
  for (const std::string kind : {"defragment", "restart"}) {
    scale(4);
    Put(kind, {{kind, Json::object()}});
    for (int i = 0; i < 5 && Task(kind)["status"]["steps"].empty(); ++i) Look(kind);
    scale(3);
    EXPECT_EQ(Run(kind), "Succeeded: 3 members were " + kind + "ed, 1 skipped");
  }
}

TEST_F(TaskTest, ARestartFinishesIfTheRestartingMemberIsReplaced) {
  Put("restart", {{"restart", Json::object()}});
  for (int i = 0; i < 100 && !Message("restart").ends_with(" is restarting"); ++i) {
    cluster_.Pass();
    Look("restart");
  }
  const std::string message = Message("restart");
  const auto members = cluster_.etcd.members();
  const auto restarting = std::ranges::find_if(
      members, [&](const auto& member) { return message == member.name + " is restarting"; });
  ASSERT_NE(restarting, members.end()) << message;
  const auto etcd = cluster_.etcd.Connect({"http://a-client.db.svc:2379"});
  ASSERT_TRUE(etcd->MemberRemove(MemberId{restarting->id}).ok());
  EXPECT_EQ(Run("restart"), "Succeeded: 2 members were restarted, 1 skipped");
  EXPECT_THAT(cluster_.etcd.violations(), IsEmpty());
}

TEST_F(TaskTest, ACompactionKeepsTheLastHour) {
  Put("compact", {{"compact", {{"keep", "1h"}}}});
  Look("compact");
  Look("compact");
  const std::int64_t revision = kube::Number(Task("compact"), "/status/revision");
  EXPECT_GT(revision, 0);
  EXPECT_THAT(Message("compact"), HasSubstr("when it is 1h old, at "));
  EXPECT_EQ(stores_.compacted, 0);
  cluster_.clock.Advance(std::chrono::hours(1));
  EXPECT_THAT(Run("compact"), StartsWith("Succeeded"));
  EXPECT_EQ(stores_.compacted, revision) << "what was written since stays";
  Put("future", {{"compact", {{"revision", 1 << 30}}}});
  EXPECT_THAT(Run("future"), HasSubstr("does not exist yet"));
}

TEST_F(TaskTest, AnInconsistentMemberIsReported) {
  Put("good", {{"checkConsistency", Json::object()}});
  EXPECT_THAT(Run("good"), StartsWith("Succeeded: all 3 members hold the same data"));
  stores_.damaged = cluster_.MemberNames()[1];
  Put("bad", {{"checkConsistency", Json::object()}});
  EXPECT_THAT(Run("bad"), StartsWith("Failed: " + stores_.damaged + " holds different data"));
  EXPECT_THAT(Task("bad")["status"]["steps"], SizeIs(3));
}

TEST_F(TaskTest, MaintenanceDoesNotBlockOnAMemberThatStopsAfterItsStatusWasRead) {
  const Json specs = {{"check", {{"checkConsistency", Json::object()}}},
                      {"compact", {{"compact", {{"keep", "0s"}}}}},
                      {"shrink", {{"defragment", Json::object()}}}};
  for (const auto& [name, spec] : specs.items()) {
    stores_.unreachable_once = true;
    Put(name, spec);
    EXPECT_THAT(Run(name), StartsWith("Succeeded"));
    EXPECT_FALSE(stores_.unreachable_once) << name;
    EXPECT_EQ(stores_.redialed.count(), 0) << name;
  }
  EXPECT_THAT(stores_.defragmented, SizeIs(3));
}

TEST_F(TaskTest, AnAlarmIsDisarmedOnlyWhenItsCauseIsGone) {
  cluster_.etcd.FillStore();
  Put("early", {{"disarmAlarm", {{"type", "NoSpace"}}}});
  EXPECT_THAT(Run("early"), AllOf(StartsWith("Failed"), HasSubstr("still at its quota of 1024Mi")));
  EXPECT_FALSE(cluster_.etcd.TakesWrites());
  Put("compact", {{"compact", {{"keep", "0s"}}}});
  EXPECT_THAT(Run("compact"), StartsWith("Succeeded"));
  Put("late", {{"disarmAlarm", {{"type", "NoSpace"}}}});
  EXPECT_THAT(Run("late"), StartsWith("Succeeded"));
  EXPECT_TRUE(cluster_.etcd.TakesWrites());
  EXPECT_THAT(cluster_.etcd.violations(), IsEmpty());
}

TEST_F(TaskTest, OnlyAForeignMemberIsRemoved) {
  const auto own = cluster_.etcd.members().front();
  const auto hex = [](std::uint64_t id) {
    std::array<char, 17> text{};
    std::snprintf(text.data(), text.size(), "%llx", static_cast<unsigned long long>(id));
    return std::string(text.data());
  };
  Put("own", {{"removeUnknownMember", {{"id", hex(own.id)}}}});
  EXPECT_THAT(Run("own"), AllOf(StartsWith("Failed"), HasSubstr("which the operator manages")));
  const auto added = cluster_.etcd.Connect({"http://a-client.db.svc:2379"})
                         ->MemberAdd({"http://elsewhere:2380"}, /*learner=*/true);
  ASSERT_TRUE(added.ok());
  Put("foreign", {{"removeUnknownMember", {{"id", hex(added->member().id())}}}});
  EXPECT_THAT(Run("foreign"), StartsWith("Succeeded"));
  EXPECT_THAT(cluster_.etcd.members(), SizeIs(3));
}

TEST_F(TaskTest, ADryRunChangesNothingAndSaysWhatWouldHappen) {
  const auto before = PodUids();
  Put("dry", {{"restart", Json::object()}, {"dryRun", true}});
  EXPECT_THAT(Run("dry"), StartsWith("Succeeded: dry run, nothing was changed"));
  EXPECT_THAT(
      kube::Text(Task("dry"), "/status/plan"),
      AllOf(HasSubstr("will be restarted one at a time"), HasSubstr(Leader() + " is the leader")));
  EXPECT_EQ(PodUids(), before);
}

TEST_F(TaskTest, ARestartTakesOneMemberAtATimeThroughTheEvictionApi) {
  const auto before = PodUids();
  Put("restart", {{"restart", Json::object()}});
  EXPECT_EQ(Run("restart"), "Succeeded: 3 members were restarted");
  for (const std::string& uid : before) EXPECT_THAT(PodUids(), Not(Contains(uid)));
  EXPECT_EQ(fewest_ready_, 2U);
  std::size_t evictions = 0;
  for (const auto& write : cluster_.api.writes()) {
    if (write.target.find("/eviction") != std::string::npos) ++evictions;
  }
  EXPECT_EQ(evictions, 3U);
  EXPECT_THAT(cluster_.etcd.violations(), IsEmpty());
  EXPECT_THAT(errors_, IsEmpty());
}

// The operator stops after each of its writes.
TEST_F(TaskTest, ARestartContinuesAfterAnyCrashAndRestartsNoMemberTwice) {
  Put("restart", {{"restart", Json::object()}});
  for (int i = 0; i < 400 && Phase("restart") != "Succeeded"; ++i) {
    cluster_.api.StopAfterWrites(1);
    Look("restart");
    cluster_.api.Resume();
    cluster_.Pass();
  }
  EXPECT_EQ(ResultOf("restart"), "Succeeded: 3 members were restarted");
  std::size_t evictions = 0;
  for (const auto& write : cluster_.api.writes()) {
    if (write.target.find("/eviction") != std::string::npos) ++evictions;
  }
  EXPECT_EQ(evictions, 3U);
}

TEST_F(TaskTest, TheDisruptionBudgetGuardsARestart) {
  cluster_.api.Inject(
      {.target_part = "/eviction", .status = 429, .times = 1000, .reason = "TooManyRequests"});
  Put("restart", {{"restart", Json::object()}, {"deadline", "15s"}});
  EXPECT_THAT(Run("restart"),
              AllOf(StartsWith("Failed: the task exceeded spec.deadline"),
                    HasSubstr("the PodDisruptionBudget does not allow its eviction yet")));
  EXPECT_EQ(fewest_ready_, 3U);
}

TEST_F(TaskTest, ASecondTaskWaitsForTheFirst) {
  Put("first", {{"restart", Json::object()}});
  cluster_.clock.Advance(std::chrono::seconds(2));
  Put("second", {{"defragment", Json::object()}});
  Look("first");
  Look("second");
  EXPECT_EQ(Phase("second"), "Pending");
  EXPECT_EQ(Message("second"), "waiting for EtcdTask first to finish");
  EXPECT_THAT(Run("first"), StartsWith("Succeeded"));
  EXPECT_THAT(Run("second"), StartsWith("Succeeded"));
}

TEST_F(TaskTest, ANewMemberReplacesTheNamedOne) {
  const std::string old = cluster_.MemberNames()[0];
  Put("replace", {{"replace", {{"member", old}}}});
  EXPECT_THAT(Run("replace"), AllOf(StartsWith("Succeeded: a-"), HasSubstr("has replaced " + old)));
  EXPECT_THAT(cluster_.MemberNames(), AllOf(SizeIs(3), Not(Contains(old))));
  EXPECT_GE(fewest_ready_, 3U) << "the old one serves until the new one has all data";
  Put("again", {{"replace", {{"member", old}}}});
  EXPECT_THAT(Run("again"), HasSubstr("has no member " + old));
  Put("next", {{"replace", {{"member", cluster_.MemberNames()[0]}}}, {"dryRun", true}});
  EXPECT_THAT(Run("next"), StartsWith("Succeeded")) << "the removed member blocks nothing";
  EXPECT_THAT(cluster_.etcd.violations(), IsEmpty());
}

// Two failed status calls look like a loss of quorum, which must not fail the task.
TEST_F(TaskTest, AReplacementWaitsForQuorumAndThenContinues) {
  const std::string old = cluster_.MemberNames()[0];
  cluster_.api.Mutate(resources::kEtcdClusters, {"db", "a"}, [](Json& cluster) {
    for (Json& one : cluster["status"]["conditions"]) {
      if (one["type"] == "Available") one["status"] = "False";
    }
  });
  Put("replace", {{"replace", {{"member", old}}}});
  Look("replace");
  EXPECT_EQ(Phase("replace"), "Running");
  EXPECT_THAT(Message("replace"), HasSubstr("has no quorum, which a replacement needs"));
  EXPECT_THAT(Run("replace"), StartsWith("Succeeded"));
}

// A pod that is being recreated must not fail the task.
TEST_F(TaskTest, ARestartWaitsForAPodThatIsMissing) {
  const std::string name = cluster_.MemberNames()[0];
  cluster_.api.Remove(resources::kPods, {"db", name});
  Put("restart", {{"restart", {{"members", {name}}}}});
  Look("restart");
  EXPECT_EQ(Message("restart"), "the pod of " + name + " is missing");
  EXPECT_THAT(Run("restart"), StartsWith("Succeeded"));
}

TEST_F(TaskTest, ATaskWaitsForItsApprovalWithoutADeadlineAndHoldsUpNoOther) {
  const auto before = PodUids();
  Put("careful", {{"restart", Json::object()}, {"approval", "Required"}, {"deadline", "10m"}});
  Look("careful");
  EXPECT_EQ(Phase("careful"), "AwaitingApproval");
  EXPECT_THAT(kube::Text(Task("careful"), "/status/plan"),
              HasSubstr("will be restarted one at a time"));
  EXPECT_THAT(Message("careful"),
              HasSubstr("approve etcdtask/careful, or annotate it with quorate.dev/approve=a"));
  Put("other", {{"defragment", Json::object()}});
  EXPECT_THAT(Run("other"), StartsWith("Succeeded"));
  cluster_.clock.Advance(std::chrono::hours(30));
  Look("careful");
  EXPECT_EQ(Phase("careful"), "AwaitingApproval");
  EXPECT_EQ(PodUids(), before);
  cluster_.api.Mutate(resources::kEtcdTasks, {"db", "careful"}, [](Json& task) {
    task["metadata"]["annotations"]["quorate.dev/approve"] = "a";
  });
  EXPECT_EQ(Run("careful"), "Succeeded: 3 members were restarted");
}

TEST_F(TaskTest, AForeignLearnerIsPromoted) {
  const auto added = cluster_.etcd.Connect({"http://a-client.db.svc:2379"})
                         ->MemberAdd({"http://elsewhere:2380"}, /*learner=*/true);
  ASSERT_TRUE(added.ok());
  const std::string id = ToHex(added->member().id());
  Put("silent", {{"promote", {{"member", id}}}, {"deadline", "15s"}});
  EXPECT_THAT(Run("silent"), AllOf(StartsWith("Failed: the task exceeded spec.deadline"),
                                   HasSubstr(id + " must respond before it can be promoted")));
  const std::string voter = cluster_.MemberNames()[0];
  Put("voter", {{"promote", {{"member", voter}}}});
  EXPECT_EQ(Run("voter"), "Succeeded: " + voter + " is a voter");
  Put("nobody", {{"promote", {{"member", "nobody"}}}});
  EXPECT_THAT(Run("nobody"), HasSubstr("has no member nobody"));
}

TEST_F(TaskTest, NoMemberIsReplacedIfThePolicyForbidsIt) {
  cluster_.ChangeSpec([](Json& spec) { spec["repair"]["policy"] = "Manual"; });
  ASSERT_TRUE(cluster_.Converge());
  Put("replace", {{"replace", {{"member", cluster_.MemberNames()[0]}}}});
  EXPECT_THAT(Run("replace"), HasSubstr("spec.repair.policy of EtcdCluster a is Manual"));
  EXPECT_THAT(cluster_.api.All(resources::kPersistentVolumeClaims, "db"),
              Each(Not(Contains("deletionTimestamp"))));
}

TEST_F(TaskTest, ALostQuorumIsRecoveredOnlyWhenTheStatusAsksForIt) {
  Put("early", {{"recoverQuorum", Json::object()}});
  EXPECT_THAT(Run("early"), StartsWith("Failed: the status of EtcdCluster a does not ask"));
  const auto names = cluster_.MemberNames();
  for (const std::string& name : {names[0], names[1]}) {
    cluster_.nodes.LoseVolume({"db", name + "-data"});
    cluster_.api.Delete(resources::kPods, {"db", name});
  }
  for (int i = 0; i < 100; ++i) cluster_.Pass();
  Put("replace", {{"replace", {{"member", names[0]}}}});
  Look("replace");
  EXPECT_THAT(Message("replace"), HasSubstr("has no quorum, which a replacement needs"));
  Put("recover", {{"recoverQuorum", Json::object()}});
  EXPECT_THAT(Run("recover"), StartsWith("Succeeded: the cluster has quorum again"));
  ASSERT_TRUE(cluster_.Converge()) << cluster_.Trouble();
  EXPECT_THAT(cluster_.MemberNames(), Contains(names[2])) << "it kept its data";
}

TEST_F(TaskTest, OnlyARecoveryCanBeUndone) {
  Put("undo", {{"undoRecovery", Json::object()}});
  EXPECT_THAT(Run("undo"), AllOf(StartsWith("Failed"), HasSubstr("has no old members")));
}

TEST_F(TaskTest, ABackupTaskCreatesABackupAndTracksIt) {
  Put("nightly", {{"backup", {{"storeRef", {{"name", "offsite"}}}}}});
  Look("nightly");
  Look("nightly");
  const Json backup = cluster_.api.Peek(resources::kEtcdBackups, {"db", "nightly"});
  EXPECT_EQ(kube::Text(backup, "/spec/storeRef/name"), "offsite");
  EXPECT_EQ(kube::Text(backup, "/spec/clusterRef/name"), "a");
  cluster_.api.Mutate(resources::kEtcdBackups, {"db", "nightly"}, [](Json& object) {
    object["status"] = {{"phase", "Completed"}, {"revision", 7}};
  });
  EXPECT_EQ(Run("nightly"), "Succeeded: EtcdBackup nightly holds revision 7");
}

TEST_F(TaskTest, AFinishedTaskIsDeletedAfterItsTtl) {
  Put("check", {{"checkConsistency", Json::object()}, {"ttlAfterFinished", "10m"}});
  EXPECT_THAT(Run("check"), StartsWith("Succeeded"));
  cluster_.clock.Advance(std::chrono::minutes(9));
  Look("check");
  EXPECT_FALSE(Task("check").is_null());
  cluster_.clock.Advance(std::chrono::minutes(1));
  Look("check");
  EXPECT_TRUE(Task("check").is_null());
  std::string told;
  for (const Json& event : cluster_.api.All(resources::kEvents, "")) {
    told += kube::Text(event, "/note") + "\n";
  }
  EXPECT_THAT(told, HasSubstr("EtcdTask check (checkConsistency): all 3 members hold the same"));
}

TEST_F(TaskTest, ATaskThatAGitOpsToolManagesOutlivesItsTtl) {
  Put("check", {{"checkConsistency", Json::object()}, {"ttlAfterFinished", "10m"}});
  cluster_.api.Mutate(resources::kEtcdTasks, {"db", "check"}, [](Json& task) {
    task["metadata"]["labels"]["kustomize.toolkit.fluxcd.io/name"] = "apps";
  });
  EXPECT_THAT(Run("check"), HasSubstr("spec.ttlAfterFinished is ignored"));
  cluster_.clock.Advance(std::chrono::hours(1));
  Look("check");
  EXPECT_EQ(Phase("check"), "Succeeded");
}

TEST_F(TaskTest, ATaskThatIsRecreatedWithoutItsStatusDoesNotRunAgain) {
  const auto recreate = [&](const std::string& name) {
    Json copy = kube::MakeObject(resources::kEtcdTasks, {"db", name});
    copy["metadata"]["annotations"] = Task(name)["metadata"]["annotations"];
    copy["spec"] = Task(name)["spec"];
    cluster_.api.Remove(resources::kEtcdTasks, {"db", name});
    cluster_.api.Put(resources::kEtcdTasks, copy);
  };
  Put("done", {{"restart", Json::object()}});
  ASSERT_THAT(Run("done"), StartsWith("Succeeded"));
  Look("done");
  Put("running", {{"restart", Json::object()}});
  Look("running");
  Look("running");
  const auto before = PodUids();
  recreate("done");
  recreate("running");
  EXPECT_EQ(Run("done"), "Succeeded: 3 members were restarted");
  EXPECT_THAT(Run("running"), StartsWith("Failed: this task was re-created while it was running"));
  EXPECT_EQ(PodUids(), before);
}

TEST_F(TaskTest, RestartsAndReplacementsDoNotApplyAnUpdateThatWaitsForApproval) {
  cluster_.ChangeSpec([](Json& spec) {
    spec["update"]["policy"] = "Manual";
    spec["version"] = "0.1.1";
  });
  Put("restart", {{"restart", Json::object()}});
  EXPECT_EQ(Run("restart"), "Succeeded: 3 members were restarted");
  EXPECT_THAT(kube::Text(Task("restart"), "/status/plan"), HasSubstr("update is not applied"));
  Put("replace", {{"replace", {{"member", cluster_.MemberNames()[0]}}}});
  EXPECT_THAT(Run("replace"), StartsWith("Succeeded"));
  for (const std::string& name : cluster_.MemberNames()) {
    EXPECT_EQ(kube::Text(cluster_.Pod(name), "/spec/containers/0/image"), "registry/quorate:0.1.0");
  }
}

// The simulated day begins at 22:13 UTC.
TEST_F(TaskTest, ATaskWaitsForTheMaintenanceWindowWithoutADeadlineAndHoldsUpNoOther) {
  cluster_.ChangeSpec([](Json& spec) {
    spec["maintenance"]["windows"] = Json::array({{{"schedule", "0 3 * * *"}, {"duration", "1h"}}});
  });
  const auto before = PodUids();
  Put("first", {{"restart", Json::object()}, {"deadline", "5m"}});
  Put("second", {{"replace", {{"member", cluster_.MemberNames()[0]}}}});
  for (const char* name : {"first", "second"}) {
    EXPECT_EQ(Run(name, 20), "Pending: ");
    EXPECT_THAT(Message(name), HasSubstr("the next one opens at 2023-11-15T03:00:00Z"));
  }
  EXPECT_EQ(PodUids(), before);
  Put("third", {{"defragment", Json::object()}});
  EXPECT_THAT(Run("third"), StartsWith("Succeeded"));
  cluster_.clock.Advance(std::chrono::hours(5));
  EXPECT_THAT(Run("first"), StartsWith("Succeeded"));
  EXPECT_THAT(Run("second"), StartsWith("Succeeded"));
}

TEST_F(TaskTest, ATaskWaitsForItsTurnInTheFleet) {
  Json fleet = kube::MakeObject(resources::kEtcdFleets, {"db", "f"});
  fleet["spec"] = {{"maxUpdating", 1}};
  cluster_.api.Put(resources::kEtcdFleets, fleet);
  Put("restart", {{"restart", Json::object()}});
  EXPECT_EQ(Run("restart", 20), "Pending: ");
  EXPECT_THAT(cluster_.Status().dump(), HasSubstr("WaitsForFleet"));
  cluster_.api.Mutate(resources::kEtcdFleets, {"db", "f"},
                      [](Json& one) { one["status"]["updating"] = Json::array({"a"}); });
  EXPECT_THAT(Run("restart"), StartsWith("Succeeded"));
}

// The member keeps its name and gets a new volume, and the task waited for the name to go.
TEST_F(TaskTest, TheReplacementOfAMemberThatHasNotJoinedEndsEvenOutsideTheWindows) {
  const auto before = cluster_.MemberNames();
  for (const char* node : {"node-1", "node-2", "node-3"}) cluster_.nodes.Cordon(node, true);
  cluster_.ChangeSpec([](Json& spec) {
    spec["replicas"] = 4;
    spec["maintenance"]["windows"] = Json::array({{{"schedule", "0 3 * * *"}}});
  });
  for (int i = 0; i < 10; ++i) cluster_.Pass();
  auto names = cluster_.MemberNames();
  std::erase_if(names, [&](const std::string& name) { return std::ranges::count(before, name); });
  ASSERT_THAT(names, SizeIs(1)) << cluster_.Trouble();
  Put("fix", {{"replace", {{"member", names[0]}}}});
  Run("fix", 10);
  cluster_.nodes.Cordon("node-1", false);
  EXPECT_THAT(Run("fix"), AllOf(StartsWith("Succeeded"), HasSubstr("with a new volume")));
}

class EncryptedTaskTest : public TaskTest {
 protected:
  EncryptedTaskTest() : TaskTest(1, api::TlsMode::kSelfSigned) {}
};

TEST_F(EncryptedTaskTest, CertificatesAreReissuedWithTheSameCaAndNames) {
  const auto secret = [&](const char* name) {
    return cluster_.api.Peek(resources::kSecrets, {"db", name});
  };
  const Json before = secret("a-tls");
  cluster_.clock.Advance(std::chrono::hours(1));
  Put("rotate", {{"rotateCertificates", Json::object()}});
  EXPECT_THAT(Run("rotate"), StartsWith("Succeeded: new certificates are issued"));
  const Json after = secret("a-tls");
  EXPECT_EQ(after["data"]["ca.crt"], before["data"]["ca.crt"]);
  for (const char* file : {"server.crt", "server.key", "peer.crt", "operator.crt"}) {
    EXPECT_NE(after["data"][file], before["data"][file]) << file;
  }
  cluster_.clock.Advance(std::chrono::minutes(11));
  for (int i = 0; i < 5; ++i) cluster_.Pass();
  EXPECT_EQ(secret("a-tls"), after) << "the operator finds nothing to repair";
}

TEST_F(EncryptedTaskTest, TheClientCaStaysTrustedThroughARotation) {
  cluster_.ChangeSpec([](Json& spec) { spec["tls"]["clientCA"] = true; });
  ASSERT_TRUE(cluster_.Converge()) << cluster_.Trouble();
  const auto trusted = [&] {
    return kube::Text(cluster_.api.Peek(resources::kSecrets, {"db", "a-tls"}),
                      "/data/client-ca.crt");
  };
  const std::string before = trusted();
  ASSERT_NE(before, "");
  Put("rotate", {{"rotateCertificates", Json::object()}});
  EXPECT_THAT(Run("rotate"), StartsWith("Succeeded"));
  EXPECT_EQ(trusted(), before);
}

}  // namespace
}  // namespace quorate::op::controllers
