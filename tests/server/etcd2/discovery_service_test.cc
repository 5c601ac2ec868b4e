// The discovery service, called the way bootstrapping members and etcd 2's guides call it.
#include "server/etcd2/discovery_service.h"

#include <gmock/gmock.h>

#include <memory>
#include <string>
#include <vector>

#include "tests/server/api/whole_member.h"
#include "tests/server/etcd2/test_exchange.h"

namespace quorate::server::etcd2 {
namespace {

using testing::HasSubstr;
using testing::StartsWith;
using Exchange = std::shared_ptr<TestExchange>;

class DiscoveryServiceTest : public testing::Test {
 protected:
  DiscoveryServiceTest() { RegisterDiscoveryService(pages_, member_.context); }
  ~DiscoveryServiceTest() override {
    for (const Exchange& exchange : exchanges_) exchange->Leave();
    member_.node.Run();
  }

  Exchange Begin(const std::string& method, const std::string& target, const std::string& body = "",
                 http::Headers headers = {}) {
    exchanges_.push_back(std::make_shared<TestExchange>(
        http::HttpRequest{method, target, std::move(headers), body}));
    pages_.ServeHttp(exchanges_.back());
    member_.node.Run();
    return exchanges_.back();
  }
  std::string Get(const std::string& target) { return Begin("GET", target)->ResponseText(); }
  std::string Put(const std::string& target, const std::string& body) {
    return Begin("PUT", target, body)->ResponseText();
  }
  // Registers a member as etcd's clients do.
  void Join(const std::string& id) {
    EXPECT_THAT(Put("/v2/keys/discovery/t/" + id + "?prevExist=false", "value=" + id + "%3Dhttp"),
                StartsWith("201 "));
  }

  api::WholeMember member_;
  rpc::Router pages_;
  std::vector<Exchange> exchanges_;
};

TEST_F(DiscoveryServiceTest, ATokenHasASizeAndItsMembers) {
  EXPECT_EQ(Put("/v2/keys/discovery/t/_config/size", "value=2"),
            R"(201 {"action":"set","node":{"key":"/discovery/t/_config/size","value":"2",)"
            R"("modifiedIndex":2,"createdIndex":2}})"
            "\n");
  EXPECT_EQ(Get("/v2/keys/discovery/t/_config/size?quorum=false&recursive=false&sorted=false"),
            R"(200 {"action":"get","node":{"key":"/discovery/t/_config/size","value":"2",)"
            R"("modifiedIndex":2,"createdIndex":2}})"
            "\n");
  EXPECT_EQ(Get("/v2/keys/discovery/t"),
            R"(200 {"action":"get","node":{"key":"/discovery/t","dir":true,)"
            R"("modifiedIndex":2,"createdIndex":2}})"
            "\n");
  EXPECT_EQ(Put("/v2/keys/discovery/t/1f?prevExist=false", "value=a%3Dhttp%3A%2F%2Fa%3A1"),
            R"(201 {"action":"create","node":{"key":"/discovery/t/1f","value":"a=http://a:1",)"
            R"("modifiedIndex":3,"createdIndex":3}})"
            "\n");
  const Exchange folder = Begin("GET", "/v2/keys/discovery/t/?recursive=true&sorted=true");
  EXPECT_EQ(
      folder->ResponseText(),
      R"(200 {"action":"get","node":{"key":"/discovery/t","dir":true,"nodes":[)"
      R"({"key":"/discovery/t/1f","value":"a=http://a:1","modifiedIndex":3,"createdIndex":3}],)"
      R"("modifiedIndex":2,"createdIndex":2}})"
      "\n");
  EXPECT_EQ(folder->answer->headers.Get("X-Etcd-Index"), "3");
}

TEST_F(DiscoveryServiceTest, AnEntryThatMustBeNewIsNotReplaced) {
  Join("1f");
  EXPECT_EQ(Put("/v2/keys/discovery/t/1f?prevExist=false", "value=other"),
            R"(412 {"errorCode":105,"message":"Key already exists","cause":"/discovery/t/1f",)"
            R"("index":2})"
            "\n");
  EXPECT_EQ(Put("/v2/keys/discovery/t/1f", "value=b"),
            R"(200 {"action":"set","node":{"key":"/discovery/t/1f","value":"b",)"
            R"("modifiedIndex":3,"createdIndex":2},"prevNode":{"key":"/discovery/t/1f",)"
            R"("value":"1f=http","modifiedIndex":2,"createdIndex":2}})"
            "\n");
}

TEST_F(DiscoveryServiceTest, AWaitingClientGetsOneMemberAfterTheOther) {
  Join("1f");
  Join("2a");
  const std::string wait = "/v2/keys/discovery/t?recursive=true&wait=true&waitIndex=";
  EXPECT_THAT(Get(wait + "2"), HasSubstr(R"("key":"/discovery/t/1f")"));
  EXPECT_THAT(Get(wait + "3"), HasSubstr(R"("key":"/discovery/t/2a")"));
  const Exchange waiting = Begin("GET", wait + "4");
  const Exchange from_now_on = Begin("GET", "/v2/keys/discovery/t?wait=true");
  EXPECT_EQ(waiting->ResponseText(), "waits");
  EXPECT_THAT(Put("/v2/keys/discovery/t/_config/size", "value=3"), StartsWith("201"));
  EXPECT_THAT(Put("/v2/keys/discovery/other/3b", "value=x"), StartsWith("201"));
  EXPECT_EQ(waiting->ResponseText(), "waits") << "hidden keys and other tokens do not concern it";
  Join("3b");
  EXPECT_EQ(waiting->ResponseText(),
            R"(200 {"action":"create","node":{"key":"/discovery/t/3b","value":"3b=http",)"
            R"("modifiedIndex":6,"createdIndex":6}})"
            "\n");
  EXPECT_EQ(from_now_on->ResponseText(), waiting->ResponseText());
  EXPECT_EQ(member_.node.hub().watcher_count(), 0U);
}

// etcd's watch fails when its history is gone; a new cluster would then not form.
TEST_F(DiscoveryServiceTest, ACompactionHidesNoMember) {
  Join("1f");
  Join("2a");
  etcdserverpb::CompactionRequest compaction;
  compaction.set_revision(3);
  EXPECT_EQ(member_.Call("/etcdserverpb.KV/Compact", compaction), "ok");
  EXPECT_THAT(Get("/v2/keys/discovery/t/1f?wait=true&waitIndex=2"),
              HasSubstr(R"("value":"1f=http")"));
}

TEST_F(DiscoveryServiceTest, AClientThatLeavesIsNotWaitedForAnyLonger) {
  const Exchange waiting = Begin("GET", "/v2/keys/discovery/t?wait=true");
  EXPECT_EQ(member_.node.hub().watcher_count(), 1U);
  waiting->Leave();
  member_.node.Run();
  EXPECT_EQ(member_.node.hub().watcher_count(), 0U);
  EXPECT_EQ(waiting->ResponseText(), "waits");
}

TEST_F(DiscoveryServiceTest, NewAnswersWithTheUrlOfAFreshToken) {
  const auto make = [this](const std::string& query) {
    return Begin("GET", "/new" + query, "", {{"Host", "h:2379"}})->ResponseText();
  };
  const std::string told = make("?size=5");
  const std::string begin = "200 http://h:2379";
  ASSERT_THAT(told, testing::MatchesRegex(begin + "/v2/keys/discovery/[0-9a-f]{32}"));
  EXPECT_THAT(Get(told.substr(begin.size()) + "/_config/size"), HasSubstr(R"("value":"5")"));
  const std::string other = make("");
  EXPECT_NE(other, told);
  EXPECT_THAT(Get(other.substr(begin.size()) + "/_config/size"), HasSubstr(R"("value":"3")"));
  EXPECT_THAT(make("?size=many"), StartsWith("400 invalid size"));
  EXPECT_THAT(make("?size=0"), StartsWith("400 invalid size"));
}

TEST_F(DiscoveryServiceTest, TheFolderOfEtcdsDocumentationWorksToo) {
  EXPECT_THAT(Put("/v2/keys/_etcd/registry/t/_config/size", "value=3"), StartsWith("201"));
  EXPECT_THAT(Get("/v2/keys/_etcd/registry/t/_config"),
              HasSubstr(R"("nodes":[{"key":"/_etcd/registry/t/_config/size")"));
  EXPECT_THAT(Get("/v2/keys/discovery/t"), StartsWith("404"));
}

TEST_F(DiscoveryServiceTest, TheRestOfEtcd2sKeysIsRefused) {
  EXPECT_EQ(Get("/v2/keys/discovery/t/1f"),
            R"(404 {"errorCode":100,"message":"Key not found","cause":"/discovery/t/1f","index":1})"
            "\n");
  for (const char* path : {"/v2/keys/discovery/", "/v2/keys/discovery/_t",
                           "/v2/keys/discovery/t/_x", "/v2/keys/discovery/t/_config/y",
                           "/v2/keys/discovery/t/a/b", "/v2/keys/discovery/t/_config/size/z"}) {
    EXPECT_THAT(Put(path, "value=1"), StartsWith("404 {\"errorCode\":100")) << path;
  }
  EXPECT_THAT(Put("/v2/keys/discovery/../t", "value=1"), StartsWith("307"));
  EXPECT_EQ(Get("/v2/keys/other"), "404 404 page not found\n");
  EXPECT_THAT(Put("/v2/keys/discovery/t", "value=1"), StartsWith("403 {\"errorCode\":102"));
  EXPECT_THAT(Put("/v2/keys/discovery/t/1f", "value=1&ttl=5"),
              HasSubstr(R"(\"ttl\" is not supported by a discovery service)"));
  EXPECT_THAT(Put("/v2/keys/discovery/t/1f?prevExist=true", "value=1"), StartsWith("400"));
  EXPECT_THAT(Put("/v2/keys/discovery/t/_config/size", "value=three"),
              HasSubstr("expected the number of members"));
  EXPECT_THAT(Put("/v2/keys/discovery/t/1f", "value=%"), StartsWith("400 {\"errorCode\":210"));
  EXPECT_THAT(Get("/v2/keys/discovery/t?waitIndex=x"), StartsWith("400 {\"errorCode\":203"));
  EXPECT_EQ(Begin("DELETE", "/v2/keys/discovery/t")->answer->status, 405);
}

// etcd's client tries again forever after status 500, so a missing permission must not be one.
TEST_F(DiscoveryServiceTest, UsersNeedTheirPermissionHereToo) {
  member_.EnableAuth();
  const auto ask = [this](const std::string& token) {
    const http::Headers headers =
        token.empty() ? http::Headers() : http::Headers{{"Authorization", token}};
    return Begin("PUT", "/v2/keys/discovery/t/1f", "value=1", headers)->ResponseText();
  };
  const std::string refusal =
      R"(401 {"errorCode":110,"message":"The request requires user authentication",)"
      R"("cause":"Insufficient credentials","index":0})"
      "\n";
  EXPECT_EQ(ask(""), refusal);
  EXPECT_EQ(ask("Basic cm9vdDpyb290"), refusal);
  EXPECT_EQ(ask(member_.Login("nobody")), refusal);
  EXPECT_THAT(ask(member_.Login("root")), StartsWith("201"));
}

TEST_F(DiscoveryServiceTest, WithoutALeaderTheClientIsToldToRetry) {
  member_.node.refuses = true;
  EXPECT_EQ(Put("/v2/keys/discovery/t/1f", "value=1"),
            R"(500 {"errorCode":300,"message":"Raft Internal Error",)"
            R"("cause":"etcdserver: request timed out","index":0})"
            "\n");
}

}  // namespace
}  // namespace quorate::server::etcd2
