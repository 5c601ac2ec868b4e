// TestExchange: a fake HTTP request without a connection. It records the response.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "foundation/http/http_server.h"
#include "foundation/net/event_loop.h"
#include "tests/fuzz/pipe.h"

namespace quorate::server::etcd2 {

class TestExchange final : public http::HttpExchange {
 public:
  explicit TestExchange(http::HttpRequest request) : request_(std::move(request)) {}

  const http::HttpRequest& request() const override { return request_; }
  const net::Connection& connection() const override { return *connection_; }
  net::EventLoop& loop() override { return loop_; }
  void ReadBody(std::size_t /*bytes_max*/, std::function<void(Result<std::string>)> done) override {
    done(request_.body);
  }
  void StreamBody(std::function<bool(std::string_view)> /*data*/,
                  std::function<void(Status)> /*done*/) override {}
  void ResumeBody() override {}
  void Respond(http::HttpResponse response) override {
    answer = std::move(response);
    on_cancel_ = nullptr;
  }
  void StartResponse(int /*status*/, http::Headers /*headers*/) override {}
  void Send(std::string /*bytes*/) override {}
  void Finish() override {}
  void MarkEndless() override {}
  void Abort() override {}
  std::size_t buffered_bytes() const override { return 0; }
  void OnDrained(std::function<void()> /*drained*/) override {}
  void OnCancel(std::function<void()> cancelled) override { on_cancel_ = std::move(cancelled); }

  // The connection closes.
  void Leave() {
    if (const auto cancelled = std::exchange(on_cancel_, nullptr)) cancelled();
  }
  // "200 {...}", or "waits".
  std::string ResponseText() const {
    return answer ? std::to_string(answer->status) + " " + answer->body : "waits";
  }

  std::optional<http::HttpResponse> answer;

 private:
  const http::HttpRequest request_;
  net::EventLoop loop_{"test"};  // has no thread
  const std::shared_ptr<fuzz::Pipe> connection_ = std::make_shared<fuzz::Pipe>(loop_);
  std::function<void()> on_cancel_;
};

}  // namespace quorate::server::etcd2
