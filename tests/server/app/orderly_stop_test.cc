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
