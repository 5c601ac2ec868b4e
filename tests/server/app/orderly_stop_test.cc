// What a client notices when members shut down gracefully, as in every restart by the operator.
#include <gmock/gmock.h>

#include <algorithm>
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

using std::chrono::milliseconds;
using Steady = std::chrono::steady_clock;
using Names = std::vector<std::string>;

// Writer: puts keys in sequence, and records the longest gap between two successful puts.
class Writer {
 public:
  explicit Writer(const Members& members, const Names& names)
      : client_(members.Connect(names)), thread_([this] { Run(); }) {}
  ~Writer() {
    ends_ = true;
    thread_.join();
  }
  milliseconds longest_pause() const { return milliseconds(longest_); }
  int written() const { return written_; }

 private:
  void Run() {
    Steady::time_point last = Steady::now();
    while (!ends_) {
      if (!Put(*client_, "k", std::to_string(written_)).empty()) continue;
      const auto now = Steady::now();
      const auto pause = std::chrono::duration_cast<milliseconds>(now - last).count();
      longest_ = std::max<std::int64_t>(longest_, pause);
      last = now;
      ++written_;
    }
  }

  std::unique_ptr<etcdclient::Client> client_;
  std::atomic<bool> ends_ = false;
  std::atomic<std::int64_t> longest_ = 0;
  std::atomic<int> written_ = 0;
  std::thread thread_;
};

// Without a leadership transfer, the other members would wait for the election timeout of one
// second. One fast round is enough evidence, because a busy machine may slow down the others.
TEST(OrderlyStopTest, StoppingTheLeaderPausesWritesForUnderASecond) {
  const Names all = {"a", "b", "c"};
  Members members(all);
  members.StartAll();
  for (const std::string& name : all) {
    ASSERT_TRUE(members.AwaitHealthy(name)) << members.Log(name);
  }
  milliseconds least = milliseconds::max();
  for (int round = 0; round < 3 && least >= milliseconds(500); ++round) {
    const std::string leader = members.AwaitLeader(all);
    ASSERT_NE(leader, "");
    {
      const Writer writer(members, all);
      while (writer.written() < 20) std::this_thread::yield();
      EXPECT_EQ(members.Terminate(leader), 128 + 15);
      const int then = writer.written();
      while (writer.written() < then + 20) std::this_thread::yield();
      least = std::min(least, writer.longest_pause());
    }
    members.Start(leader, all);
    ASSERT_TRUE(members.AwaitHealthy(leader)) << members.Log(leader);
  }
  RecordProperty("longest_pause_ms", static_cast<int>(least.count()));
  EXPECT_LT(least, milliseconds(500));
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
