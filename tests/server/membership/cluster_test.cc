#include "server/membership/cluster.h"

#include <gtest/gtest.h>

#include "server/storage/memory_backend.h"

namespace quorate::server::membership {
namespace {

using raft::ConfChange;
using raft::ConfChangeType;

class ClusterTest : public testing::Test {
 protected:
  static ChangeContext Context(std::uint64_t id, const std::string& url, bool learner = false) {
    return {.member = {.id = MemberId{id}, .peer_urls = {url}, .is_learner = learner},
            .is_promote = false};
  }
  static ConfChange Change(ConfChangeType type, std::uint64_t id) {
    return {.id = 1, .type = type, .member = MemberId{id}, .context = {}};
  }

  std::string Try(ConfChangeType type, const ChangeContext& context) {
    const ConfChange change = Change(type, context.member.id.value);
    if (const Status status = cluster_.Validate(change, context); !status.ok()) {
      cluster_.NoteRefused(change, context, batch_);
      return status.error().message;
    }
    cluster_.Apply(change, context, batch_);
    return "ok";
  }

  Cluster cluster_{ClusterId{0xc}, 1};
  storage::Batch batch_;
};

TEST_F(ClusterTest, AddsPromotesUpdatesAndRemoves) {
  EXPECT_EQ(Try(ConfChangeType::kAddNode, Context(1, "http://a:1")), "ok");
  EXPECT_EQ(Try(ConfChangeType::kAddLearnerNode, Context(2, "http://b:1", true)), "ok");
  ChangeContext promote = Context(2, "");
  promote.is_promote = true;
  EXPECT_EQ(Try(ConfChangeType::kAddNode, promote), "ok");
  EXPECT_FALSE(cluster_.roster()->Find(MemberId{2})->is_learner);
  EXPECT_EQ(cluster_.roster()->Find(MemberId{2})->peer_urls.at(0), "http://b:1");
  EXPECT_EQ(Try(ConfChangeType::kUpdateNode, Context(2, "http://c:1")), "ok");
  EXPECT_EQ(cluster_.roster()->Find(MemberId{2})->peer_urls.at(0), "http://c:1");
  EXPECT_EQ(Try(ConfChangeType::kRemoveNode, Context(2, "")), "ok");
  EXPECT_TRUE(cluster_.roster()->removed.contains(MemberId{2}));
}

TEST_F(ClusterTest, AnUpdateLeavesALearnerALearner) {
  Try(ConfChangeType::kAddNode, Context(1, "http://a:1"));
  Try(ConfChangeType::kAddLearnerNode, Context(2, "http://b:1", true));
  EXPECT_EQ(Try(ConfChangeType::kUpdateNode, Context(2, "http://c:1")), "ok");
  EXPECT_TRUE(cluster_.roster()->Find(MemberId{2})->is_learner);
}

TEST_F(ClusterTest, RefusesWhatEtcdRefusesInItsWords) {
  Try(ConfChangeType::kAddNode, Context(1, "http://a:1"));
  EXPECT_EQ(Try(ConfChangeType::kAddNode, Context(1, "http://b:1")),
            "etcdserver: member ID already exist");
  EXPECT_EQ(Try(ConfChangeType::kAddNode, Context(2, "http://a:1")),
            "etcdserver: Peer URLs already exists");
  EXPECT_EQ(Try(ConfChangeType::kRemoveNode, Context(9, "")), "etcdserver: member not found");
  ChangeContext promote = Context(1, "");
  promote.is_promote = true;
  EXPECT_EQ(Try(ConfChangeType::kAddNode, promote),
            "etcdserver: can only promote a learner member");
  EXPECT_EQ(Try(ConfChangeType::kAddLearnerNode, Context(3, "http://c:1", true)), "ok");
  EXPECT_EQ(Try(ConfChangeType::kAddLearnerNode, Context(4, "http://d:1", true)),
            "etcdserver: too many learner members in cluster");
}

TEST_F(ClusterTest, ARemovedIdNeverComesBack) {
  Try(ConfChangeType::kAddNode, Context(1, "http://a:1"));
  Try(ConfChangeType::kAddNode, Context(2, "http://b:1"));
  Try(ConfChangeType::kRemoveNode, Context(2, ""));
  EXPECT_EQ(Try(ConfChangeType::kAddNode, Context(2, "http://b:1")),
            "etcdserver: member not found");
}

// Both removals of two voters were asked for before the first was applied.
TEST_F(ClusterTest, TheLastVoterStays) {
  Try(ConfChangeType::kAddNode, Context(1, "http://a:1"));
  Try(ConfChangeType::kAddNode, Context(2, "http://b:1"));
  Try(ConfChangeType::kAddLearnerNode, Context(3, "http://c:1", true));
  EXPECT_EQ(Try(ConfChangeType::kRemoveNode, Context(2, "")), "ok");
  EXPECT_EQ(Try(ConfChangeType::kRemoveNode, Context(1, "")),
            "etcdserver: re-configuration failed due to not enough started members");
  EXPECT_NE(cluster_.roster()->Find(MemberId{1}), nullptr);
  EXPECT_EQ(Try(ConfChangeType::kRemoveNode, Context(3, "")), "ok");
}

// Of two voters and a learner one was removed; the learner knew first, told it, and it ended. The
// other voter, which did not know yet, could never lead without it.
TEST_F(ClusterTest, OnlyAVoterTellsTheRemoved) {
  Try(ConfChangeType::kAddNode, Context(1, "http://a:1"));
  Try(ConfChangeType::kAddNode, Context(2, "http://b:1"));
  Try(ConfChangeType::kAddLearnerNode, Context(3, "http://c:1", true));
  Try(ConfChangeType::kRemoveNode, Context(2, ""));
  EXPECT_TRUE(cluster_.roster()->TellsRemoved(MemberId{1}));
  EXPECT_FALSE(cluster_.roster()->TellsRemoved(MemberId{2})) << "removed itself";
  EXPECT_FALSE(cluster_.roster()->TellsRemoved(MemberId{3})) << "a learner";
}

TEST_F(ClusterTest, ComesBackFromItsRows) {
  Try(ConfChangeType::kAddNode, Context(1, "http://a:1"));
  Try(ConfChangeType::kAddNode, Context(2, "http://b:1"));
  Try(ConfChangeType::kRemoveNode, Context(2, ""));
  cluster_.SetAttributes(MemberId{1}, "one", {"http://a:2"}, batch_);
  cluster_.SetVersion({3, 6, 0}, batch_);
  storage::MemoryBackend store(std::make_shared<storage::MemoryStorage>());
  ASSERT_TRUE(store.Commit(batch_, {LogIndex{1}, Term{1}}).ok());

  Cluster loaded(ClusterId{0xc}, 1);
  ASSERT_TRUE(loaded.Load(store).ok());
  EXPECT_EQ(loaded.roster()->List(), cluster_.roster()->List());
  EXPECT_EQ(loaded.roster()->removed, cluster_.roster()->removed);
  EXPECT_EQ(loaded.roster()->version, (Version{3, 6, 0}));
}

TEST_F(ClusterTest, TheLimitInTheEntryDecidesAboutALearner) {
  Try(ConfChangeType::kAddNode, Context(1, "http://a:1"));
  const auto add = [this](std::uint64_t id, std::uint64_t limit) {
    ChangeContext context = Context(id, "http://b:" + std::to_string(id), true);
    context.max_learners = limit;
    return Try(ConfChangeType::kAddLearnerNode, *ParseChangeContext(ToJson(context)));
  };
  EXPECT_NE(add(2, 0), "ok");
  EXPECT_EQ(add(3, 2), "ok");
  EXPECT_EQ(add(4, 2), "ok");
  EXPECT_EQ(add(5, 2), "etcdserver: too many learner members in cluster");
}

// The entries are etcd's, whose members have a higher --max-learners than this one.
TEST_F(ClusterTest, APromotionProvesThatTheClusterAcceptedARefusedLearner) {
  Try(ConfChangeType::kAddNode, Context(1, "http://a:1"));
  Try(ConfChangeType::kAddLearnerNode, Context(2, "http://b:1", true));
  EXPECT_NE(Try(ConfChangeType::kAddLearnerNode, Context(3, "http://c:1", true)), "ok");
  EXPECT_NE(Try(ConfChangeType::kAddLearnerNode, Context(4, "http://d:1", true)), "ok");
  Try(ConfChangeType::kUpdateNode, Context(3, "http://c:2"));
  Try(ConfChangeType::kRemoveNode, Context(4, ""));
  cluster_.SetAttributes(MemberId{3}, "c", {}, batch_);
  storage::MemoryBackend store(std::make_shared<storage::MemoryStorage>());
  ASSERT_TRUE(store.Commit(batch_, {LogIndex{1}, Term{1}}).ok());
  ASSERT_TRUE(cluster_.Load(store).ok());
  EXPECT_EQ(cluster_.roster()->members.size(), 2U);

  const auto promote = [this](std::uint64_t id) {
    return Try(ConfChangeType::kAddNode, {.member = {.id = MemberId{id}}, .is_promote = true});
  };
  ASSERT_EQ(promote(3), "ok");
  EXPECT_EQ(*cluster_.roster()->Find(MemberId{3}),
            (Member{MemberId{3}, {"http://c:2"}, false, "c", {}}));
  EXPECT_EQ(promote(4), "etcdserver: member not found");
}

}  // namespace
}  // namespace quorate::server::membership
