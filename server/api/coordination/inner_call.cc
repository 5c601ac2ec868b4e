#include "server/api/coordination/inner_call.h"

#include <optional>

#include "foundation/base/check.h"
#include "server/rpc/router.h"

namespace quorate::server::api {
namespace {

// An inner call requires no leader, and no client library retries it (draining.h).
bool IsOnlyForOuterCall(std::string_view metadata) {
  return metadata == "hasleader" || metadata == "user-agent";
}

class InnerCall final : public rpc::UnaryCall {
 public:
  using Answer = std::function<void(Result<std::string>)>;

  InnerCall(std::string_view path, OuterCall outer, std::string request, Answer answer)
      : path_(path),
        outer_(std::move(outer)),
        request_(std::move(request)),
        answer_(std::move(answer)) {}

  std::string_view path() const override { return path_; }
  std::string_view metadata(std::string_view name) const override {
    return IsOnlyForOuterCall(name) ? std::string_view() : outer_->metadata(name);
  }
  bool has_metadata(std::string_view name) const override {
    return !IsOnlyForOuterCall(name) && outer_->has_metadata(name);
  }
  std::optional<std::chrono::steady_clock::time_point> deadline() const override {
    return outer_->deadline();
  }
  const std::string& remote_address() const override { return outer_->remote_address(); }
  const std::optional<tls::TlsPeer>& tls() const override { return outer_->tls(); }
  net::EventLoop& loop() const override { return outer_->loop(); }

  // It continues after the client has disconnected, so that the waiter learns which key to delete.
  bool cancelled() const override { return false; }
  void OnCancel(std::function<void()> /*cancelled*/) override {}

  std::string& request() override { return request_; }
  void Reply(std::string message) override { Finish(std::move(message)); }
  void Fail(Error error) override {
    if (!error.message.starts_with("quorate: ")) error.code = Code::kUnknown;
    Finish(std::move(error));
  }

 private:
  void Finish(Result<std::string> result) {
    if (const Answer answer = std::exchange(answer_, nullptr)) answer(std::move(result));
  }

  const std::string_view path_;  // of the router's entry
  const OuterCall outer_;
  std::string request_;
  Answer answer_;
};

}  // namespace

void CallInternallyEncoded(const Context& context, OuterCall call, std::string_view path,
                           std::string request, std::function<void(Result<std::string>)> answer) {
  const auto* method = context.router->FindMethod(path);
  CHECK(method != nullptr && method->second.unary != nullptr);
  method->second.unary(std::make_shared<InnerCall>(method->first, std::move(call),
                                                   std::move(request), std::move(answer)));
}

}  // namespace quorate::server::api
