// Bounds of docs/reference/limits.md that only a whole member shows.

#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <future>

#include "foundation/base/base64.h"
#include "foundation/base/mutex.h"
#include "foundation/http/http_client.h"
#include "foundation/net/endpoint.h"
#include "foundation/net/event_loop.h"
#include "proto/rpc.pb.h"
#include "tests/server/app/members.h"
#include "tests/support/wait.h"

namespace quorate::test {
namespace {

using etcdclient::Stream;
using std::chrono::milliseconds;

class LimitsTest : public testing::Test {
 protected:
  void SetUp() override {
    members_.Start("a", {"a"});
    ASSERT_TRUE(members_.AwaitHealthy("a")) << members_.Log("a");
    client_ = members_.Connect({"a"});
  }

  Members members_{{"a"}};
  std::unique_ptr<etcdclient::Client> client_;
};

class Snapshots {
 public:
  Snapshots(etcdclient::Client& client, std::string endpoint)
      : client_(client), endpoint_(std::move(endpoint)) {}

  Stream& Ask() {
    etcdclient::CallOptions options;
    options.endpoint = endpoint_;
    auto stream = client_.Open(etcdclient::kSnapshot, options);
    EXPECT_TRUE(stream.ok()) << stream.error().message;
    EXPECT_TRUE((*stream)->Write(etcdserverpb::SnapshotRequest()).ok());
    streams_.push_back(std::move(stream).value());
    return *streams_.back();
  }
  // Looks once at each that was not refused before.
  void CollectRefusals() {
    for (auto& stream : streams_) {
      if (stream == nullptr) continue;
      const auto read = stream->Next(response_, milliseconds(0));
      if (read.ok()) continue;
      refusals.push_back(read.error());
      stream.reset();
    }
  }
  Result<Stream::Read> Read(std::size_t i) {
    return streams_[i]->Next(response_, std::chrono::seconds(20));
  }
  void Leave(std::size_t i) { streams_[i].reset(); }

  std::vector<Error> refusals;

 private:
  etcdclient::Client& client_;
  const std::string endpoint_;
  etcdserverpb::SnapshotResponse response_;
  std::vector<std::unique_ptr<Stream>> streams_;
};

// Two readers that do not read keep the two threads for snapshots to clients, for a minute at most;
// 1,024 wait behind them.
TEST_F(LimitsTest, SnapshotsToClientsWaitInALineThatEnds) {
  for (int i = 0; i < 16; ++i)
    ASSERT_EQ(Put(*client_, "k" + std::to_string(i), std::string(1'400'000, 'v')), "");
  Snapshots snapshots(*client_, members_.Endpoint("a"));
  for (std::size_t i = 0; i < 2; ++i) {
    snapshots.Ask();
    ASSERT_TRUE(snapshots.Read(i).ok());
  }
  for (int i = 0; i < 1024; ++i) snapshots.Ask();
  for (int i = 0; i < 3; ++i) snapshots.Ask();
  EXPECT_TRUE(WaitFor([&] {
    snapshots.CollectRefusals();
    return snapshots.refusals.size() == 3;
  })) << snapshots.refusals.size();
  for (const Error& refusal : snapshots.refusals) {
    EXPECT_EQ(refusal.code, Code::kResourceExhausted);
    EXPECT_EQ(refusal.message, "too many snapshots at once; try again");
  }
  EXPECT_EQ(Get(*client_, "k0").size(), 1'400'000U) << "everybody else is served";
  // The line moves when somebody leaves.
  snapshots.Leave(0);
  EXPECT_EQ(snapshots.Read(2).value(), Stream::Read::kMessage);
}

// Those two kept the threads for everything else as well: no member that lagged behind was sent a
// snapshot, as long as the two clients stayed.
TEST(StalledSnapshotsTest, HoldUpNothingThatTheMemberDoesForOthers) {
  const std::vector<std::string> names = {"a", "b", "c"};
  const std::vector<std::string> flags = {"--snapshot-count=10", "--snapshot-catchup-entries=1"};
  Members members({"a", "b", "c"});
  for (const std::string& name : names) members.Start(name, names, flags);
  for (const std::string& name : names) ASSERT_TRUE(members.AwaitHealthy(name));
  const std::string leader = members.AwaitLeader(names);
  ASSERT_NE(leader, "");
  const std::string late = leader == "a" ? "b" : "a";
  const auto client = members.Connect({leader});
  for (int i = 0; i < 16; ++i)
    ASSERT_EQ(Put(*client, "k" + std::to_string(i), std::string(1'400'000, 'v')), "");
  Snapshots stalled(*client, members.Endpoint(leader));
  for (std::size_t i = 0; i < 2; ++i) {
    stalled.Ask();
    ASSERT_TRUE(stalled.Read(i).ok());
  }
  members.Kill(late);
  ASSERT_TRUE(members.WriteUntilCompacted({leader})) << members.Log(leader);
  ASSERT_EQ(Put(*client, "later", "v"), "");
  members.Start(late, names, flags);
  ASSERT_TRUE(members.AwaitHealthy(late)) << members.Log(late);
  EXPECT_EQ(Get(*members.Connect({late}), "later"), "v");
  EXPECT_NE(members.Log(late).find("applied snapshot"), std::string::npos) << members.Log(late);
}

std::string StateIn(const std::string& status) {
  const std::string mark = "\"state\":\"";
  const std::size_t begin = status.find(mark);
  if (begin == std::string::npos) return "";
  return status.substr(begin + mark.size(),
                       status.find('"', begin + mark.size()) - begin - mark.size());
}

TEST_F(LimitsTest, OfThoseWhoWaitForAStateTheSixtyFifthIsAnsweredAtOnce) {
  ASSERT_TRUE(WaitFor([&] {
    return members_.Http("a", "/quorate/status").find("not_decided") == std::string::npos;
  }));
  const std::string state = StateIn(members_.Http("a", "/quorate/status"));
  ASSERT_NE(state, "");
  net::EventLoop loop("client");
  loop.Start();
  Mutex mutex;
  std::vector<std::string> answers;
  const auto count = [&] {
    MutexLock lock(mutex);
    return answers.size();
  };
  {
    http::HttpClient http(loop, {});
    const auto endpoint = net::ParseUrl(members_.Endpoint("a"));
    ASSERT_TRUE(endpoint.ok()) << endpoint.error().message;
    for (int i = 0; i < 65; ++i) {
      http.Fetch(*endpoint, {"GET", "/quorate/status?since=" + state, {}, ""},
                 std::chrono::seconds(60), 1 << 20, [&](const Result<http::HttpResponse>& answer) {
                   MutexLock lock(mutex);
                   answers.push_back(answer.ok() ? StateIn(answer->body) : answer.error().message);
                 });
    }
    ASSERT_TRUE(WaitFor([&] { return count() == 1; }));
    EXPECT_TRUE(client_->MemberAdd({"http://127.0.0.1:1"}, true).ok());
    EXPECT_TRUE(WaitFor([&] { return count() == 65; }));
  }
  EXPECT_EQ(std::count(answers.begin(), answers.end(), state), 1);
}

Result<http::HttpResponse> Ask(const std::string& url, http::HttpRequest request) {
  net::EventLoop loop("client");
  loop.Start();
  http::HttpClient client(loop, {});
  std::promise<Result<http::HttpResponse>> answer;
  client.Fetch(net::ParseUrl(url).value(), std::move(request), std::chrono::seconds(30), 1 << 20,
               [&answer](Result<http::HttpResponse> got) { answer.set_value(std::move(got)); });
  return answer.get_future().get();
}

// A response of this size refers to the record cache instead of containing the values.
TEST_F(LimitsTest, ALargeListOfCachedValuesIsCompleteInGrpcAndJson) {
  const auto value = [](int i) { return std::string(20'000, 'v') + std::to_string(i); };
  for (int i = 0; i < 20; ++i) ASSERT_EQ(Put(*client_, "k" + std::to_string(10 + i), value(i)), "");
  etcdserverpb::RangeRequest request;
  request.set_key("k");
  request.set_range_end("l");
  const auto list = client_->Range(request);
  ASSERT_TRUE(list.ok()) << list.error().message;
  ASSERT_EQ(list->kvs_size(), 20);
  EXPECT_EQ(list->count(), 20);
  const auto json = Ask(members_.Endpoint("a"),
                        {"POST", "/v3/kv/range", {}, R"({"key":"aw==","range_end":"bA=="})"});
  ASSERT_TRUE(json.ok()) << json.error().message;
  for (int i = 0; i < 20; ++i) {
    EXPECT_TRUE(list->kvs(i).value() == value(i)) << i;
    EXPECT_NE(json->body.find(EncodeBase64(value(i))), std::string::npos) << i;
  }
}

// CVE-2025-61726: a query with very many parts took far more memory than its bytes.
TEST_F(LimitsTest, AQueryOfAMegabyteIsAnsweredOrRefused) {
  const auto health = [this](std::size_t bytes) {
    std::string target = "/health?";
    while (target.size() < bytes) target += "a=b&";
    return Ask(members_.Endpoint("a"), {"GET", target, {}, ""});
  };
  const auto served = health(1'000'000);
  ASSERT_TRUE(served.ok()) << served.error().message;
  EXPECT_EQ(served->body, R"({"health":"true","reason":""})");
  const auto refused = health(1 << 20);
  ASSERT_TRUE(refused.ok()) << refused.error().message;
  EXPECT_EQ(refused->status, 431);
}

// Anybody who reaches the peer port could send any number of bytes there, and etcd kept them all.
TEST_F(LimitsTest, AQuestionAboutALeaseIsShort) {
  for (const char* path : {"/leases", "/leases/internal"}) {
    const auto status = [&](std::size_t bytes) {
      const auto answer = Ask(members_.PeerUrl("a"), {"POST", path, {}, std::string(bytes, 'x')});
      return answer.ok() ? std::to_string(answer->status) + " " + answer->body
                         : answer.error().message;
    };
    EXPECT_EQ(status((64 << 10) + 1), "413 request body too large\n");
    EXPECT_EQ(status(64 << 10), "404 etcdserver: requested lease not found\n");
  }
}

TEST(KeepAliveBurstTest, TheLeaderAndAFollowerAnswerAllRequestsInOrder) {
  constexpr int kRequests = 20'000;
  Members members({"a", "b"});
  for (const std::string name : {"a", "b"}) members.Start(name, {"a", "b"});
  for (const std::string name : {"a", "b"}) {
    ASSERT_TRUE(members.AwaitHealthy(name)) << members.Log(name);
    const auto client = members.Connect({name});
    const auto stream = client->Open(etcdclient::kLeaseKeepAlive, {});
    ASSERT_TRUE(stream.ok()) << stream.error().message;
    etcdserverpb::LeaseKeepAliveRequest request;
    for (int id = 1; id <= kRequests; ++id) {
      request.set_id(id);
      ASSERT_TRUE((*stream)->Write(request).ok()) << id;
    }
    etcdserverpb::LeaseKeepAliveResponse response;
    for (int id = 1; id <= kRequests; ++id) {
      ASSERT_TRUE((*stream)->Next(response, std::chrono::seconds(20)).ok()) << id;
      ASSERT_EQ(response.id(), id);
    }
  }
}

}  // namespace
}  // namespace quorate::test
