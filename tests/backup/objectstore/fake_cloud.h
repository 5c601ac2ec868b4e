// FakeCloud: a local HTTP server that fakes an object store and its credential services.
//
// Thread: the handler runs on the server's loop; everything else on the test's thread.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "tests/foundation/net/fixture.h"

namespace quorate::backup::objectstore {

class FakeCloud {
 public:
  // Answers one request, whose body is complete.
  using Handler = std::function<http::HttpResponse(const http::HttpRequest& request)>;

  explicit FakeCloud(Handler handler) : handler_(std::move(handler)) {}

  std::string url() const { return net::ToUrl(harness_.listener->local()); }

  // All requests so far, in order.
  std::vector<http::HttpRequest> Requests() {
    std::vector<http::HttpRequest> copy;
    harness_.server_loop.loop.RunSync([&] { copy = requests_; });
    return copy;
  }

 private:
  void Answer(const std::shared_ptr<http::HttpExchange>& exchange) {
    exchange->ReadBody(64 << 20, [this, exchange](const Result<std::string>& body) {
      if (!body.ok()) return exchange->Abort();
      http::HttpRequest request = exchange->request();
      request.body = *body;
      requests_.push_back(request);
      exchange->Respond(handler_(request));
    });
  }

  const Handler handler_;
  std::vector<http::HttpRequest> requests_;  // on the server's loop
  net::HttpHarness harness_{
      [this](const std::shared_ptr<http::HttpExchange>& exchange) { Answer(exchange); }};
};

}  // namespace quorate::backup::objectstore
