// EtcdBackupStore: a pod checks it, and its conditions say what the pod found.
#include "tests/operator/controllers/backup_fixture.h"

namespace quorate::op::controllers {
namespace {

constexpr const char* kGood = R"({"ok":true,"clockAheadSeconds":"2"})";

class StoreCheckTest : public BackupTest {
 protected:
  // "True Checked": status and reason of a condition.
  std::string Of(const std::string& type) {
    const Json store = api_.Peek(resources::kEtcdBackupStores, {"default", "s"});
    const Json* conditions = kube::Find(store, "/status/conditions");
    if (conditions == nullptr) return "";
    for (const Json& condition : *conditions) {
      if (condition["type"] != type) continue;
      return condition["status"].get<std::string>() + " " + condition["reason"].get<std::string>();
    }
    return "";
  }
  std::string Message(const std::string& type) {
    const Json store = api_.Peek(resources::kEtcdBackupStores, {"default", "s"});
    for (const Json& condition : store["status"]["conditions"]) {
      if (condition["type"] == type) return condition["message"];
    }
    return "";
  }
  void Look() { Run(checked_, "s"); }
  void Check(bool well, const std::string& report) {
    Look();
    EndPod("s-check", well, report);
    Look();
  }
  void ChangeStore() {
    api_.Mutate(resources::kEtcdBackupStores, {"default", "s"}, [](Json& store) {
      store["spec"]["s3"]["region"] = "eu-west-1";
      store["metadata"]["generation"] = store["metadata"].value("generation", 1) + 1;
    });
  }
  void RequestListing(const std::string& id) {
    api_.Mutate(resources::kEtcdBackupStores, {"default", "s"},
                [&](Json& store) { store["metadata"]["annotations"]["quorate.dev/list"] = id; });
  }

  backup::StoreController checked_{Context{client_, client_, clock_, events_, "registry/quorate"}};
};

TEST_F(StoreCheckTest, ANewOrChangedStoreIsCheckedOnce) {
  Look();
  EXPECT_EQ(Of("Ready"), "True NeverUsed") << "usable before it is checked";
  EXPECT_NE(CommandOf("s-check").find(R"("backup","check","--store=)"), std::string::npos);
  EndPod("s-check", true, kGood);
  Look();
  EXPECT_EQ(Of("Reachable") + Of("Writable") + Of("ClockInSync") + Of("Ready"),
            "True CheckedTrue CheckedTrue CheckedTrue Checked");
  EXPECT_TRUE(Names(resources::kPods).empty());
  clock_.Advance(std::chrono::hours(1));
  Look();
  EXPECT_TRUE(Names(resources::kPods).empty()) << "nothing is new";
  ChangeStore();
  Look();
  EXPECT_EQ(Names(resources::kPods), std::vector<std::string>{"s-check"});
}

TEST_F(StoreCheckTest, ANewStoreWaitsBrieflyForItsClusterAndFollowsALateOne) {
  const auto image = [&] {
    return kube::Text(api_.Peek(resources::kPods, {"default", "s-check"}),
                      "/spec/containers/0/image");
  };
  Json cluster = api_.All(resources::kEtcdClusters, "default").at(0);
  api_.Remove(resources::kEtcdClusters, kube::RefOf(cluster));
  Look();
  EXPECT_EQ(image(), "");
  clock_.Advance(std::chrono::seconds(10));
  Look();
  EXPECT_TRUE(image().starts_with("registry/quorate:")) << image();
  cluster["metadata"].erase("resourceVersion");
  cluster["spec"]["image"]["repository"] = "mirror/quorate";
  api_.Put(resources::kEtcdClusters, cluster);
  Look();
  Look();
  EXPECT_TRUE(image().starts_with("mirror/quorate:")) << image();
}

TEST_F(StoreCheckTest, APodListsTheStoreWhileARequestIsOpen) {
  const auto annotation = [&](const kube::Resource& resource, const std::string& name) {
    return kube::Annotation(api_.Peek(resource, {"default", name}), "quorate.dev/list");
  };
  Check(true, kGood);
  RequestListing("1");
  Look();
  EXPECT_NE(CommandOf("s-list").find(R"("backup","catalog","--store=)"), std::string::npos);
  EndPod("s-list", true, R"({"ok":true})");
  Look();
  EXPECT_EQ(annotation(resources::kPods, "s-list"), "1") << "the client has yet to read its log";
  RequestListing("2");
  Look();
  Look();
  EXPECT_EQ(annotation(resources::kPods, "s-list"), "2");
  EndPod("s-list", true, R"({"ok":true})");
  clock_.Advance(std::chrono::minutes(16));
  Look();
  Look();
  EXPECT_EQ(annotation(resources::kEtcdBackupStores, "s"), "");
  EXPECT_TRUE(Names(resources::kPods).empty());
}

TEST_F(StoreCheckTest, ARefusedListingNamesItsRequest) {
  api_.Remove(resources::kSecrets, {"default", "keys"});
  Look();
  EXPECT_EQ(NotesOf("ListRefused"), "");
  RequestListing("1");
  Look();
  EXPECT_EQ(NotesOf("ListRefused"),
            "request 1: EtcdBackupStore s cannot be used: Secret keys does not exist; create it "
            "with key AWS_ACCESS_KEY_ID\n");
}

TEST_F(StoreCheckTest, AListingIsRefusedIfItsPodIsRejected) {
  RefusePods(true);
  RequestListing("1");
  Look();
  EXPECT_TRUE(
      NotesOf("ListRefused").starts_with("request 1: the API server rejected the backup pod: "));
  EXPECT_TRUE(NotesOf("ListRefused").ends_with("quota or policy, or the store's pod settings\n"));
}

TEST_F(StoreCheckTest, AQueryRunsOnlyReadingCommandsWithTheirOwnFlags) {
  const auto refusal_of = [&](const std::string& query) {
    RequestListing("1");
    api_.Mutate(resources::kEtcdBackupStores, {"default", "s"}, [&](Json& store) {
      store["metadata"]["annotations"]["quorate.dev/query"] = query;
    });
    Look();
    const Json store = api_.Peek(resources::kEtcdBackupStores, {"default", "s"});
    return kube::Text(store, "/status/query/id") + kube::Text(store, "/status/query/refusal");
  };
  for (const char* bad :
       {"{", "[]", "[1]", R"(["delete","a"])", R"(["resolve","--store=dir:///x"])",
        R"(["resolve","--time"])", R"(["resolve","--prefix=/"])", R"(["changes","--"])",
        R"(["handover","default/a","x","--withdraw"])"}) {
    EXPECT_TRUE(refusal_of(bad).starts_with("1annotation quorate.dev/query must")) << bad;
    EXPECT_EQ(CommandOf("s-list"), "") << bad;
  }
  EXPECT_EQ(refusal_of(R"(["changes","default/a","--prefix=$(HOME)/"])"), "");
  EXPECT_NE(CommandOf("s-list").find(R"("changes","default/a","--prefix=$$(HOME)/","--store=)"),
            std::string::npos);
  EXPECT_EQ(
      kube::Label(api_.Peek(resources::kPods, {"default", "s-list"}), "quorate.dev/names-keys"),
      "true");
}

TEST_F(StoreCheckTest, AQueryMayWriteTheProbeOfAMove) {
  RequestListing("1");
  api_.Mutate(resources::kEtcdBackupStores, {"default", "s"}, [&](Json& store) {
    store["metadata"]["annotations"]["quorate.dev/query"] =
        R"(["handover","default/a","x","--probe=target"])";
  });
  Look();
  EXPECT_NE(CommandOf("s-list").find("--probe=target"), std::string::npos);
}

// Makes every reconcile seem slow, as a busy API server does.
class SlowClock final : public io::Clock {
 public:
  explicit SlowClock(sim::Clock& clock) : clock_(clock) {}
  Instant Now() const override { return clock_.Now(); }
  std::chrono::system_clock::time_point WallNow() const override {
    clock_.Advance(std::chrono::milliseconds(100));
    return clock_.WallNow();
  }

 private:
  sim::Clock& clock_;
};

TEST_F(StoreCheckTest, ASlowReconcileDoesNotDelayAListing) {
  SlowClock slow(clock_);
  backup::StoreController controller(Context{client_, client_, slow, events_, "registry/quorate"});
  ASSERT_TRUE(controller.Reconcile({"default", "s"}).ok());
  RequestListing("1");
  ASSERT_TRUE(controller.Reconcile({"default", "s"}).ok());
  EXPECT_NE(CommandOf("s-list"), "");
}

TEST_F(StoreCheckTest, AFailureIsReportedWithTheStoresErrorAndCheckedAgain) {
  Check(false, R"({"ok":false,"reason":"AccessDenied","message":"cannot write objects: 403"})");
  EXPECT_EQ(Of("Reachable") + " " + Of("Writable"), "True Checked False AccessDenied");
  EXPECT_EQ(Of("Ready"), "False AccessDenied");
  EXPECT_EQ(Message("Writable"), "cannot write objects: 403");
  Look();
  EXPECT_TRUE(Names(resources::kPods).empty()) << "not at once";
  clock_.Advance(std::chrono::minutes(5));
  Check(true, kGood);
  EXPECT_EQ(Of("Ready"), "True Checked");
}

TEST_F(StoreCheckTest, AWrongClockIsReportedBeforeTheStoreRejectsIt) {
  Check(true, R"({"ok":true,"clockAheadSeconds":"-90"})");
  EXPECT_EQ(Of("ClockInSync") + " " + Of("Ready"), "False ClockWrong True Checked");
  EXPECT_EQ(Message("ClockInSync"),
            "the store's clock is 90 s behind the pod's; synchronize the clocks of the nodes");
}

TEST_F(StoreCheckTest, APodThatCannotRunDoesNotCountAgainstTheStore) {
  RefusePods(true);
  Look();
  EXPECT_EQ(Of("Writable") + " " + Of("Ready"), "Unknown CheckRefused True NeverUsed");
  RefusePods(false);
  clock_.Advance(std::chrono::minutes(5));
  Check(false, "");
  EXPECT_EQ(Of("Writable") + " " + Of("Ready"), "Unknown CheckFailed True NeverUsed");
}

TEST_F(StoreCheckTest, AnUnschedulablePodIsAbandoned) {
  Look();
  clock_.Advance(std::chrono::minutes(11));
  Look();
  EXPECT_EQ(Of("Writable") + " " + Of("Ready"), "Unknown CheckFailed True NeverUsed");
  EXPECT_TRUE(Names(resources::kPods).empty());
}

TEST_F(StoreCheckTest, TheLatestCheckOrBackupDeterminesTheStatus) {
  Check(true, kGood);
  clock_.Advance(std::chrono::minutes(1));
  PutBackup("b");
  backups_.Reconcile({"default", "b"}).value();
  Run(backups_, "b");
  EndPod("b-1", false, R"({"reason":"StoreUnreachable","message":"no route"})");
  Run(backups_, "b");
  Look();
  EXPECT_EQ(Of("Reachable"), "False StoreUnreachable");
  clock_.Advance(std::chrono::minutes(1));
  Run(backups_, "b");
  EndPod("b-2", true, kDone);
  Run(backups_, "b");
  Look();
  EXPECT_EQ(Of("Reachable"), "True Used");
}

// The second store of all backups was gone for weeks, and stayed Ready.
TEST_F(StoreCheckTest, AFailedCopyCountsAgainstTheSecondStoreUntilACheckPasses) {
  Check(true, kGood);
  clock_.Advance(std::chrono::minutes(10));
  Json first = Make(resources::kEtcdBackupStores, "first");
  first["spec"]["s3"] = {{"bucket", "first"}, {"region", "eu-west-1"}};
  api_.Put(resources::kEtcdBackupStores, first);
  PutBackup("b");
  api_.Mutate(resources::kEtcdBackups, {"default", "b"}, [&](Json& backup) {
    backup["spec"]["storeRef"] = {{"name", "first"}};
    backup["spec"]["copyStoreRef"] = {{"name", "s"}};
  });
  Complete("b");
  EndPod("b-copy-1", false, R"({"reason":"AccessDenied","message":"403"})");
  Run(backups_, "b");
  Look();
  EXPECT_EQ(Of("Ready"), "False AccessDenied");
  EXPECT_EQ(Message("Ready"), "the copy of backup b failed: 403");
  EndPod("s-check", true, kGood);
  Look();
  EXPECT_EQ(Of("Ready"), "True Checked") << "the other store was to blame";
}

TEST_F(StoreCheckTest, AStoreThatOnlyAnArchiveUsesIsCheckedWhenItStalls) {
  Check(true, kGood);
  clock_.Advance(std::chrono::minutes(10));
  api_.Mutate(resources::kEtcdClusters, {"default", "a"}, [](Json& cluster) {
    cluster["spec"]["archive"] = {{"storeRef", {{"name", "s"}}}};
  });
  Json pod = Make(resources::kPods, "a-archive");
  pod["metadata"]["annotations"] = {{"quorate.dev/archive-status", R"({"problem":""})"}};
  api_.Put(resources::kPods, pod);
  Look();
  EXPECT_EQ(CommandOf("s-check"), "");
  api_.Mutate(resources::kPods, {"default", "a-archive"}, [](Json& object) {
    object["metadata"]["annotations"]["quorate.dev/archive-status"] = R"({"problem":"403"})";
  });
  clock_.Advance(std::chrono::minutes(1));
  Check(false, R"({"reason":"AccessDenied","message":"403"})");
  EXPECT_EQ(Of("Ready"), "False AccessDenied");
}

TEST_F(StoreCheckTest, ASecondStoreIsCheckedWhenTheCopyOfAnArchiveStalls) {
  Check(true, kGood);
  clock_.Advance(std::chrono::minutes(10));
  api_.Mutate(resources::kEtcdClusters, {"default", "a"}, [](Json& cluster) {
    cluster["spec"]["archive"] = {{"storeRef", {{"name", "near"}}},
                                  {"copyStoreRef", {{"name", "s"}}}};
  });
  Json pod = Make(resources::kPods, "a-archive");
  pod["metadata"]["annotations"] = {{"quorate.dev/archive-status", R"({"problem":"500"})"}};
  api_.Put(resources::kPods, pod);
  Look();
  EXPECT_EQ(CommandOf("s-check"), "") << "that is the other store's";
  api_.Mutate(resources::kPods, {"default", "a-archive"}, [](Json& object) {
    object["metadata"]["annotations"]["quorate.dev/archive-status"] =
        R"({"copy":{"problem":"403"}})";
  });
  clock_.Advance(std::chrono::minutes(1));
  Look();
  EXPECT_NE(CommandOf("s-check"), "");
}

TEST_F(StoreCheckTest, AStoreThatNothingUsesIsCheckedDaily) {
  Check(true, kGood);
  clock_.Advance(std::chrono::hours(23));
  Look();
  EXPECT_EQ(CommandOf("s-check"), "");
  clock_.Advance(std::chrono::hours(1));
  Look();
  EXPECT_NE(CommandOf("s-check"), "");
}

TEST_F(StoreCheckTest, AVolumeIsNotChecked) {
  api_.Mutate(resources::kEtcdBackupStores, {"default", "s"}, [](Json& store) {
    store["spec"] = {{"pvc", {{"claimName", "c"}}}};
  });
  Look();
  EXPECT_TRUE(Names(resources::kPods).empty());
  EXPECT_EQ(Of("Ready"), "True NeverUsed");
}

TEST_F(StoreCheckTest, ARotatedSecretIsCheckedAgain) {
  Check(true, kGood);
  api_.Mutate(resources::kSecrets, {"default", "keys"},
              [](Json& secret) { secret["data"]["AWS_SECRET_ACCESS_KEY"] = "bmV3"; });
  Check(false, R"({"ok":false,"reason":"AccessDenied","message":"403"})");
  EXPECT_EQ(Of("Ready"), "False AccessDenied");
}

class StoreKeysTest : public StoreCheckTest {
 protected:
  void SetUp() override {
    StoreCheckTest::SetUp();
    api_.Put(resources::kSecrets, Make(resources::kSecrets, "sealing"));
    UseKey("k2", {{"k2", "b2xk"}});
  }
  void UseKey(const std::string& name, const Json& entries) {
    api_.Mutate(resources::kSecrets, {"default", "sealing"},
                [&](Json& secret) { secret["data"] = entries; });
    api_.Mutate(resources::kEtcdBackupStores, {"default", "s"}, [&](Json& store) {
      store["spec"]["encryption"] = {{"secretRef", {{"name", "sealing"}}}, {"key", name}};
    });
    Run(stores_, "s");
  }
};

TEST_F(StoreKeysTest, AnOverwrittenKeyIsReportedUntilTheSecretHasItAgain) {
  EXPECT_EQ(Of("KeysAvailable"), "True KeyPresent");
  UseKey("k2", {{"k2", "bmV3"}});
  EXPECT_EQ(Of("KeysAvailable"), "False KeyReplaced");
  EXPECT_TRUE(
      NotesOf("KeyReplaced").starts_with("key k2 was overwritten or removed in Secret sealing"));
  EXPECT_TRUE(Of("Ready").starts_with("True")) << "new backups work";
  UseKey("k2", {{"k2", "bmV3"}, {"k2-old", "b2xkCg=="}});  // with a line break
  EXPECT_EQ(Of("KeysAvailable"), "True KeyPresent");
}

TEST_F(StoreKeysTest, AnOverwrittenKeyIsReportedAsLongAsABackupNeedsIt) {
  PutBackup("b", "Retain");
  Complete("b");
  UseKey("k2", {{"k2", "bmV3"}});
  clock_.Advance(std::chrono::hours(48));
  Run(stores_, "s");
  EXPECT_EQ(Of("KeysAvailable"), "False KeyReplaced");
  api_.Remove(resources::kEtcdBackups, {"default", "b"});
  Run(stores_, "s");
  EXPECT_EQ(Of("KeysAvailable"), "True KeyPresent");
}

TEST_F(StoreKeysTest, ARotationThatKeepsTheOldKeyIsNoProblem) {
  UseKey("k3", {{"k2", "b2xk"}, {"k3", "bmV3"}});
  EXPECT_EQ(Of("KeysAvailable"), "True KeyPresent");
}

}  // namespace
}  // namespace quorate::op::controllers
