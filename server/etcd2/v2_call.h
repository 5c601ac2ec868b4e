// V2Call: adapts an HTTP request as the outer call of KV requests (api/coordination/inner_call.h).
//
// The client has the same permissions as over gRPC. A certificate identifies its user, or the
// Authorization header carries a v3 token. The v2 API's basic authentication is rejected while
// authentication is on.
//
// Thread: made on the loop of the exchange; then any.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "foundation/http/http_server.h"
#include "server/rpc/call.h"

namespace quorate::server::etcd2 {

using ExchangePtr = std::shared_ptr<http::HttpExchange>;

class V2Call final : public rpc::Call {
 public:
  explicit V2Call(ExchangePtr exchange)
      : exchange_(std::move(exchange)),
        remote_address_(exchange_->connection().remote_address()),
        tls_(exchange_->connection().tls()) {}

  std::string_view path() const override { return exchange_->request().path(); }
  std::string_view metadata(std::string_view name) const override {
    return has_metadata(name) ? exchange_->request().headers.Get(name) : std::string_view();
  }
  bool has_metadata(std::string_view name) const override {
    return name == "authorization" && exchange_->request().headers.Has(name);
  }
  std::optional<std::chrono::steady_clock::time_point> deadline() const override { return {}; }
  const std::string& remote_address() const override { return remote_address_; }
  const std::optional<tls::TlsPeer>& tls() const override { return tls_; }
  net::EventLoop& loop() const override { return exchange_->loop(); }
  bool cancelled() const override { return false; }
  void OnCancel(std::function<void()> /*cancelled*/) override {}  // unused: see inner_call.h

 private:
  const ExchangePtr exchange_;
  const std::string remote_address_;
  const std::optional<tls::TlsPeer> tls_;
};

}  // namespace quorate::server::etcd2
