#include "server/listeners/peer_port.h"

#include <gtest/gtest.h>

#include <future>

#include "foundation/http/http_client.h"
#include "foundation/net/endpoint.h"
#include "foundation/net/listener.h"

namespace quorate::server::app {
namespace {

// A peer port on loopback whose member is still bootstrapping.
class PeerPortTest : public testing::Test {
 protected:
  PeerPortTest() {
    net::ListenOptions listen;
    listen.endpoint.host = "127.0.0.1";
    listener_ = net::Listener::Bind({&loop_}, listen).value();
    loop_.Start();
    listener_->Start([this](std::shared_ptr<net::Connection> connection) {
      server_.Serve(std::move(connection));
    });
  }
  ~PeerPortTest() override {
    listener_->Stop();
    server_.Drain(std::chrono::milliseconds(0));
    loop_.Stop();
  }

  std::future<Result<http::HttpResponse>> Ask(const std::string& path, bool forms_anew) {
    http::HttpRequest request;
    request.target = path;
    if (forms_anew) request.headers.Set(listeners::kFormsAnewHeader, "true");
    auto answer = std::make_shared<std::promise<Result<http::HttpResponse>>>();
    client_.Fetch(net::ParseUrl(net::ToUrl(listener_->local())).value(), std::move(request),
                  std::chrono::seconds(30), 1000,
                  [answer](Result<http::HttpResponse> got) { answer->set_value(std::move(got)); });
    return answer->get_future();
  }

  net::EventLoop loop_{"peer"};
  listeners::PeerPort port_;
  http::HttpServer server_{{}, [this](std::shared_ptr<http::HttpExchange> exchange) {
                             port_.Answer(std::move(exchange));
                           }};
  std::unique_ptr<net::Listener> listener_;
  http::HttpClient client_{loop_, {}};
};

// Members that start together waited for each other, a second each.
TEST_F(PeerPortTest, ABootstrappingPeerIsAnsweredAtOnceAndOthersWait) {
  auto joins = Ask("/members", false);
  const auto formed = Ask("/members", true).get();
  ASSERT_TRUE(formed.ok()) << formed.error().message;
  EXPECT_EQ(formed->status, 503);
  EXPECT_EQ(formed->body, "not formed yet\n");
  loop_.RunSync([this] {
    port_.Open([](const std::shared_ptr<http::HttpExchange>& exchange) {
      exchange->Respond(http::HttpResponse::Text(200, "a, b"));
    });
  });
  EXPECT_EQ(joins.get()->body, "a, b\n");
  EXPECT_EQ(Ask("/members", true).get()->body, "a, b\n");
}

}  // namespace
}  // namespace quorate::server::app
