// The members as etcd 2 and etcd 3.4 listed them at /v2/members.
#include "server/etcd2/members_handler.h"

#include <gmock/gmock.h>

#include <memory>
#include <string>

#include "tests/server/api/local_node.h"
#include "tests/server/etcd2/test_exchange.h"

namespace quorate::server::etcd2 {
namespace {

class MembersHandlerTest : public testing::Test {
 protected:
  MembersHandlerTest() {
    node_.Fill(context_);
    node_.AddMember(0x1f);
    node_.AddMember(0x2a);
    RegisterMembersHandler(pages_, context_);
  }

  http::HttpResponse Ask(const std::string& path, const std::string& method = "GET") {
    const auto exchange = std::make_shared<TestExchange>(http::HttpRequest{method, path, {}, ""});
    pages_.ServeHttp(exchange);
    return exchange->answer.value();
  }

  api::LocalNode node_;
  api::State context_;
  rpc::Router pages_;
};

constexpr const char* kFirst = R"({"id":"1f","name":"","peerURLs":["http://m:1"],"clientURLs":[]})";

TEST_F(MembersHandlerTest, ListsTheMembersInEtcd2sForm) {
  const http::HttpResponse answer = Ask("/v2/members");
  EXPECT_EQ(answer.status, 200);
  EXPECT_EQ(answer.body,
            std::string(R"({"members":[)") + kFirst +
                R"(,{"id":"2a","name":"","peerURLs":["http://m:1"],"clientURLs":[]}]})" + "\n");
  EXPECT_EQ(answer.headers.Get("Content-Type"), "application/json");
  EXPECT_EQ(answer.headers.Get("X-Etcd-Cluster-ID"), "7");
  EXPECT_EQ(Ask("/v2/members/").body, answer.body);
}

TEST_F(MembersHandlerTest, NamesTheLeader) {
  node_.leads = MemberId{0x1f};
  EXPECT_EQ(Ask("/v2/members/leader").body, std::string(kFirst) + "\n");
  node_.leads = MemberId{};
  const http::HttpResponse none = Ask("/v2/members/leader");
  EXPECT_EQ(none.status, 503);
  EXPECT_EQ(none.body, R"({"message":"During election"})");
}

TEST_F(MembersHandlerTest, ChangesNothing) {
  for (const char* method : {"POST", "PUT", "DELETE"}) {
    const http::HttpResponse refusal = Ask("/v2/members/1f", method);
    EXPECT_EQ(refusal.status, 405);
    EXPECT_EQ(refusal.headers.Get("Allow"), "GET");
  }
  EXPECT_EQ(Ask("/v2/members/1f").status, 404);
}

}  // namespace
}  // namespace quorate::server::etcd2
