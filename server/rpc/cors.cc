#include "server/rpc/cors.h"

#include <utility>

namespace quorate::server::rpc {
namespace {

class OpenExchange final : public http::HttpExchange {
 public:
  OpenExchange(std::shared_ptr<http::HttpExchange> inner, std::string origin)
      : inner_(std::move(inner)), origin_(std::move(origin)) {}

  const http::HttpRequest& request() const override { return inner_->request(); }
  const net::Connection& connection() const override { return inner_->connection(); }
  net::EventLoop& loop() override { return inner_->loop(); }
  void MarkEndless() override { inner_->MarkEndless(); }
  void ReadBody(std::size_t bytes_max, std::function<void(Result<std::string>)> done) override {
    inner_->ReadBody(bytes_max, std::move(done));
  }
  void StreamBody(std::function<bool(std::string_view)> data,
                  std::function<void(Status)> done) override {
    inner_->StreamBody(std::move(data), std::move(done));
  }
  void ResumeBody() override { inner_->ResumeBody(); }
  void Respond(http::HttpResponse response) override {
    AddHeaders(response.headers);
    inner_->Respond(std::move(response));
  }
  void StartResponse(int status, http::Headers headers) override {
    AddHeaders(headers);
    inner_->StartResponse(status, std::move(headers));
  }
  void Send(std::string bytes) override { inner_->Send(std::move(bytes)); }
  void Finish() override { inner_->Finish(); }
  void Abort() override { inner_->Abort(); }
  std::size_t buffered_bytes() const override { return inner_->buffered_bytes(); }
  void OnDrained(std::function<void()> drained) override { inner_->OnDrained(std::move(drained)); }
  void OnCancel(std::function<void()> cancelled) override {
    inner_->OnCancel(std::move(cancelled));
  }

 private:
  void AddHeaders(http::Headers& headers) const {
    headers.Set("Access-Control-Allow-Methods", "POST, GET, OPTIONS, PUT, DELETE");
    headers.Set("Access-Control-Allow-Origin", origin_);
    headers.Set("Access-Control-Allow-Headers", "accept, content-type, authorization");
  }

  const std::shared_ptr<http::HttpExchange> inner_;
  const std::string origin_;
};

}  // namespace

std::shared_ptr<http::HttpExchange> AllowOrigin(std::shared_ptr<http::HttpExchange> exchange,
                                                std::string origin) {
  return std::make_shared<OpenExchange>(std::move(exchange), std::move(origin));
}

}  // namespace quorate::server::rpc
