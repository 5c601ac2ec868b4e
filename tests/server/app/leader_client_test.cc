#include "server/peerclient/leader_client.h"

#include <gtest/gtest.h>

#include <atomic>
#include <future>

#include "tests/support/wait.h"

namespace quorate::server::app {
namespace {

using std::chrono::milliseconds;
using Urls = std::optional<std::vector<std::string>>;

// A cluster whose leader the test chooses. Requests to the leader go to `answer`.
class LeaderClientTest : public testing::Test {
 protected:
  LeaderClientTest() { loop_.Start(); }
  ~LeaderClientTest() override { loop_.Stop(); }

  std::future<Result<std::string>> Ask(milliseconds patience = std::chrono::seconds(30)) {
    client_.emplace(peerclient::LeaderClient::Parts{
        .loop = &loop_,
        .leader_urls = [this]() -> Urls {
          ++looks_;
          if (leader_ == 0) return std::nullopt;
          return std::vector<std::string>{"http://" + std::to_string(leader_)};
        },
        .post =
            [this](const std::vector<std::string>& urls,
                   const peerclient::LeaderClient::Request& request,
                   const peerclient::LeaderClient::Answered& done) {
              done(answer(urls[0], request.path + request.body));
            },
        .stopped = [this] { return stopped_.load(); },
        .patience = patience});
    auto told = std::make_shared<std::promise<Result<std::string>>>();
    client_->Ask({"/leases", "7", ""},
                 [told](Result<std::string> result) { told->set_value(std::move(result)); });
    return told->get_future();
  }

  net::EventLoop loop_{"peer"};
  std::atomic<int> leader_{0};
  std::atomic<int> looks_{0};
  std::atomic<bool> stopped_{false};
  std::function<Result<std::string>(const std::string& url, const std::string& question)> answer =
      [](const std::string& url, const std::string& question) { return url + question; };
  std::optional<peerclient::LeaderClient> client_;
};

// Regression: a keep-alive during an election ended the whole stream, which lost a lock although
// its lease was alive.
TEST_F(LeaderClientTest, ARequestWaitsForTheNextLeader) {
  auto told = Ask();
  ASSERT_TRUE(test::WaitFor([&] { return looks_ >= 3; }));
  leader_ = 2;
  EXPECT_EQ(told.get().value(), "http://2/leases7");
}

TEST_F(LeaderClientTest, RetriesWhenTheLeaderWasJustDeposed) {
  leader_ = 1;
  answer = [this](const std::string& url, const std::string&) -> Result<std::string> {
    if (url != "http://1") return url;
    leader_ = 2;
    return Error{Code::kUnknown, "not a primary lessor"};
  };
  EXPECT_EQ(Ask().get().value(), "http://2");
}

TEST_F(LeaderClientTest, TheLeadersRejectionIsReturned) {
  leader_ = 1;
  for (const Code code : {Code::kNotFound, Code::kFailedPrecondition}) {
    answer = [code](const std::string&, const std::string&) { return Error{code, "no"}; };
    EXPECT_EQ(Ask().get().error().code, code);
  }
}

TEST_F(LeaderClientTest, ATimeoutSaysWhatWasMissing) {
  EXPECT_EQ(Ask(milliseconds(1)).get().error().message, "etcdserver: no leader");
  leader_ = 1;
  answer = [](const std::string&, const std::string&) { return Error{Code::kUnavailable, "gone"}; };
  EXPECT_EQ(Ask(milliseconds(1)).get().error().message, "etcdserver: request timed out");
  stopped_ = true;
  EXPECT_EQ(Ask().get().error().message, "etcdserver: server stopped");
}

}  // namespace
}  // namespace quorate::server::app
