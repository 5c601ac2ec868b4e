#include "server/queue/contender.h"

#include <gtest/gtest.h>

#include "foundation/proto/queue.h"

namespace quorate::server::queue {
namespace {

using etcdserverpb::LeaseGrantResponse;
using etcdserverpb::RangeRequest;
using etcdserverpb::RangeResponse;
using etcdserverpb::TxnRequest;
using etcdserverpb::TxnResponse;

// The response to the transaction that creates the key, with this many keys in the queue.
TxnResponse Taken(std::int64_t revision, std::int64_t places) {
  TxnResponse answer;
  answer.set_succeeded(true);
  answer.mutable_header()->set_revision(revision);
  answer.add_responses()->mutable_response_put();
  answer.add_responses()->mutable_response_range()->set_count(places);
  return answer;
}

TxnResponse Had(std::int64_t created, const std::string& value, std::int64_t places) {
  TxnResponse answer;
  answer.mutable_header()->set_revision(created + 100);
  auto& own = *answer.add_responses()->mutable_response_range()->add_kvs();
  own.set_create_revision(created);
  own.set_mod_revision(created + 1);
  own.set_value(value);
  answer.add_responses()->mutable_response_range()->set_count(places);
  return answer;
}

TxnResponse Written(std::int64_t revision) {
  TxnResponse answer;
  answer.set_succeeded(true);
  answer.mutable_header()->set_revision(revision);
  return answer;
}

RangeResponse Found(std::int64_t revision, const std::string& key = "", std::int64_t created = 0) {
  RangeResponse answer;
  answer.mutable_header()->set_revision(revision);
  if (key.empty()) return answer;
  answer.add_kvs()->set_key(key);
  answer.mutable_kvs(0)->set_create_revision(created);
  return answer;
}

// What the step asks for, in short.
std::string Text(const Contender::Step& step) {
  if (const auto* range = std::get_if<RangeRequest>(&step)) {
    return range->range_end().empty()
               ? "does " + range->key() + " exist?"
               : "who came before " + std::to_string(range->max_create_revision() + 1) + "?";
  }
  if (const auto* txn = std::get_if<TxnRequest>(&step)) {
    return txn->compare(0).mod_revision() == 0 ? "take " + txn->compare(0).key()
                                               : "write " + txn->success(0).request_put().value();
  }
  if (const auto* deletion = std::get_if<Deletion>(&step)) {
    return "await the end of " + deletion->key + " from " + std::to_string(deletion->from.value);
  }
  if (const auto* front = std::get_if<Front>(&step)) {
    return front->key + " of " + std::to_string(front->created.value) + " is at the front @" +
           std::to_string(front->header.revision());
  }
  if (const auto* error = std::get_if<Error>(&step)) return error->message;
  return "a new lease";
}

TEST(ContenderTest, AClientThatIsAloneNeedsOneRequest) {
  Contender contender({.name = "jobs", .lease = LeaseId{10}});
  EXPECT_EQ(Text(contender.Begin()), "take jobs/a");
  EXPECT_EQ(Text(contender.Answered(Taken(5, 1))), "jobs/a of 5 is at the front @5");
}

TEST(ContenderTest, AClientWaitsForTheOneDirectlyBeforeIt) {
  Contender contender({.name = "jobs", .lease = LeaseId{10}});
  contender.Begin();
  EXPECT_EQ(Text(contender.Answered(Taken(5, 3))), "who came before 5?");
  EXPECT_EQ(Text(contender.Answered(Found(6, "jobs/b", 4))), "await the end of jobs/b from 7");
  EXPECT_EQ(Text(contender.FindPredecessor()), "who came before 5?");
  EXPECT_EQ(Text(contender.Answered(Found(8, "jobs/c", 3))), "await the end of jobs/c from 9");
  EXPECT_EQ(Text(contender.FindPredecessor()), "who came before 5?");
  EXPECT_EQ(Text(contender.Answered(Found(10))), "does jobs/a exist?");
  EXPECT_EQ(Text(contender.Answered(Found(11, "jobs/a", 5))), "jobs/a of 5 is at the front @11");
}

TEST(ContenderTest, LaterContendersDoNotMatter) {
  Contender contender({.name = "jobs", .lease = LeaseId{10}});
  contender.Begin();
  contender.Answered(Had(5, "", 9));
  EXPECT_EQ(Text(contender.Answered(Written(106))), "who came before 5?");
  EXPECT_EQ(Text(contender.Answered(Found(200))), "jobs/a of 5 is at the front @105");
}

TEST(ContenderTest, ADeletedOrRecreatedKeyLosesItsPosition) {
  for (const RangeResponse& own : {Found(11), Found(11, "jobs/a", 9)}) {
    Contender contender({.name = "jobs", .lease = LeaseId{10}});
    contender.Begin();
    contender.Answered(Taken(5, 2));
    contender.Answered(Found(6, "jobs/b", 4));
    contender.FindPredecessor();
    contender.Answered(Found(10));
    EXPECT_EQ(Text(contender.Answered(own)), "mutex: session is expired");
    EXPECT_FALSE(contender.Leave().has_value());
  }
}

TEST(ContenderTest, ACandidateReplacesTheValueOfItsKey) {
  Contender contender({.name = "jobs", .lease = LeaseId{10}, .value = "new", .election = true});
  contender.Begin();
  EXPECT_EQ(Text(contender.Answered(Had(5, "old", 1))), "write new");
  EXPECT_EQ(Text(contender.Answered(Written(106))), "jobs/a of 5 is at the front @105");
}

TEST(ContenderTest, ALockLeavesTheValueAlone) {
  Contender contender({.name = "jobs", .lease = LeaseId{10}});
  contender.Begin();
  EXPECT_EQ(Text(contender.Answered(Had(5, "old", 1))), "write old");
  EXPECT_EQ(Text(contender.Answered(Written(106))), "jobs/a of 5 is at the front @105");
}

TEST(ContenderTest, StartsAgainIfTheKeyChangesBeforeItIsTakenOver) {
  Contender contender({.name = "jobs", .lease = LeaseId{10}});
  contender.Begin();
  contender.Answered(Had(5, "", 1));
  EXPECT_EQ(Text(contender.Answered(TxnResponse())), "take jobs/a");
  EXPECT_EQ(Text(contender.Answered(Taken(107, 1))), "jobs/a of 107 is at the front @107");
}

// The request of a canceled call was applied late, found the key of the lock's holder, and deleted
// it.
TEST(ContenderTest, DoesNotDeleteAKeyThatItHasOnlyFound) {
  Contender contender({.name = "jobs", .lease = LeaseId{10}});
  contender.Begin();
  contender.Answered(Had(5, "", 1));
  EXPECT_FALSE(contender.Leave().has_value());
}

TEST(ContenderTest, WithoutALeaseItAsksForOneFirst) {
  Contender contender({.name = "jobs"});
  EXPECT_EQ(Text(contender.Begin()), "a new lease");
  LeaseGrantResponse granted;
  granted.set_id(255);
  EXPECT_EQ(Text(contender.Answered(granted)), "take jobs/ff");
}

TEST(ContenderTest, DeletesItsKeyOnceAndOnlyIfItWasCreated) {
  Contender contender({.name = "jobs", .lease = LeaseId{10}});
  contender.Begin();
  EXPECT_FALSE(contender.Leave().has_value());
  contender.Answered(Taken(5, 2));
  const auto leave = contender.Leave();
  ASSERT_TRUE(leave.has_value());
  EXPECT_EQ(leave->first.compare(0).mod_revision(), 5);
  EXPECT_EQ(leave->first.success(0).request_delete_range().key(), "jobs/a");
  EXPECT_FALSE(contender.Leave().has_value());
}

// Go prints a negative number in hex with its sign.
TEST(ContenderTest, TheKeyHasTheLeaseAsGoPrintsIt) {
  EXPECT_EQ(proto::WaiterKey("jobs", 0x7fffffffffffffff), "jobs/7fffffffffffffff");
  EXPECT_EQ(proto::WaiterKey("", -1), "/-1");
}

}  // namespace
}  // namespace quorate::server::queue
