// HttpCall: a gRPC call that came as an HTTP request; its handler sees it as any other call.
//
// The handler holds a handle (UnaryHandle, StreamHandle), and the exchange holds the call until the
// response is sent or the client disconnects. Headers become metadata as in etcd's gateway:
// Authorization keeps its name, and Grpc-Metadata-Token becomes "token".
//
// Invariants: exactly one response takes effect; see rpc/call.h for the others.
// Thread: the loop of the exchange, except for functions marked "any".
// Source: grpc-gateway runtime/context.go (behaviour).
#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "foundation/base/result.h"
#include "foundation/http/http_server.h"
#include "foundation/net/event_loop.h"
#include "server/budget/client_memory.h"
#include "server/gateway/routes.h"
#include "server/rpc/call.h"
#include "server/rpc/held_memory.h"
#include "server/rpc/method_counters.h"
#include "server/rpc/router.h"

namespace quorate::server::gateway {

using Deadline = std::optional<std::chrono::steady_clock::time_point>;

// CallStart: what is known of a call before its messages.
struct CallStart {
  std::shared_ptr<http::HttpExchange> exchange;
  const Route* route;
  rpc::MethodCounters* counters;  // of its method
  bool timed;                     // whether to record its duration
  Deadline deadline;
  budget::ReservationPtr request_memory{};
  const rpc::Router* router;
  const budget::ClientMemory* memory;

  budget::Client client() const {
    return router->ClientOf(exchange->request().headers.Get("Authorization"),
                            exchange->connection());
  }
};

class HttpCall : public std::enable_shared_from_this<HttpCall> {
 public:
  explicit HttpCall(CallStart start);
  virtual ~HttpCall() = default;
  HttpCall(const HttpCall&) = delete;
  HttpCall& operator=(const HttpCall&) = delete;

  // Counts the call, and watches for its deadline and for a disconnect.
  void Begin();

  // These implement rpc::Call. Any thread.
  const Route& route() const { return *start_.route; }
  std::string_view metadata(std::string_view name) const;
  bool has_metadata(std::string_view name) const;
  const Deadline& deadline() const { return start_.deadline; }
  const std::string& remote_address() const { return remote_address_; }
  const std::optional<tls::TlsPeer>& tls() const { return tls_; }
  net::EventLoop& loop() const { return start_.exchange->loop(); }
  bool cancelled() const { return cancelled_.load(std::memory_order_acquire); }

  void OnCancel(std::function<void()> cancelled);
  // Returns true to the first caller only, whose answer is the one that counts. Any thread.
  bool ClaimAnswer() { return !answered_.exchange(true); }

 protected:
  http::HttpExchange& exchange() const { return *start_.exchange; }
  const CallStart& start() const { return start_; }
  rpc::MethodCounters& counters() const { return *start_.counters; }
  // Whether nothing has ended the call yet.
  bool open() const { return open_; }

  // Whether to convert more of the response now. If not, the exchange's OnDrained follows.
  bool HasSocketRoom() const;
  void Write(std::string text);
  rpc::HeldMemory& held();  // REQUIRES: open()

  // Answers in place of the handler, which is told that the call is cancelled.
  void FailNow(const Error& error);
  // The same without a response, for a client that does not read.
  void Abort();
  // Sends the error and ends the call. REQUIRES: open().
  virtual void SendError(const Error& error) = 0;
  // Must be called when the call ends. 0: with success. Later calls do nothing.
  void Ended(int code);
  // Releases the handler's callbacks, which may hold the call.
  virtual void DropCallbacks() { on_cancel_ = nullptr; }

 private:
  void ClientGone();

  const CallStart start_;
  const std::string remote_address_;
  const std::optional<tls::TlsPeer> tls_;
  net::Timer timer_;
  std::chrono::steady_clock::time_point began_;
  std::uint64_t written_bytes_ = 0;
  std::optional<rpc::HeldMemory> held_;
  bool open_ = true;
  std::function<void()> on_cancel_;
  std::atomic<bool> answered_{false};
  std::atomic<bool> cancelled_{false};
};

// CallHandle: the part that the handles of unary calls and streams share.
template <typename Interface, typename Call>
class CallHandle : public Interface {
 public:
  explicit CallHandle(std::shared_ptr<Call> call) : call_(std::move(call)) {}

  std::string_view path() const override { return call_->route().method; }
  std::string_view metadata(std::string_view name) const override { return call_->metadata(name); }
  bool has_metadata(std::string_view name) const override { return call_->has_metadata(name); }
  Deadline deadline() const override { return call_->deadline(); }
  const std::string& remote_address() const override { return call_->remote_address(); }
  const std::optional<tls::TlsPeer>& tls() const override { return call_->tls(); }
  net::EventLoop& loop() const override { return call_->loop(); }
  bool cancelled() const override { return call_->cancelled(); }
  void OnCancel(std::function<void()> cancelled) override { call_->OnCancel(std::move(cancelled)); }
  void Hold(const budget::ReservationPtr& memory) override { call_->Hold(memory); }

 protected:
  const std::shared_ptr<Call> call_;
};

}  // namespace quorate::server::gateway
