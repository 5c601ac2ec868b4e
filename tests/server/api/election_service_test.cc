#include "server/api/coordination/election_service.h"

#include <optional>

#include "tests/server/api/queue_fixture.h"

namespace quorate::server::api {
namespace {

using v3electionpb::LeaderKey;
using v3electionpb::LeaderResponse;

// A client's side of an Observe call.
class ObserveStream final : public rpc::Stream {
 public:
  std::string_view path() const override { return "/v3electionpb.Election/Observe"; }
  std::string_view metadata(std::string_view name) const override {
    return name == "hasleader" ? "true" : "";
  }
  bool has_metadata(std::string_view name) const override { return name == "hasleader"; }
  std::optional<std::chrono::steady_clock::time_point> deadline() const override { return {}; }
  const std::string& remote_address() const override { return address_; }
  const std::optional<tls::TlsPeer>& tls() const override { return no_tls_; }
  net::EventLoop& loop() const override { std::abort(); }
  bool cancelled() const override { return false; }
  void OnCancel(std::function<void()> cancelled) override { on_cancel = std::move(cancelled); }
  void OnMessage(std::function<void(std::string)> message) override {
    on_message = std::move(message);
  }
  void OnHalfClose(std::function<void()>) override {}
  void OnDrained(std::function<void()> drained) override { on_drained = std::move(drained); }
  void Send(std::string message) override {
    LeaderResponse response;
    EXPECT_TRUE(response.ParseFromString(message));
    heard.push_back(response.kv().key() + "=" + response.kv().value() + " @" +
                    std::to_string(response.header().revision()));
  }
  void Send(std::shared_ptr<const std::string> message) override { Send(*message); }
  void Finish(Status status) override {
    if (!end.has_value()) end = std::move(status);
  }
  std::size_t buffered_bytes() const override { return buffered; }
  void PauseMessages() override {}
  void ResumeMessages() override {}

  void Close() {
    if (const auto cancel = std::exchange(on_cancel, nullptr)) cancel();
    on_message = nullptr;
    on_drained = nullptr;
  }

  std::function<void(std::string)> on_message;
  std::function<void()> on_cancel, on_drained;
  std::size_t buffered = 0;
  std::vector<std::string> heard;  // "jobs/a=me @2"
  std::optional<Status> end;

 private:
  const std::string address_;
  const std::optional<tls::TlsPeer> no_tls_;
};

class ElectionTest : public QueueTest {
 protected:
  ~ElectionTest() override {
    for (const auto& stream : streams_) stream->Close();
    node_.Run();
  }

  CallHandle Campaign(std::int64_t lease, const std::string& value) {
    v3electionpb::CampaignRequest request;
    request.set_name("jobs");
    request.set_lease(lease);
    request.set_value(value);
    return Begin("/v3electionpb.Election/Campaign", request);
  }
  static LeaderKey LeaderOf(const CallHandle& campaign) {
    return AnswerOf<v3electionpb::CampaignResponse>(campaign).leader();
  }
  CallHandle Proclaim(const LeaderKey& leader, const std::string& value) {
    v3electionpb::ProclaimRequest request;
    *request.mutable_leader() = leader;
    request.set_value(value);
    return Begin("/v3electionpb.Election/Proclaim", request);
  }
  CallHandle Resign(const LeaderKey& leader) {
    v3electionpb::ResignRequest request;
    *request.mutable_leader() = leader;
    return Begin("/v3electionpb.Election/Resign", request);
  }
  CallHandle Leader() {
    v3electionpb::LeaderRequest request;
    request.set_name("jobs");
    return Begin("/v3electionpb.Election/Leader", request);
  }
  std::shared_ptr<ObserveStream> Observe() {
    streams_.push_back(std::make_shared<ObserveStream>());
    const auto& stream = streams_.back();
    router_.FindMethod(stream->path())->second.streaming(stream);
    v3electionpb::LeaderRequest request;
    request.set_name("jobs");
    if (stream->on_message) stream->on_message(request.SerializeAsString());
    node_.Run();
    return stream;
  }

  std::vector<std::shared_ptr<ObserveStream>> streams_;
};

TEST_F(ElectionTest, TheFirstCandidateLeadsAndTheOthersWait) {
  const LeaderKey leader = LeaderOf(Campaign(10, "me"));
  EXPECT_EQ(leader.name(), "jobs");
  EXPECT_EQ(leader.key(), "jobs/a");
  EXPECT_EQ(leader.rev(), 2);
  EXPECT_EQ(leader.lease(), 10);
  const auto second = Campaign(11, "you");
  EXPECT_EQ(End(second), "waits");
  EXPECT_EQ(AnswerOf<LeaderResponse>(Leader()).kv().value(), "me");
  EXPECT_EQ(AnswerOf<v3electionpb::ResignResponse>(Resign(leader)).header().revision(), 4);
  EXPECT_EQ(LeaderOf(second).key(), "jobs/b");
  EXPECT_EQ(AnswerOf<LeaderResponse>(Leader()).kv().value(), "you");
}

// As in etcd, where the answer has the header of the transaction that created the key.
TEST_F(ElectionTest, TheResponseHasTheCandidatesCreateRevision) {
  const LeaderKey leader = LeaderOf(Campaign(10, "me"));
  const auto second = Campaign(11, "you");
  Resign(leader);
  EXPECT_EQ(AnswerOf<v3electionpb::CampaignResponse>(second).header().revision(), 3);
}

TEST_F(ElectionTest, ALeaderProclaimsAndMayCampaignWithAnotherValue) {
  const LeaderKey leader = LeaderOf(Campaign(10, "me"));
  EXPECT_EQ(End(Proclaim(leader, "still me")), "answered");
  EXPECT_EQ(Keys(), "jobs/a=still me");
  EXPECT_EQ(LeaderOf(Campaign(10, "me again")).rev(), leader.rev());
  EXPECT_EQ(Keys(), "jobs/a=me again");
}

TEST_F(ElectionTest, OnlyTheLeaderProclaims) {
  const LeaderKey leader = LeaderOf(Campaign(10, "me"));
  Resign(leader);
  EXPECT_EQ(End(Proclaim(leader, "me")), "election: not leader");
  EXPECT_EQ(End(Resign(leader)), "answered") << "once more does no harm";
  EXPECT_EQ(Keys(), "");
  EXPECT_EQ(End(Leader()), "election: no leader");
}

TEST_F(ElectionTest, ARequestWithoutItsLeaderIsRefused) {
  const std::string refusal = "\"leader\" field must be provided";
  EXPECT_EQ(End(Begin("/v3electionpb.Election/Proclaim", v3electionpb::ProclaimRequest())),
            refusal);
  EXPECT_EQ(End(Begin("/v3electionpb.Election/Resign", v3electionpb::ResignRequest())), refusal);
}

// etcd tells such a candidate that it is the leader, although another candidate is.
TEST_F(ElectionTest, ACandidateWithAnExpiredLeaseDoesNotLead) {
  const LeaderKey leader = LeaderOf(Campaign(10, "me"));
  const auto second = Campaign(11, "you");
  Revoke(11);
  Resign(leader);
  EXPECT_EQ(End(second), "election: not leader");
}

TEST_F(ElectionTest, ACandidateThatGivesUpLeavesNoKey) {
  Campaign(10, "me");
  Campaign(11, "you")->Cancel();
  node_.Run();
  EXPECT_EQ(Keys(), "jobs/a=me");
}

TEST_F(ElectionTest, AnObserverGetsEachLeaderAndEachOfItsValues) {
  const auto observer = Observe();
  EXPECT_TRUE(observer->heard.empty());
  const LeaderKey leader = LeaderOf(Campaign(10, "me"));
  Campaign(11, "you");
  Proclaim(leader, "still me");
  Resign(leader);
  EXPECT_EQ(observer->heard,
            (std::vector<std::string>{"jobs/a=me @2", "jobs/a=still me @4", "jobs/b=you @5"}));
  Revoke(11);
  Campaign(12, "they");
  EXPECT_EQ(observer->heard.back(), "jobs/c=they @7");
  EXPECT_EQ(Observe()->heard, std::vector<std::string>{"jobs/c=they @7"});
  observer->Close();
  node_.Run();
  EXPECT_EQ(node_.hub().watcher_count(), 1U) << "that of the second observer";
}

TEST_F(ElectionTest, ASlowObserverGetsTheLatestValueLater) {
  const auto observer = Observe();
  const LeaderKey leader = LeaderOf(Campaign(10, "me"));
  observer->buffered = std::size_t{8} << 20;
  for (int i = 0; i < 5; ++i) Proclaim(leader, std::to_string(i));
  EXPECT_EQ(observer->heard.size(), 1U);
  observer->buffered = 0;
  observer->on_drained();
  node_.Run();
  EXPECT_TRUE(observer->heard.back().starts_with("jobs/a=4 ")) << observer->heard.back();
}

TEST_F(ElectionTest, AnObserverWithRequireLeaderFailsWithoutALeader) {
  const auto observer = Observe();
  node_.leads = MemberId{};
  for (int timeout = 0; timeout < 3; ++timeout) leader_watch_.Poll();
  node_.Run();
  ASSERT_TRUE(observer->end.has_value() && !observer->end->ok());
  EXPECT_EQ(observer->end->error().message, "etcdserver: no leader");
  EXPECT_EQ(node_.hub().watcher_count(), 0U);
}

}  // namespace
}  // namespace quorate::server::api
