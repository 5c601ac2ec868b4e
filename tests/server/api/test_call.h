// TestCall: a fake unary call without a connection. It records the response.
#pragma once

#include <chrono>
#include <cstdlib>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "server/rpc/call.h"
#include "server/rpc/router.h"

namespace quorate::server::api {

class TestCall final : public rpc::UnaryCall {
 public:
  using Metadata = std::map<std::string, std::string, std::less<>>;

  TestCall(std::string path, std::string request, Metadata metadata = {})
      : path_(std::move(path)), request_(std::move(request)), metadata_(std::move(metadata)) {}

  std::string_view path() const override { return path_; }
  std::string_view metadata(std::string_view name) const override {
    const auto found = metadata_.find(name);
    return found == metadata_.end() ? std::string_view() : found->second;
  }
  bool has_metadata(std::string_view name) const override { return metadata_.contains(name); }
  std::optional<std::chrono::steady_clock::time_point> deadline() const override { return ends; }
  const std::string& remote_address() const override { return address; }
  const std::optional<tls::TlsPeer>& tls() const override { return tls_peer; }
  net::EventLoop& loop() const override {
    if (event_loop == nullptr) std::abort();
    return *event_loop;
  }
  bool cancelled() const override { return cancelled_; }
  void OnCancel(std::function<void()> cancelled) override { on_cancel = std::move(cancelled); }
  std::string& request() override { return request_; }
  void Reply(std::string message) override {
    reply = std::move(message);
    on_cancel = nullptr;
  }
  void ReplyPart(std::size_t total, const std::shared_ptr<ByteSource>& part) override {
    if (stalled) unread.push_back(part);
    parts.append(part->ReadAll());
    if (parts.size() == total) Reply(parts);
  }
  void Hold(const budget::ReservationPtr& memory) override {
    if (stalled) held = memory;
  }
  void Fail(Error error) override {
    refusal = std::move(error);
    on_cancel = nullptr;
  }
  // The client cancels the call, or its connection closes.
  void Cancel() {
    cancelled_ = true;
    if (const auto cancelled = std::exchange(on_cancel, nullptr)) cancelled();
  }

  std::string address = "10.0.0.7:41022";
  std::optional<std::chrono::steady_clock::time_point> ends;
  std::optional<tls::TlsPeer> tls_peer;
  net::EventLoop* event_loop = nullptr;  // most handlers need none
  std::optional<std::string> reply;
  std::string parts;  // of the reply so far
  // A stalled client keeps the parts and their memory, until the test drops them.
  bool stalled = false;
  std::vector<std::shared_ptr<ByteSource>> unread;
  budget::ReservationPtr held;
  std::optional<Error> refusal;
  std::function<void()> on_cancel;

 private:
  const std::string path_;
  std::string request_;
  const Metadata metadata_;
  bool cancelled_ = false;
};

// Makes every other request for this pool wait.
inline std::vector<budget::ReservationPtr> Exhaust(budget::Pool& pool) {
  return {pool.Charge({}, pool.capacity() / 2), pool.Charge({}, pool.capacity() / 2)};
}

// Passes the call to the method that is registered for the path.
inline std::shared_ptr<TestCall> CallMethod(const rpc::Router& router, const std::string& path,
                                            std::string request, TestCall::Metadata metadata = {}) {
  auto call = std::make_shared<TestCall>(path, std::move(request), std::move(metadata));
  router.FindMethod(path)->second.unary(call);
  return call;
}

}  // namespace quorate::server::api
