// The history survives the tools that re-create or replace an EtcdCluster, and never reads as
// empty.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/operator/api/history_edits.h"

namespace quorate::op::model {
namespace {

using ::testing::HasSubstr;

class HistoryTest : public testing::Test {
 protected:
  // As release 0.3 wrote them.
  HistoryTest() {
    cluster_.meta.annotations = {
        {"quorate.dev/timelines",
         R"([{"id":"a1","cause":"Restore","start":"2026-01-01T00:00:00Z"}])"},
        {"quorate.dev/restore", R"({"restore":"r2","name":"n","source":{"backupRef":"monday"}})"},
        {"quorate.dev/incarnation", R"({"restore":"r1","past":["cafe"],"restores":["r1"]})"},
        {"quorate.dev/former-members", R"({"voters":3,"volumes":[{"uid":"v","member":"b"}]})"},
        {"quorate.dev/started-restores",
         R"([{"key":"k","uid":"r1","time":"2026-01-01T00:00:00Z"}])"},
        {"quorate.dev/recovered-at", "2026-01-02T00:00:00Z"},
        {"quorate.dev/restored-from", "db/a/monday"}};
    original_ = Content();
    Repair();
  }

  void Repair() {
    if (const auto changes = AnnotationsToRepair(cluster_)) Apply(cluster_, *changes);
    if (const auto status = StatusToRepair(cluster_)) cluster_.status.history = *status;
    EXPECT_FALSE(AnnotationsToRepair(cluster_) || StatusToRepair(cluster_));
  }

  History Content() const {
    History history = ReadHistory(cluster_).value();
    history.sequence = 0;
    return history;
  }

  api::EtcdCluster cluster_;
  History original_;
};

TEST_F(HistoryTest, ReadsAndWritesTheAnnotationsOfOlderOperators) {
  EXPECT_EQ(original_.order.value().source.value().backup_ref.value().name, "monday");
  EXPECT_TRUE(IsPast(original_.last_restore, "cafe"));
  EXPECT_TRUE(original_.old_members.Has("v"));
  EXPECT_FALSE(original_.old_members.Has(""));
  EXPECT_EQ(Content(), original_);
  api::Labels& annotations = cluster_.meta.annotations;
  EXPECT_THAT(annotations["quorate.dev/restore"], HasSubstr(R"("backupRef":"monday")"));
  EXPECT_EQ(backup_contract::ParseTimelines(annotations["quorate.dev/timelines"]).value(),
            original_.timelines);
}

TEST_F(HistoryTest, SurvivesTheLossOfEitherCopyAgainAndAgain) {
  for (int i = 0; i < 4; ++i) {
    if (i % 2 == 0) cluster_.meta.annotations.clear();  // kubectl replace, helm upgrade --force
    if (i % 2 == 1) cluster_.status = {};               // Velero
    EXPECT_EQ(Content(), original_);
    Repair();
  }
}

TEST_F(HistoryTest, AnOlderManifestDoesNotBringBackACancelledOrder) {
  const api::Labels saved = cluster_.meta.annotations;
  cluster_.meta.annotations.erase("quorate.dev/restore");
  EXPECT_FALSE(Content().order);
  Repair();
  cluster_.meta.annotations = saved;
  EXPECT_FALSE(Content().order);
  Repair();
  EXPECT_FALSE(cluster_.meta.annotations.contains("quorate.dev/restore"));
}

TEST_F(HistoryTest, ADamagedPartIsAnErrorUntilItIsRemoved) {
  for (const char* name :
       {"quorate.dev/former-members", "quorate.dev/incarnation", "quorate.dev/timelines",
        "quorate.dev/started-restores", "quorate.dev/recovered-at", "quorate.dev/history"}) {
    for (const char* damage : {"", "{", "{}", "[]", "null", "7", R"({"voters":"3","past":1})"}) {
      cluster_.meta.annotations[name] = damage;
      const auto history = ReadHistory(cluster_);
      ASSERT_FALSE(history.ok()) << name << "=" << damage;
      EXPECT_THAT(history.error().message, HasSubstr(name));
      EXPECT_EQ(HistoryOf(cluster_).old_members, original_.old_members);
      cluster_.meta.annotations.erase(name);
      Repair();
      EXPECT_EQ(Content(), original_);
    }
  }
}

TEST_F(HistoryTest, ALaterVersionIsRefused) {
  cluster_.status.history.json = R"({"version":2})";
  EXPECT_THAT(ReadHistory(cluster_).error().message, HasSubstr("does not know its version"));
}

}  // namespace
}  // namespace quorate::op::model
