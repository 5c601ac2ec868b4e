#include "server/api/coordination/lease_service.h"

#include <optional>

#include "foundation/base/bytes.h"
#include "proto/lease.pb.h"
#include "proto/rpc.pb.h"
#include "server/api/admission/components.h"
#include "server/api/admission/leader_watch.h"
#include "server/api/admission/stream_throttle.h"
#include "server/api/coordination/lease_renewal.h"
#include "server/storage/batch.h"
#include "server/storage/memory_backend.h"
#include "tests/server/api/client_stream.h"
#include "tests/server/api/later_environment.h"
#include "tests/server/api/whole_member.h"
#include "tests/server/node/waiting_node.h"
#include "tests/sim/clock.h"
#include "tests/sim/prng.h"

namespace quorate::server::api {
namespace {

using std::chrono::seconds;
using test::WaitingNode;

class PeerKeepAliveTest : public testing::Test {
 protected:
  PeerKeepAliveTest() {
    components_.AttachTo(context_);
    context_.node = &node_;
    context_.lessor = &lessor_;
    context_.environment = &environment_;
    context_.tokens = &tokens_;
    storage::Batch batch;
    EXPECT_TRUE(lessor_.Grant(LeaseId{7}, 10, batch).ok());
    lessor_.Promote(seconds(1));
  }
  void Ask(std::int64_t id) {
    etcdserverpb::LeaseKeepAliveRequest request;
    request.set_id(id);
    AnswerPeerKeepAlive(context_, request.SerializeAsString(),
                        [this](Result<std::string> body) { answer_ = std::move(body); });
  }
  void Confirm(const Status& status) {
    ASSERT_FALSE(node_.reads.empty());
    const auto read = std::move(node_.reads.front());
    node_.reads.pop_front();
    read(status);
  }

  sim::Clock clock_;
  sim::Prng random_{1};
  auth::Tokens tokens_{clock_, random_};
  lease::Lessor lessor_{lease::Options{.ttl_min = 2}, clock_};
  WaitingNode node_;
  LaterEnvironment environment_;
  Components components_;
  State context_;
  reads::ReadQueue read_queue_{{.reader_pool = nullptr,
                                .clock = &clock_,
                                .post = [this](auto task) { node_.Post(std::move(task)); }}};
  std::optional<Result<std::string>> answer_;
};

// A leader that was stopped for a while (SIGSTOP) and went on answered what waited in its sockets
// before it heard of its successor: the client took its lease for renewed, the successor let it run
// out.
TEST_F(PeerKeepAliveTest, IsAnsweredOnlyOnceItIsKnownThatThisMemberStillLeads) {
  clock_.Advance(seconds(6));
  Ask(7);
  EXPECT_FALSE(answer_.has_value());
  clock_.Advance(seconds(1));
  Confirm({});
  ASSERT_TRUE(answer_.has_value() && answer_->ok());
  etcdserverpb::LeaseKeepAliveResponse response;
  ASSERT_TRUE(response.ParseFromString(**answer_));
  EXPECT_EQ(response.ttl(), 10);
  clock_.Advance(seconds(9));
  EXPECT_TRUE(lessor_.TakeExpired(1, seconds(1)).empty());
}

TEST_F(PeerKeepAliveTest, RenewsNothingWhenLeadershipIsLostMeanwhile) {
  Ask(7);
  lessor_.Demote();
  Confirm({});
  ASSERT_TRUE(answer_.has_value());
  ASSERT_FALSE(answer_->ok());
  EXPECT_EQ(answer_->error().message, "not a primary lessor");
}

TEST_F(PeerKeepAliveTest, RenewsNothingWhenNobodyConfirms) {
  clock_.Advance(seconds(6));
  Ask(7);
  Confirm(Error{Code::kUnavailable, "etcdserver: request timed out"});
  ASSERT_TRUE(answer_.has_value());
  EXPECT_EQ(answer_->error().message, "etcdserver: request timed out");
  clock_.Advance(seconds(5));
  EXPECT_EQ(lessor_.TakeExpired(1, seconds(1)).size(), 1U) << "it was renewed all the same";
}

// Its time was over and the client was told that it was gone; then leadership changed before its
// end was applied, the next leader gave it its whole time again, and it lived on.
TEST_F(PeerKeepAliveTest, ALeaseIsGoneOnlyWhenItsEndIsApplied) {
  clock_.Advance(seconds(20));
  Ask(7);
  Confirm({});
  EXPECT_FALSE(answer_.has_value());
  ASSERT_EQ(environment_.later.size(), 1U);
  storage::Batch batch;
  ASSERT_TRUE(lessor_.Revoke(LeaseId{7}, batch).ok());
  environment_.later.front()();
  Confirm({});
  ASSERT_TRUE(answer_.has_value() && !answer_->ok());
  EXPECT_EQ(answer_->error().code, Code::kNotFound);
}

TEST_F(PeerKeepAliveTest, ALeaseThatAnotherLeaderSavesIsNotCalledGone) {
  clock_.Advance(seconds(20));
  Ask(7);
  Confirm({});
  lessor_.Demote();
  environment_.later.front()();
  ASSERT_TRUE(answer_.has_value());
  EXPECT_EQ(answer_->error().message, "not a primary lessor");
}

TEST_F(PeerKeepAliveTest, ALeaseDoesNotExpireWhileARenewalThatCameInTimeWaits) {
  clock_.Advance(seconds(10));
  Ask(7);
  clock_.Advance(seconds(15));
  EXPECT_TRUE(lessor_.TakeExpired(1, seconds(1)).empty());
  Confirm({});
  ASSERT_TRUE(answer_.has_value() && answer_->ok());
  clock_.Advance(seconds(10));
  EXPECT_EQ(lessor_.TakeExpired(1, seconds(1)).size(), 1U);
}

// During a long entry, a follower's further renewals waited behind its unanswered batches, and
// their leases expired.
TEST_F(PeerKeepAliveTest, ALeaseSurvivesWhileItsRenewalWaitsBehindAnother) {
  clock_.Advance(seconds(10));
  Ask(8);
  for (const Status& outcome : {Status(Error{Code::kUnavailable, "timed out"}), Status()}) {
    clock_.Advance(seconds(7));
    Confirm(outcome);
    clock_.Advance(std::chrono::milliseconds(500));
    EXPECT_TRUE(lessor_.TakeExpired(1, seconds(1)).empty());
    Ask(outcome.ok() ? 7 : 8);
  }
  answer_.reset();
  clock_.Advance(seconds(2));
  Confirm({});
  EXPECT_TRUE(answer_.has_value() && answer_->ok());
}

TEST_F(PeerKeepAliveTest, AnAbandonedLeaseExpiresAlthoughSomeRenewalAlwaysWaits) {
  Ask(8);
  for (int second = 0; second < 13; ++second) {
    clock_.Advance(seconds(1));
    Ask(8);
    Confirm({});
  }
  EXPECT_EQ(lessor_.TakeExpired(1, seconds(1)).size(), 1U);
}

TEST_F(PeerKeepAliveTest, ALateRenewalDoesNotDelayTheRevocation) {
  clock_.Advance(seconds(11));
  Ask(7);
  EXPECT_EQ(lessor_.TakeExpired(1, seconds(1)).size(), 1U);
}

TEST_F(PeerKeepAliveTest, AFollowerAsksNobody) {
  lessor_.Demote();
  Ask(7);
  EXPECT_TRUE(node_.reads.empty());
  ASSERT_TRUE(answer_.has_value());
  EXPECT_EQ(answer_->error().message, "not a primary lessor");
}

// Member 1 leads three voters in term 5, and member 4 is a learner.
class FollowerQuorumTest : public PeerKeepAliveTest {
 protected:
  FollowerQuorumTest() {
    for (const std::uint64_t id : {1U, 2U, 3U, 4U})
      node_.state.progress.push_back({.member = MemberId{id}, .match = {}, .learner = id == 4});
  }
  bool NeedsRound(std::uint64_t follower, std::uint64_t term) {
    std::string body;
    AppendBigEndian64(body, 7);
    answer_.reset();
    AnswerPeerRenewalBatch(context_, FollowerQuery(MemberId{follower}, Term{term}), body,
                           [this](Result<std::string> ttls) { answer_ = std::move(ttls); });
    const bool waits = !answer_.has_value();
    if (waits) Confirm({});
    EXPECT_EQ(ReadBigEndian64(answer_.value().value()), 10U);
    return waits;
  }
};

TEST_F(FollowerQuorumTest, AVoterOfTheSameTermConfirmsTheLeaderOfThree) {
  clock_.Advance(seconds(6));
  EXPECT_FALSE(NeedsRound(2, 5));
  clock_.Advance(seconds(9));
  EXPECT_TRUE(lessor_.TakeExpired(1, seconds(1)).empty());
}

TEST_F(FollowerQuorumTest, ThatAlsoHoldsForTheTimeToLive) {
  for (const std::uint64_t term : {5U, 6U}) {
    answer_.reset();
    AnswerPeerTimeToLive(context_, FollowerQuery(MemberId{2}, Term{term}), /*body=*/"",
                         [this](Result<std::string> answer) { answer_ = std::move(answer); });
    EXPECT_EQ(answer_.has_value(), term == 5);
  }
  Confirm({});
  EXPECT_EQ(answer_.value().error(), errors::LeaseNotFound());
}

TEST_F(FollowerQuorumTest, NobodyElseDoes) {
  EXPECT_TRUE(NeedsRound(2, 6)) << "it may have elected a successor";
  EXPECT_TRUE(NeedsRound(2, 4));
  EXPECT_TRUE(NeedsRound(4, 5)) << "a learner";
  EXPECT_TRUE(NeedsRound(9, 5)) << "no member";
  EXPECT_TRUE(NeedsRound(1, 5)) << "the leader counts once";
  node_.state.progress.back().learner = false;
  EXPECT_TRUE(NeedsRound(2, 5)) << "two of four are no quorum";
}

TEST_F(FollowerQuorumTest, ACommittedEntryIsAppliedFirstBecauseItMayRevokeTheLease) {
  node_.state.committed = node_.state.applied + 1;
  EXPECT_TRUE(NeedsRound(2, 5));
}

class KeepAliveStreamTest : public PeerKeepAliveTest {
 protected:
  KeepAliveStreamTest() {
    context_.store = store_.get();
    context_.clock = &clock_;
    context_.read_queue = &read_queue_;
    RegisterLease(router_, context_, leader_watch_);
  }
  // The handlers hold the stream, so they are dropped here, as a real stream does when it closes.
  ~KeepAliveStreamTest() override {
    for (const auto& stream : streams_) {
      stream->on_message = nullptr;
      stream->on_half_close = nullptr;
      stream->on_cancel = nullptr;
    }
  }
  std::shared_ptr<ClientStream> Open(bool wants_leader) {
    ClientStream::Metadata metadata;
    if (wants_leader) metadata["hasleader"] = "true";
    return streams_.emplace_back(
        OpenStream(router_, "/etcdserverpb.Lease/LeaseKeepAlive", std::move(metadata)));
  }
  // The requests arrive in one turn of the loop.
  void Renew(const ClientStream& stream, const std::vector<std::int64_t>& leases) {
    node_.busy = true;
    for (const std::int64_t lease : leases) {
      etcdserverpb::LeaseKeepAliveRequest request;
      request.set_id(lease);
      stream.on_message(request.SerializeAsString());
    }
    for (const auto& task : std::exchange(node_.posted, {})) task();
    node_.Free();
  }
  // Plays the leader for a forwarded request.
  void AnswerQuestion(std::size_t number) {
    const auto& [path, body, answer] = environment_.questions.at(number);
    lessor_.Promote({});
    if (path == "/leases") {
      AnswerPeerKeepAlive(context_, body, answer);
    } else {
      AnswerPeerRenewalBatch(context_, /*query=*/"", body, answer);
    }
    EXPECT_EQ(node_.reads.size(), 1U);
    Confirm({});
    lessor_.Demote();
  }
  static std::string Answers(const ClientStream& stream) {
    std::string text;
    for (const std::string& message : stream.sent) {
      etcdserverpb::LeaseKeepAliveResponse response;
      EXPECT_TRUE(response.ParseFromString(message));
      text += std::to_string(response.id()) + "=" + std::to_string(response.ttl()) + " ";
    }
    return text;
  }
  void LoseLeader() {
    node_.state.leader = MemberId{};
    for (int timeout = 0; timeout < 3; ++timeout) leader_watch_.Poll();
  }

  storage::MemoryBackend backend_{std::make_shared<storage::MemoryStorage>()};
  storage::Batch batch_;
  const std::unique_ptr<mvcc::Store> store_ =
      mvcc::Store::Open({.backend = &backend_, .batch = &batch_, .leases = &lessor_}).value();
  LeaderWatch leader_watch_{context_};
  rpc::Router router_;
  std::vector<std::shared_ptr<ClientStream>> streams_;
};

// Only watches ended: a client that renews its leases through a member cut off from the others
// waited for its answers there until the leases were gone.
TEST_F(KeepAliveStreamTest, EndsWithoutALeaderWhenItsCallerAskedForOne) {
  const auto asks = Open(true);
  const auto does_not = Open(false);
  LoseLeader();
  ASSERT_TRUE(asks->end.has_value() && !asks->end->ok());
  EXPECT_EQ(asks->end->error().message, "etcdserver: no leader");
  EXPECT_FALSE(does_not->end.has_value());
}

// The gate treats all streams alike. kube-apiserver reopens its watches during the election.
TEST_F(KeepAliveStreamTest, IsAdmittedDuringAnElectionButNotAfterTwoPollsWithoutALeader) {
  node_.state.leader = MemberId{};
  const auto early = Open(true);
  leader_watch_.Poll();
  EXPECT_FALSE(Open(true)->end.has_value());
  leader_watch_.Poll();
  const auto refused = Open(true);
  ASSERT_TRUE(refused->end.has_value() && !refused->end->ok());
  EXPECT_EQ(refused->end->error().message, "etcdserver: no leader");
  EXPECT_FALSE(Open(false)->end.has_value());
  EXPECT_FALSE(early->end.has_value());

  node_.state.leader = MemberId{1};
  EXPECT_FALSE(Open(true)->end.has_value());
  leader_watch_.Poll();
  node_.state.leader = MemberId{};
  EXPECT_FALSE(Open(true)->end.has_value()) << "the next election";
}

TEST_F(KeepAliveStreamTest, EndsAlsoWhileARenewalWaitsAndAnswersItNoMore) {
  const auto stream = Open(true);
  etcdserverpb::LeaseKeepAliveRequest request;
  request.set_id(7);
  stream->on_message(request.SerializeAsString());
  ASSERT_EQ(node_.reads.size(), 1U);
  LoseLeader();
  ASSERT_TRUE(stream->end.has_value());
  Confirm({});
  EXPECT_TRUE(stream->sent.empty());
}

// A stream renewed one lease per round trip, so a client with 1,000 leases lost them at 10 ms.
TEST_F(KeepAliveStreamTest, ABurstWaitsForTheLeadershipCheckTogetherAndPausesTheStream) {
  const auto stream = Open(false);
  Renew(*stream, std::vector<std::int64_t>(StreamThrottle::kRequestsMax, 7));
  stream->on_half_close();
  EXPECT_EQ(node_.reads.size(), StreamThrottle::kRequestsMax);
  EXPECT_TRUE(stream->paused);
  EXPECT_FALSE(stream->end.has_value());
  while (!node_.reads.empty()) Confirm({});
  EXPECT_FALSE(stream->paused);
  EXPECT_EQ(stream->sent.size(), StreamThrottle::kRequestsMax);
  EXPECT_TRUE(stream->end.has_value() && stream->end->ok());
}

TEST_F(KeepAliveStreamTest, AFollowerForwardsOneBatch) {
  lessor_.Demote();
  const auto stream = Open(false);
  Renew(*stream, {7, -8, 7});
  ASSERT_EQ(environment_.questions.size(), 1U);
  AnswerQuestion(0);
  EXPECT_EQ(Answers(*stream), "7=10 -8=0 7=10 ");
}

TEST_F(KeepAliveStreamTest, ALeaderWithoutBatchesGetsSingleRequestsAndTheAnswersKeepTheirOrder) {
  lessor_.Demote();
  const auto stream = Open(false);
  Renew(*stream, {7, 8});
  environment_.questions.at(0).answer(Error{Code::kNotFound, "404 page not found"});
  AnswerQuestion(2);
  EXPECT_EQ(Answers(*stream), "");
  AnswerQuestion(1);
  EXPECT_EQ(Answers(*stream), "7=10 8=0 ");
  node_.state.term = Term{6};
  context_.identity.member = MemberId{2};
  Renew(*stream, {7});
  EXPECT_EQ(environment_.questions.back().path, "/leases/batch?follower=2&term=6");
}

TEST_F(KeepAliveStreamTest, ANewLeaderGetsTheRenewalsThatTheOldOneHasNotAnswered) {
  lessor_.Demote();
  const auto stream = Open(false);
  Renew(*stream, {7});
  environment_.RunLater();
  ASSERT_EQ(environment_.questions.size(), 1U);
  node_.state.leader = MemberId{3};
  environment_.RunLater();
  AnswerQuestion(1);
  AnswerQuestion(0);
  EXPECT_EQ(Answers(*stream), "7=10 ");
}

// A leader with a stalled disk handed over, but a renewal that it had begun waited for its own
// apply until the request timeout. It held up the later responses, and the client gave up a lease.
TEST_F(KeepAliveStreamTest, ALeaderThatStepsDownForwardsTheRenewalsThatItHasNotAnswered) {
  const auto stream = Open(false);
  Renew(*stream, {7});
  environment_.RunLater();
  EXPECT_TRUE(environment_.questions.empty());
  const auto stalled = std::exchange(node_.reads, {});
  lessor_.Demote();
  node_.state.leader = MemberId{3};
  environment_.RunLater();
  ASSERT_EQ(environment_.questions.size(), 1U);
  AnswerQuestion(0);
  EXPECT_EQ(Answers(*stream), "7=10 ");
  stalled.at(0)(errors::TimedOutWaitingForApply());
  EXPECT_FALSE(stream->end.has_value());
  EXPECT_EQ(environment_.questions.size(), 1U);
}

TEST_F(KeepAliveStreamTest, AMemberThatCannotForwardARenewalTurnsTheGoClientAway) {
  lessor_.Demote();
  const auto stream = streams_.emplace_back(
      OpenStream(router_, "/etcdserverpb.Lease/LeaseKeepAlive",
                 {{"client-api-version", "3.6"}, {"user-agent", "grpc-go/1.82.1"}}));
  context_.fitness->Publish({.unfit = UnfitReason::kNoLeader, .drains = true, .refuses = true}, {});
  Renew(*stream, {7});
  ASSERT_TRUE(stream->end.has_value() && !stream->end->ok());
  EXPECT_EQ(FindUnfitTag(stream->end->error().message), UnfitReason::kNoLeader);
  EXPECT_TRUE(environment_.questions.empty());
}

TEST_F(KeepAliveStreamTest, EachRenewalFailsAfterItsOwnTimeout) {
  lessor_.Demote();
  const auto earlier = Open(false);
  for (int batch = 0; batch < 8; ++batch) Renew(*earlier, {7});
  clock_.Advance(seconds(5));
  const auto later = Open(false);
  Renew(*later, {7});
  ASSERT_EQ(environment_.questions.size(), 8U);
  clock_.Advance(seconds(2));
  environment_.questions.at(0).answer(errors::NoLeader());
  environment_.RunLater();
  EXPECT_TRUE(earlier->end.has_value());
  ASSERT_FALSE(later->end.has_value());
  clock_.Advance(seconds(5));
  environment_.RunLater();
  EXPECT_TRUE(later->end.has_value()) << "although its batch has waited only 5 s";
  AnswerQuestion(8);
  EXPECT_EQ(Answers(*later), "");
}

// A leader with a slow disk listed the keys of a lease whose revocation a client had seen at a
// follower.
TEST(LeaseTimeToLiveTest, TheLeaderFirstAppliesWhatIsCommitted) {
  WholeMember member;
  const auto revoke_during_the_read = [&member] {
    etcdserverpb::LeaseGrantRequest grant;
    grant.set_id(2);
    grant.set_ttl(60);
    ASSERT_EQ(member.Call("/etcdserverpb.Lease/LeaseGrant", grant), "ok");
    member.node.before_read = [&member] {
      etcdserverpb::LeaseRevokeRequest revoke;
      revoke.set_id(2);
      CallMethod(member.router, "/etcdserverpb.Lease/LeaseRevoke", revoke.SerializeAsString());
    };
  };
  leasepb::LeaseInternalRequest request;
  request.mutable_leasetimetoliverequest()->set_id(2);

  revoke_during_the_read();
  ASSERT_EQ(member.Call("/etcdserverpb.Lease/LeaseTimeToLive", request.leasetimetoliverequest()),
            "ok");
  etcdserverpb::LeaseTimeToLiveResponse response;
  ASSERT_TRUE(response.ParseFromString(member.reply));
  EXPECT_EQ(response.ttl(), -1);

  revoke_during_the_read();
  bool found = true;
  AnswerPeerTimeToLive(member.context, /*query=*/"", request.SerializeAsString(),
                       [&found](const Result<std::string>& answer) { found = answer.ok(); });
  member.node.Run();
  EXPECT_FALSE(found) << "when a follower asks";
}

class LargeLeaseTest : public testing::Test {
 protected:
  static constexpr int kKeys = 40'000;
  static constexpr const char* kPath = "/etcdserverpb.Lease/LeaseTimeToLive";

  LargeLeaseTest() {
    storage::Batch batch;
    EXPECT_TRUE(lessor_.Grant(LeaseId{2}, 60, batch).ok());
    for (int i = 0; i < kKeys; ++i) lessor_.Attach(LeaseId{2}, std::to_string(100'000 + i));
    request_.set_id(2);
    request_.set_keys(true);
  }
  static void ExpectAllKeys(const etcdserverpb::LeaseTimeToLiveResponse& response) {
    EXPECT_EQ(response.grantedttl(), 60);
    ASSERT_EQ(response.keys_size(), kKeys);
    EXPECT_EQ(response.keys(0), "100000");
    EXPECT_EQ(response.keys(kKeys - 1), "139999");
  }

  WholeMember member_;
  lease::Lessor& lessor_ = *member_.context.lessor;
  etcdserverpb::LeaseTimeToLiveRequest request_;
};

// All keys were copied three times in one turn.
TEST_F(LargeLeaseTest, ItsKeysAreListedOverSeveralTurnsAsTheyWereAtTheStart) {
  const auto call = CallMethod(member_.router, kPath, request_.SerializeAsString());
  int turns = 0;
  std::function<void()> other_work = [&] {
    if (call->reply || call->refusal) return;
    if (++turns == 2) {  // the listing has begun
      lessor_.Detach(LeaseId{2}, "139999");
      lessor_.Attach(LeaseId{2}, "new");
    }
    member_.node.Post(other_work);
  };
  member_.node.Post(other_work);
  member_.node.Run();
  EXPECT_GE(turns, 3);
  etcdserverpb::LeaseTimeToLiveResponse response;
  ASSERT_TRUE(response.ParseFromString(call->reply.value_or("")));
  ExpectAllKeys(response);
}

TEST_F(LargeLeaseTest, AFollowerRelaysTheLeadersAnswerWithItsOwnHeader) {
  leasepb::LeaseInternalRequest internal;
  *internal.mutable_leasetimetoliverequest() = request_;
  std::string body;
  AnswerPeerTimeToLive(member_.context, /*query=*/"", internal.SerializeAsString(),
                       [&body](const Result<std::string>& answer) { body = answer.value(); });
  member_.node.Run();
  leasepb::LeaseInternalResponse leaders;
  ASSERT_TRUE(leaders.ParseFromString(body));
  ExpectAllKeys(leaders.leasetimetoliveresponse());

  lessor_.Demote();
  member_.context.identity.member = MemberId{2};
  const auto relay = [&](const std::string& answer) {
    auto call = CallMethod(member_.router, kPath, request_.SerializeAsString());
    member_.node.Run();
    member_.environment.leader_answer(answer);
    member_.node.Run();
    return call;
  };
  etcdserverpb::LeaseTimeToLiveResponse response;
  ASSERT_TRUE(response.ParseFromString(relay(body)->reply.value_or("")));
  EXPECT_EQ(response.header().member_id(), 2U);
  ExpectAllKeys(response);
  EXPECT_TRUE(relay(body.substr(0, body.size() - 1))->refusal.has_value());
}

}  // namespace
}  // namespace quorate::server::api
