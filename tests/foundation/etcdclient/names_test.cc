// The client with endpoints that are host names, against a real etcd. This program replaces
// getaddrinfo for names that end in ".test"; host_names_test.py uses the real one.
#include <dlfcn.h>
#include <gmock/gmock.h>
#include <netdb.h>

#include <atomic>
#include <chrono>
#include <string_view>

#include "foundation/etcdclient/client.h"
#include "foundation/etcdclient/outage.h"
#include "foundation/etcdclient/pipeline.h"
#include "tests/peers/etcd.h"
#include "tests/peers/minio.h"
#include "tests/support/wait.h"

namespace {

std::atomic<const char*> address_of_db{nullptr};  // of db.test; null: it does not exist
std::atomic<int> lookups_of_db{0};
std::atomic<bool> slow_lookups_end{false};

}  // namespace

// NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name): glibc's are reserved names
extern "C" int getaddrinfo(const char* name, const char* service, const addrinfo* hints,
                           addrinfo** found) {
  static const auto real =
      reinterpret_cast<decltype(&getaddrinfo)>(dlsym(RTLD_NEXT, "getaddrinfo"));
  const std::string_view host = name == nullptr ? "" : name;
  if (!host.ends_with(".test")) return real(name, service, hints, found);
  if (host == "slow.test") {
    slow_lookups_end.wait(false);
    return EAI_AGAIN;
  }
  if (host != "db.test") return EAI_NONAME;
  ++lookups_of_db;
  const char* const address = address_of_db;
  return address == nullptr ? EAI_NONAME : real(address, service, hints, found);
}

namespace quorate::etcdclient {
namespace {

using std::chrono::seconds;
using testing::HasSubstr;

class NamesTest : public testing::Test {
 protected:
  void SetUp() override {
    if (test::Part("etcd").empty()) FAIL() << test::kNoEtcd;
    etcd_ = std::make_unique<test::EtcdServer>(test::Part("etcd"));
    ASSERT_TRUE(etcd_->AwaitHealthy()) << etcd_->Log();
    address_of_db = "127.0.0.1";
    lookups_of_db = 0;
    slow_lookups_end = false;
  }

  void TearDown() override {
    slow_lookups_end = true;
    slow_lookups_end.notify_all();
  }

  std::string At(const std::string& host) const {
    const std::string endpoint = etcd_->endpoint();
    return host + endpoint.substr(endpoint.rfind(':'));
  }

  std::unique_ptr<test::EtcdServer> etcd_;
};

TEST_F(NamesTest, ConnectsToANameThatOnlyTheSystemsResolverKnows) {
  const Options options{.endpoints = {At("127.1")}};
  const auto value = MakeClient(options).value()->Get("k");
  EXPECT_TRUE(value.ok()) << value.error().message;
  EXPECT_TRUE(MakePipeline(options, 2).ok());
}

TEST_F(NamesTest, StatusOfAllGetsAnAnswerBehindASlowAndAnUnknownName) {
  const auto client = MakeClient({.endpoints = {At("db.test")}}).value();
  const auto answers = client->StatusOfAll({At("slow.test"), At("typo.test"), At("db.test")},
                                           {.timeout = seconds(2)});
  ASSERT_EQ(answers.size(), 3U);
  EXPECT_EQ(answers[0].error().code, Code::kDeadlineExceeded);
  EXPECT_THAT(answers[0].error().message, HasSubstr("DNS resolution failed: lookup slow.test"));
  EXPECT_EQ(answers[1].error().code, Code::kUnavailable);
  EXPECT_THAT(answers[1].error().message, HasSubstr("lookup typo.test: no such host"));
  EXPECT_TRUE(answers[2].ok()) << answers[2].error().message;
}

TEST_F(NamesTest, StatusOfAllFollowsANameThatAppearsAndMoves) {
  const auto client = MakeClient({.endpoints = {At("db.test")}}).value();
  const auto outcome = [&] {
    const auto answer = client->StatusOfAll({At("db.test")}, {}).front();
    return answer.ok() ? "ok" : answer.error().message;
  };
  address_of_db = nullptr;
  EXPECT_THAT(outcome(), HasSubstr("no such host"));
  address_of_db = "127.0.0.2";
  EXPECT_TRUE(test::WaitFor([&] { return outcome().find("refused") != std::string::npos; }));
  address_of_db = "127.0.0.1";
  EXPECT_TRUE(test::WaitFor([&] { return outcome() == "ok"; }));
}

TEST_F(NamesTest, ReconnectsToTheKnownAddressUntilALookupFindsAnother) {
  const auto client = MakeClient({.endpoints = {At("db.test")}}).value();
  ASSERT_TRUE(client->Get("k").ok());
  address_of_db = nullptr;
  etcd_->Kill();
  ASSERT_TRUE(test::WaitFor(
      [&] { return !client->Range({}, {.one_round = true}).ok() && lookups_of_db > 1; }));
  etcd_->Restart();
  EXPECT_TRUE(test::WaitFor([&] { return client->Get("k").ok(); }));

  address_of_db = "127.0.0.2";  // so the server that is connected is another one
  EXPECT_TRUE(test::WaitFor([&] { return !client->StatusOfAll({At("db.test")}, {})[0].ok(); }));
}

TEST_F(NamesTest, AWriteToAnUnknownNameIsKnownNotToHaveBeenSent) {
  const auto client = MakeClient({.endpoints = {At("typo.test")}}).value();
  etcdserverpb::PutRequest request;
  request.set_key("k");
  EXPECT_EQ(client->Put(request, {.one_round = true}).error().reason, kReasonNotSent);
}

}  // namespace
}  // namespace quorate::etcdclient
