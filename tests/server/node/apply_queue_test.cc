// In which order committed entries are applied, and when their clients are answered.
#include "server/node/apply_queue.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "foundation/base/etcd_errors.h"

namespace quorate::server::node {
namespace {

class ApplyQueueTest : public testing::Test {
 protected:
  static std::vector<raft::Entry> Entries(std::uint64_t first, std::uint64_t last) {
    std::vector<raft::Entry> entries;
    for (std::uint64_t index = first; index <= last; ++index) {
      entries.push_back({.term = Term{1}, .index = LogIndex{index}});
    }
    return entries;
  }
  // A client proposes something and waits for the answer, which goes to answers_.
  void Propose(std::uint64_t id) {
    Proposal proposal{.id = id};
    proposal.done = [this, id](const Result<std::string>& answer) {
      answers_ +=
          std::to_string(id) + ": " + (answer.ok() ? *answer : answer.error().message) + "; ";
    };
    proposer_.Take(std::move(proposal), Proposer::Instant{});
  }

  ApplyQueue applying_{LogIndex{10}};
  Proposer proposer_{std::chrono::seconds(7)};
  std::string answers_;
};

TEST_F(ApplyQueueTest, ADeferredAnswerHasNoTimeoutAndEndsOnlyWithItsState) {
  for (const std::uint64_t id : {1U, 2U, 3U}) Propose(id);
  applying_.NoteOutcome({.request_id = 1, .deferred = true});
  applying_.NoteOutcome({.request_id = 2, .deferred = true});
  applying_.AnswerClients(proposer_);
  proposer_.Expire(Proposer::Instant{std::chrono::hours(1)}, [](Proposer::Instant) {
    return Error{Code::kUnavailable, "late"};
  });
  applying_.NoteOutcome({.request_id = 1, .answered = true, .response = std::string("compacted")});
  applying_.AnswerClients(proposer_);
  Propose(4);
  proposer_.FailDeferred(Error{Code::kUnavailable, "replaced"});
  EXPECT_EQ(answers_, "3: late; 1: compacted; 2: replaced; ");
}

TEST_F(ApplyQueueTest, GivesEachEntryOnceAndInOrder) {
  EXPECT_TRUE(applying_.done());
  applying_.Begin(Entries(5, 6));
  EXPECT_EQ(applying_.next().index, LogIndex{5});
  EXPECT_EQ(applying_.Take().index, LogIndex{5});
  EXPECT_EQ(applying_.last_taken().index, LogIndex{5});
  EXPECT_FALSE(applying_.done());
  EXPECT_EQ(applying_.Take().index, LogIndex{6});
  EXPECT_TRUE(applying_.done());
  applying_.Begin(Entries(7, 7));
  EXPECT_EQ(applying_.taken(), 0U);
  EXPECT_EQ(applying_.Take().index, LogIndex{7});
}

TEST_F(ApplyQueueTest, ASnapshotReplacesTheEntriesThatAreLeft) {
  applying_.Begin(Entries(5, 6));
  applying_.Take();
  applying_.Drop();
  EXPECT_TRUE(applying_.done());
}

TEST_F(ApplyQueueTest, AMemberReplaysUntilItHasAppliedWhatWasCommittedAtItsStart) {
  EXPECT_TRUE(applying_.IsReplaying(LogIndex{9}));
  EXPECT_FALSE(applying_.IsReplaying(LogIndex{10}));
}

TEST_F(ApplyQueueTest, ClientsAreAnsweredOnceAndChangesLast) {
  for (std::uint64_t id = 1; id <= 4; ++id) Propose(id);
  applying_.NoteChange(1, {});
  applying_.NoteChange(2, errors::TooManyRequests());
  applying_.NoteOutcome({.request_id = 3, .answered = true, .response = std::string("done")});
  applying_.NoteOutcome({.request_id = 4});  // its answer comes later, from background work
  EXPECT_EQ(answers_, "");
  applying_.AnswerClients(proposer_);
  EXPECT_EQ(answers_, "3: done; 1: ; 2: etcdserver: too many requests; ");
  applying_.AnswerClients(proposer_);
  EXPECT_EQ(proposer_.waiting(), 1U);
}

}  // namespace
}  // namespace quorate::server::node
