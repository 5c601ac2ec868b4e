// Closings and handovers through the commands, as the operator runs them.
#include <gmock/gmock.h>

#include <deque>
#include <sstream>

#include "backup/contract/resolution.h"
#include "backup/objectstore/directory_store.h"
#include "backup/snapshot/catalog.h"
#include "backup/snapshot/closings.h"
#include "backup/snapshot/save.h"
#include "backup/snapshot/timeline.h"
#include "ctl/backup_commands/commands.h"
#include "ctl/cli/session.h"
#include "foundation/base/bytes.h"
#include "tests/backup/engine/model_cluster.h"
#include "tests/backup/engine/no_progress.h"
#include "tests/sim/clock.h"
#include "tests/sim/disk.h"

namespace quorate::backup {
namespace {

using backup_contract::Closing;
using testing::HasSubstr;
using testing::Not;
using Variables = std::map<std::string, std::string>;

// A cluster named db.
struct Site {
  Site(const io::Clock& clock, std::string space, std::string id)
      : cluster(clock), name_space(std::move(space)), uid(std::move(id)) {}
  std::string name() const { return name_space + "/db"; }
  std::string folder() const { return name() + "/" + uid; }

  ModelCluster cluster;
  std::string name_space;
  std::string uid;
  std::string backup;  // the newest
  std::vector<backup_contract::Timeline> timelines;
};

testing::Matcher<std::string> FailsWith(const std::string& reason) {
  return HasSubstr(R"("reason":")" + reason + "\"");
}
testing::Matcher<std::string> Succeeds() {
  return HasSubstr(R"("ok":true)");
}
testing::Matcher<std::string> HasDataOf(const Site& site) {
  return testing::AllOf(HasSubstr(R"("location":")" + site.backup), Not(HasSubstr("obstacle")));
}

class HandoverTest : public testing::Test {
 protected:
  Site& NewSite(const std::string& name_space) {
    return sites_.emplace_back(clock_, name_space, "u" + std::to_string(sites_.size()));
  }
  void Back(Site& site, int writes = 2) {
    clock_.Advance(std::chrono::seconds(10));
    for (int i = 0; i < writes; ++i) site.cluster.Write({{site.uid, std::to_string(i)}});
    const snapshot::SaveOptions options{.name_space = site.name_space,
                                        .cluster_name = "db",
                                        .cluster_uid = site.uid,
                                        .key = key_,
                                        .timelines = site.timelines};
    site.backup = snapshot::Save(site.cluster, store_, options, clock_.WallNow(), Ignore)->location;
  }
  // Forms the site from the newest backup of `from`, and backs it up.
  Site& Form(Site& site, const Site& from, int writes = 2) {
    clock_.Advance(std::chrono::seconds(10));
    const std::size_t era = from.cluster.eras().size() - 1;
    site.cluster.Inherit(from.cluster, era, false, sites_.size());
    for (const Site& other : sites_) {
      site.cluster.start_revision_min =
          std::max(site.cluster.start_revision_min,
                   other.cluster.current().revision() + backup_contract::kRestoreRevisionMargin);
    }
    site.cluster.Restore(era, from.cluster.current().revision(), from.backup);
    site.timelines = site.cluster.timelines();
    site.timelines.back().parent = backup_contract::kInitialTimeline;
    site.timelines.back().source_cluster = ToHex(from.cluster.current().cluster);
    Back(site, writes);
    return site;
  }
  std::string Close(const Site& site, const std::string& handover = "") {
    const Era& era = site.cluster.current();
    const Closing closing{
        ToHex(era.cluster),
        era.timeline,
        era.revision(),
        snapshot::ToText(std::chrono::floor<std::chrono::seconds>(clock_.WallNow())),
        handover,
        site.backup};
    return Command({"close", site.folder()},
                   {{"QUORATE_CLOSING", FormatClosing(closing)},
                    {"QUORATE_TIMELINES", FormatTimelines(site.timelines)}});
  }
  void Offer(Site& site, const std::string& handover = "x") {
    Back(site);
    EXPECT_THAT(Close(site, handover), Succeeds());
  }
  static Variables VariablesOf(const Site& site, const std::string& handover) {
    return {{"QUORATE_HANDOVER", handover},
            {"QUORATE_NEW_CLUSTER", site.name()},
            {"QUORATE_TARGET_CLUSTER", site.name()},
            {"QUORATE_NEW_CLUSTER_UID", site.uid},
            {"QUORATE_START_ABOVE_STORE", "true"}};
  }
  std::string Restore(const Site& site, const std::string& handover = "x",
                      const std::string& path = "a/db") {
    return Command({"restore", path, "--newest", "--skip-existing", "--data-dir=/" + site.uid},
                   VariablesOf(site, handover));
  }
  Site& Move(Site& from, const std::string& name_space, const std::string& handover = "x",
             int writes = 2) {
    Offer(from, handover);
    Site& to = NewSite(name_space);
    EXPECT_THAT(Restore(to, handover, from.name()), HasDataOf(from));
    return Form(to, from, writes);
  }
  backup_contract::Resolution Resolve(const Variables& variables = {}) {
    return backup_contract::ParseResolution(Command({"resolve", "a/db"}, variables)).value();
  }
  backup_contract::HandoverState Withdraw() {
    return backup_contract::ParseHandoverState(Command({"handover", "a/db", "x", "--withdraw"}))
        .value();
  }
  bool HasMember(const Site& site) { return *io::Exists(disk_, "/" + site.uid + "/member"); }

  // Returns the report.
  std::string Command(std::vector<std::string> words, const Variables& variables = {}) {
    std::stringstream out;
    const auto environment = [&](const std::string& name) {
      return variables.contains(name) ? std::optional(variables.at(name)) : std::nullopt;
    };
    const auto wait = [this](std::chrono::milliseconds time) {
      clock_.Advance(time);
      if (time.count() > 0) return on_wait_(++waits_);
      if (after_download_) std::exchange(after_download_, nullptr)();
      return false;
    };
    ctl::cli::Session session({clock_, disk_, out, out, out, false, {}, {}, environment, wait},
                              "quoratectl");
    session.flags().write_out = "json";
    const ctl::cli::Command program{.commands = {ctl::backup_commands::BackupCommands()}};
    words.insert(words.begin(), "backup");
    words.insert(words.end(), {"--store=dir:///store", "--termination-log=/report"});
    ctl::cli::ParseCommandLine(program, words)->path.back()->run(session);
    printed_ = out.str();
    const auto report = io::ReadFile(disk_, "/report");
    return report.ok() ? *report : "killed";
  }

  sim::Clock clock_;
  sim::Disk disk_{1};
  objectstore::DirectoryStore store_{disk_, "/store"};
  std::deque<Site> sites_;
  Site& source_ = NewSite("a");
  std::optional<codec::SealKey> key_;
  int waits_ = 0;
  std::function<bool(int waits)> on_wait_ = [](int) { return true; };  // true is a signal
  std::function<void()> after_download_;
  std::string printed_;
};

TEST_F(HandoverTest, ATargetWaitsForASourceThatHasNoBackupYet) {
  const Site& target = NewSite("b");
  EXPECT_THAT(Restore(target), HasSubstr("interrupted while waiting"));
  EXPECT_TRUE(Resolve(VariablesOf(target, "x")).points.empty());
  on_wait_ = [&](int waits) {
    if (waits == 3000) Offer(source_);
    return waits > 3000;
  };
  const std::string report = Restore(target);
  EXPECT_THAT(report, HasDataOf(source_));
  EXPECT_THAT(Command({"resolve", "a/db"}, VariablesOf(target, "x")), HasDataOf(source_));
  EXPECT_EQ(Withdraw().receipts.at(0).folder, target.folder());
}

TEST_F(HandoverTest, ATargetLeavesAProbeBeforeItWaitsWhichDoesNotUseUpTheName) {
  EXPECT_THAT(Command({"handover", "a/db", "x"}), HasSubstr(R"("probes":[])"));
  EXPECT_THAT(Restore(NewSite("b")), HasSubstr("interrupted while waiting"));
  ASSERT_THAT(Command({"handover", "a/db", "x"}), HasSubstr(R"("probes":["target"])"));
  for (int i = 0; i < 2; ++i) {
    EXPECT_THAT(Command({"handover", "a/db", "x", "--probe=source"}),
                HasSubstr(R"("probes":["source","target"])"));
  }
  EXPECT_THAT(Command({"handover", "a/db", "y"}), HasSubstr(R"("probes":[])"));
  EXPECT_THAT(Command({"handover", "a/db", "x", "--probe=../x"}), FailsWith("InvalidArguments"));
  EXPECT_TRUE(snapshot::HandoverRecords::Open(store_, "a/db", "x")->CheckUnused().ok());
}

TEST_F(HandoverTest, ATargetChecksItsKeyAndTheStoreBeforeItWaits) {
  key_ = codec::SealKey{"k", std::string(codec::kSealKeyBytes, 'k')};
  Back(source_);
  EXPECT_THAT(Restore(NewSite("b")), FailsWith("KeyMissing"));
  disk_.Inject({sim::Operation::kWrite, "/store", Code::kPermissionDenied});
  EXPECT_THAT(Restore(NewSite("b")), FailsWith("AccessDenied"));
  EXPECT_THAT(Restore(NewSite("b"), "../x"), FailsWith("InvalidArguments"));
  EXPECT_THAT(Restore(NewSite("b"), "x", source_.folder()), FailsWith("InvalidArguments"));
  EXPECT_EQ(waits_, 0);
}

TEST_F(HandoverTest, AWithdrawalBeforeTheOfferEndsTheWait) {
  on_wait_ = [&](int waits) { return !Withdraw().withdrawn || waits > 1; };
  EXPECT_THAT(Restore(NewSite("b")), FailsWith("HandoverWithdrawn"));
  Offer(source_);
  EXPECT_THAT(Restore(NewSite("b")), FailsWith("HandoverWithdrawn"));
  EXPECT_THAT(Restore(NewSite("a"), ""), HasDataOf(source_));
}

TEST_F(HandoverTest, AWithdrawalDuringTheRestoreLeavesNoMember) {
  Offer(source_);
  after_download_ = [&] { Withdraw(); };
  EXPECT_THAT(Restore(NewSite("b")), FailsWith("HandoverWithdrawn"));
  EXPECT_FALSE(HasMember(sites_.back()));
  EXPECT_TRUE(Withdraw().receipts.empty());
}

TEST_F(HandoverTest, NoCrashLeavesAMemberWithoutAReceipt) {
  Offer(source_);
  const Site& target = NewSite("b");
  const sim::Disk::Image offered = disk_.TakeImage();
  bool finished = false;
  for (std::uint64_t changes = 1; !finished; ++changes) {
    for (const bool withdraws : {false, true}) {
      disk_.PutBack(offered);
      disk_.StopAfter(changes);
      finished = Restore(target) != "killed";
      disk_.NeverStop();
      disk_.Kill();
      if (!withdraws) {
        ASSERT_THAT(Restore(target), Succeeds()) << changes;
      } else if (Withdraw().receipts.empty()) {
        ASSERT_THAT(Restore(target), FailsWith("HandoverWithdrawn")) << changes;
      }
    }
  }
}

TEST_F(HandoverTest, ARepeatedRestoreRepeatsItsReportUnlessThatIsDamaged) {
  Offer(source_);
  const Site& target = NewSite("b");
  const std::string report = Restore(target);
  ASSERT_THAT(report, HasSubstr("startRevision"));
  EXPECT_EQ(Restore(target), report.substr(0, report.rfind('}')) + ",\"skipped\":\"true\"}\n");
  const std::string kept = "/" + target.uid + "/member/restore-report.json";
  ASSERT_TRUE(io::WriteFile(disk_, kept, AsBytes(report.substr(0, 20))).ok());
  EXPECT_EQ(Restore(target), "{\"ok\":true,\"skipped\":\"true\"}\n");
}

TEST_F(HandoverTest, ASourceThatWentOnHasWithdrawnItsOffer) {
  Offer(source_);
  Back(source_);
  EXPECT_THAT(Restore(NewSite("b")), FailsWith("HandoverWithdrawn"));
  EXPECT_THAT(Restore(NewSite("a"), ""), HasDataOf(source_));
}

TEST_F(HandoverTest, TrialCopiesAffectNeitherTheMoveNorARecreatedTarget) {
  Back(source_);
  Site& trial = Form(NewSite("b"), source_);
  Back(source_, 0);
  ASSERT_THAT(Close(source_, "x"), Succeeds());
  Back(trial);
  Site& target = NewSite("b");
  EXPECT_THAT(Restore(target), testing::AllOf(HasDataOf(source_), Not(HasSubstr("newer"))));
  EXPECT_THAT(Restore(NewSite("b")), FailsWith("HandedOver")) << "the first one may have writes";
  Form(target, source_);
  Back(trial);
  EXPECT_THAT(Restore(NewSite("b")), HasDataOf(target));
  const Site& again = Form(sites_.back(), target);
  EXPECT_THAT(Restore(NewSite("b")), HasDataOf(again));
  EXPECT_EQ(Resolve(VariablesOf(again, "x")).points.at(0).location, again.backup);
}

TEST_F(HandoverTest, AWithdrawalAfterTheReceiptDoesNotReleaseTheSourcesName) {
  Move(source_, "b", "x", 0);
  ASSERT_FALSE(Withdraw().receipts.empty());
  EXPECT_THAT(Restore(NewSite("a"), ""), FailsWith("HandedOver"));
}

TEST_F(HandoverTest, OnlyTheTargetGetsTheNewestStateAfterAMove) {
  Site& target = Move(source_, "b", "x", 0);
  EXPECT_THAT(Restore(NewSite("b"), ""), Succeeds());
  Back(target);
  EXPECT_THAT(Restore(NewSite("b"), ""), HasDataOf(target));
  EXPECT_THAT(Restore(NewSite("a"), ""), FailsWith("HandedOver"));
  EXPECT_THAT(Restore(NewSite("c"), ""), FailsWith("HandedOver"));
  EXPECT_THAT(Restore(NewSite("c")), FailsWith("HandedOver"));
  EXPECT_THAT(Restore(NewSite("c"), "", source_.folder()), HasDataOf(source_));
  EXPECT_THAT(Restore(NewSite("c"), "", source_.backup), HasDataOf(source_));
  EXPECT_THAT(Command({"resolve", "a/db"}, VariablesOf(source_, "")),
              testing::AllOf(FailsWith("HandedOver"), HasSubstr(source_.backup)));
  EXPECT_FALSE(Resolve().obstacle);
  EXPECT_THAT(printed_, HasSubstr(R"("handover":"x")"));
}

TEST_F(HandoverTest, ATargetCanRestoreAnOlderBackupOfItsOwn) {
  Site& target = Move(source_, "b");
  const std::string older = target.backup;
  Back(target);
  EXPECT_THAT(Command({"restore", older, "--data-dir=/older"}, VariablesOf(NewSite("b"), "x")),
              Succeeds());
}

TEST_F(HandoverTest, WithOneNameOnBothSidesOnlyTheLatestHandoverRestores) {
  Site& target = Move(source_, "a");
  EXPECT_THAT(Restore(NewSite("a"), ""), FailsWith("HandedOver"));
  EXPECT_THAT(Restore(NewSite("a")), HasDataOf(target));
  EXPECT_THAT(Restore(NewSite("staging"), ""), HasDataOf(target));
  const Site& back = Move(target, "a", "y");
  EXPECT_THAT(Restore(NewSite("a"), ""), FailsWith("HandedOver"));
  EXPECT_THAT(Restore(NewSite("a")), FailsWith("HandedOver"));
  EXPECT_THAT(Restore(NewSite("a"), "y"), HasDataOf(back));
  Resolve();
  EXPECT_THAT(printed_, HasSubstr(R"("handover":"y")"));
}

TEST_F(HandoverTest, AfterAMoveBackTheFormerTargetIsRefused) {
  const Site& back = Move(Move(source_, "b"), "a", "y");
  EXPECT_THAT(Restore(NewSite("b")), FailsWith("HandedOver"));
  EXPECT_THAT(Restore(NewSite("b"), ""), FailsWith("HandedOver"));
  EXPECT_THAT(Restore(NewSite("a"), ""), HasDataOf(back));
  EXPECT_THAT(Restore(NewSite("a"), "y", "b/db"), HasDataOf(back));
}

TEST_F(HandoverTest, AMoveEndsWhenTheDataReturnsFromAStoppedTarget) {
  Site& target = Move(source_, "b");
  ASSERT_THAT(Close(target), Succeeds());
  EXPECT_THAT(Restore(NewSite("a"), "", "b/db"), FailsWith("HandedOver")) << "it may wake";
  const Site& back = Form(NewSite("a"), target);
  for (const char* path : {"a/db", "b/db"})
    EXPECT_THAT(Restore(NewSite("a"), "", path), HasDataOf(back));
  Back(target);
  EXPECT_THAT(Restore(NewSite("a"), ""), FailsWith("HandedOver"));
}

TEST_F(HandoverTest, ACopyOfARunningTargetDoesNotEndAMove) {
  Site& target = Move(source_, "b");
  ASSERT_THAT(Close(target), Succeeds());
  Form(NewSite("a"), Form(NewSite("b"), target));
  EXPECT_THAT(Restore(NewSite("a"), ""), FailsWith("HandedOver"));
}

TEST_F(HandoverTest, AStoppedCopyOfTheTargetDoesNotEndAMove) {
  Site& target = Move(source_, "b");
  const Site& copy = Form(NewSite("b"), target);
  Back(target);
  ASSERT_THAT(Close(copy), Succeeds());
  Form(NewSite("a"), copy);
  EXPECT_THAT(Restore(NewSite("a"), ""), FailsWith("HandedOver"));
}

TEST_F(HandoverTest, AnotherOfferOfTheTargetDoesNotEndAMove) {
  Site& target = Move(source_, "b");
  Offer(target, "y");
  Form(NewSite("a"), target);
  EXPECT_THAT(Restore(NewSite("a"), ""), FailsWith("HandedOver"));
}

TEST_F(HandoverTest, AStoreWithoutTheOfferKnowsOfTheMoveFromTheClosing) {
  Back(source_);
  source_.cluster.Write({{"late", "1"}});
  EXPECT_THAT(Close(source_, "x"), FailsWith("BackupNotFound"));
  EXPECT_THAT(Restore(NewSite("a"), ""), FailsWith("HandedOver"));
  EXPECT_EQ(Withdraw().revision, 0);
}

TEST_F(HandoverTest, AnOfferCanBeRepeatedButNotChanged) {
  Offer(source_);
  const auto objects = store_.List("").value();
  EXPECT_THAT(Close(source_, "x"), Succeeds());
  EXPECT_EQ(store_.List("").value(), objects);
  Back(source_);
  EXPECT_THAT(Close(source_, "x"), HasSubstr("has been used before"));
}

TEST_F(HandoverTest, AClosingAheadOfTheBackupsIsReportedAndBlocksNoRestore) {
  Back(source_);
  source_.cluster.Write({{"late", "1"}});
  EXPECT_THAT(Close(source_), FailsWith("BackupNotFound"));
  EXPECT_EQ(waits_, 0);
  EXPECT_TRUE(Resolve().has_stopped);
  EXPECT_EQ(Resolve().newest_revision, 4);
  EXPECT_EQ(Resolve().newest.revision(), 4);
  EXPECT_THAT(Restore(NewSite("a"), ""), HasDataOf(source_));
  Back(source_);
  EXPECT_FALSE(Resolve().has_stopped);

  clock_.Advance(std::chrono::seconds(10));
  source_.cluster.Recover(6);
  source_.cluster.Write({{"late", "2"}});
  source_.timelines = source_.cluster.timelines();
  EXPECT_THAT(Close(source_), FailsWith("BackupNotFound"));
  EXPECT_THAT(Restore(NewSite("a"), ""), HasDataOf(source_));
}

TEST_F(HandoverTest, ALaterBackupWithoutWritesShowsThatTheClusterRunsAgain) {
  Offer(source_, "");
  EXPECT_TRUE(Resolve().has_stopped);
  clock_.Advance(std::chrono::hours(1));
  Back(source_, 0);
  EXPECT_FALSE(Resolve().has_stopped);
}

TEST_F(HandoverTest, ClosingsFollowTheBackupsAndHandoversStayWhereTheyAre) {
  Offer(source_);
  ASSERT_THAT(Command({"copy", source_.backup, "--to=dir:///copy"}), Succeeds());
  objectstore::DirectoryStore copy(disk_, "/copy");
  EXPECT_EQ(snapshot::ReadClosings(copy, "a/db")->size(), 1U);
  EXPECT_TRUE(snapshot::ReadHandovers(copy, "a/db")->empty());
  ASSERT_THAT(Command({"delete", source_.backup}), Succeeds());
  EXPECT_TRUE(store_.List(source_.folder())->empty());
  EXPECT_EQ(snapshot::ReadHandovers(store_, "a/db")->size(), 1U);
}

}  // namespace
}  // namespace quorate::backup
