// What a client notices when members shut down gracefully, as in every restart by the operator.
#include <gmock/gmock.h>

#include <atomic>
#include <chrono>
#include <future>
#include <string>
#include <thread>
#include <vector>

#include "tests/server/app/members.h"
#include "tests/support/wait.h"

namespace quorate::test {
namespace {

using Names = std::vector<std::string>;

// Writer: puts keys in sequence, and counts the successful puts.
class Writer {
 public:
  explicit Writer(const Members& members, const Names& names)
      : client_(members.Connect(names)), thread_([this] { Run(); }) {}
  ~Writer() {
    ends_ = true;
    thread_.join();
  }
  int written() const { return written_; }

 private:
  void Run() {
    while (!ends_) {
      if (Put(*client_, "k", std::to_string(written_)).empty()) ++written_;
    }
  }

  std::unique_ptr<etcdclient::Client> client_;
  std::atomic<bool> ends_ = false;
  std::atomic<int> written_ = 0;
  std::thread thread_;
};

// The election timeout is longer than the test waits, so only a leadership transfer can pass it.
TEST(OrderlyStopTest, WritesContinueWithoutAnElectionTimeoutWhenTheLeaderStops) {
  const Names all = {"a", "b", "c"};
  Members members(all);
  for (const std::string& name : all) members.Start(name, all, {"--election-timeout=50000"});
  for (const std::string& name : all) {
    ASSERT_TRUE(members.AwaitHealthy(name)) << members.Log(name);
  }
  const std::string leader = members.AwaitLeader(all);
  ASSERT_NE(leader, "");
  const Writer writer(members, all);
  const auto writes_continue = [&] {
    const int goal = writer.written() + 20;
    return WaitFor([&] { return writer.written() >= goal; }, std::chrono::seconds(25));
  };
  ASSERT_TRUE(writes_continue());
  EXPECT_EQ(members.Terminate(leader), 128 + 15);
  EXPECT_TRUE(writes_continue()) << members.Log(leader);
}

TEST(OrderlyStopTest, NoCallFailsOnTheOtherMembersWhenTheLeaderStops) {
  const Names all = {"a", "b", "c"};
  Members members(all);
  members.StartAll();
  const std::string leader = members.AwaitLeader(all);
  ASSERT_NE(leader, "");
  std::atomic<int> answered = 0;
  std::vector<std::jthread> clients;
  for (std::size_t i = 0; i < 4 * all.size(); ++i) {
    const std::string& name = all[i % all.size()];
    if (name == leader) continue;
    ASSERT_TRUE(members.AwaitHealthy(name));
    etcdserverpb::TxnRequest txn;  // a client repeats no transaction, not even one that only reads
    if (i % 2 == 0) {
      txn.add_success()->mutable_request_put()->set_key("k");
    } else {
      txn.add_success()->mutable_request_range()->set_key("k");
    }
    clients.emplace_back(
        [&answered, txn, client = members.Connect({name})](const std::stop_token& stop) {
          for (; !stop.stop_requested(); ++answered) {
            const auto response = client->Txn(txn, {.one_round = true, .require_leader = true});
            ASSERT_TRUE(response.ok()) << response.error().message;
          }
        });
  }
  ASSERT_TRUE(WaitFor([&] { return answered > 100; }));
  EXPECT_EQ(members.Terminate(leader), 128 + 15);
  EXPECT_TRUE(WaitFor([&, goal = answered + 100] { return answered > goal; }));
}

// The leader is paused, so a put at a follower runs until the test resumes it.
class RunningPutTest : public testing::Test {
 protected:
  void SetUp() override {
    for (const std::string& name : all_) members_.Start(name, all_, {"--election-timeout=50000"});
    const std::string leader = members_.AwaitLeader(all_);
    ASSERT_NE(leader, "");
    for (const std::string& name : all_) ASSERT_TRUE(members_.AwaitHealthy(name));
    leader_ = leader;
    follower_ = leader == "a" ? "b" : "a";
    members_.Stop(leader_);
    put_ = std::async(std::launch::async,
                      [this] { return Put(*members_.Connect({follower_}), "k", "v"); });
    ASSERT_TRUE(WaitFor([&] {
      return members_.Metrics(follower_).find("etcd_server_proposals_pending 1") !=
             std::string::npos;
    }));
  }

  const Names all_ = {"a", "b", "c"};
  Members members_{all_};
  std::string leader_;
  std::string follower_;
  std::future<std::string> put_;
};

TEST_F(RunningPutTest, AStoppingFollowerFinishesIt) {
  auto exit = std::async(std::launch::async, [&] { return members_.Terminate(follower_); });
  ASSERT_TRUE(WaitFor([&] { return members_.Metrics(follower_).empty(); }));
  members_.Continue(leader_);
  EXPECT_EQ(put_.get(), "");
  EXPECT_EQ(exit.get(), 128 + 15);
}

TEST_F(RunningPutTest, AFollowerWithoutAQuorumFailsItAndStops) {
  EXPECT_EQ(members_.Terminate(follower_), 128 + 15);
  EXPECT_THAT(put_.get(), testing::HasSubstr("etcdserver: server stopped"));
}

TEST(OrderlyStopTest, AStreamedRangeEndsWithAnErrorThatClientsRetry) {
  Members members({"a"});
  members.StartAll();
  ASSERT_TRUE(members.AwaitHealthy("a")) << members.Log("a");
  const auto client = members.Connect({"a"});
  for (int i = 0; i < 64; ++i) {
    ASSERT_EQ(Put(*client, "k" + std::to_string(i), std::string(1 << 20, 'v')), "");
  }
  auto stream = client->Open(etcdclient::kRangeStream, {});
  ASSERT_TRUE(stream.ok());
  etcdserverpb::RangeRequest request;
  request.set_key("k");
  request.set_range_end("l");
  ASSERT_TRUE((*stream)->Write(request).ok());
  ASSERT_TRUE((*stream)->CloseWrites().ok());
  etcdserverpb::RangeStreamResponse page;
  Result<etcdclient::Stream::Read> read = (*stream)->Next(page, std::nullopt);
  ASSERT_TRUE(read.ok());

  // The member reads no further while its client does not.
  auto exit = std::async(std::launch::async, [&] { return members.Terminate("a"); });
  request.set_count_only(true);
  ASSERT_TRUE(WaitFor([&] { return !client->Range(request, {.one_round = true}).ok(); }));
  while (read.ok() && *read == etcdclient::Stream::Read::kMessage) {
    read = (*stream)->Next(page, std::nullopt);
  }
  ASSERT_FALSE(read.ok());
  EXPECT_EQ(read.error(),
            (Error{Code::kUnavailable, "the server is stopping; connect to another member"}));
  EXPECT_EQ(exit.get(), 128 + 15);
}

}  // namespace
}  // namespace quorate::test
