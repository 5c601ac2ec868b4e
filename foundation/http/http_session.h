// HttpSession: one connection of an HttpServer, with one request after another.
//
// Only net's .cc files include this.
//
// Ownership: the server's table holds the session until its connection is closed; exchanges hold it
//   too.
// Thread: its connection's loop.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "foundation/http/http_parser.h"
#include "foundation/http/http_server.h"
#include "foundation/net/connection.h"

namespace quorate::http {

class HttpSession final : public net::ConnectionHandler,
                          public std::enable_shared_from_this<HttpSession> {
 public:
  HttpSession(const HttpServerOptions& options, HttpServer::Handler handler,
              std::shared_ptr<net::Connection> connection, std::function<void()> closed);

  void Begin(std::string_view already_read);
  // Closes the connection now if it is idle, otherwise after the answer.
  void Drain();
  void DisableKeepAlive() { keeps_alive_ = false; }

  void OnData(std::string_view bytes) override;
  void OnDrained() override;
  bool OnEndOfInput() override;
  void OnClosed(const Error& reason) override;

  // These are called by the exchange that is being answered. Each call passes the number of its
  // exchange, so that a late call of an earlier one has no effect.
  void StreamBody(std::uint64_t exchange, std::function<bool(std::string_view)> data,
                  std::function<void(Status)> done);
  void ResumeBody(std::uint64_t exchange);
  void StartResponse(std::uint64_t exchange, int status, Headers headers);
  void Send(std::uint64_t exchange, std::string bytes);
  void Finish(std::uint64_t exchange);
  void Abandon(std::uint64_t exchange);
  void Abort(std::uint64_t exchange);
  void SetDrained(std::uint64_t exchange, std::function<void()> drained);
  void SetCancelled(std::uint64_t exchange, std::function<void()> cancelled);
  void MarkEndless(std::uint64_t exchange) { endless_exchange_ = exchange; }

  bool has_running_request() const {
    return phase_ == Phase::kAnswering && exchange_ != endless_exchange_;
  }
  const std::shared_ptr<net::Connection>& connection() const { return connection_; }
  // Whether the connection is closed, so that no call has any effect. Any thread.
  bool over() const { return over_.load(std::memory_order_acquire); }

 private:
  enum class Phase { kHead, kAnswering, kDiscarding, kClosed };

  bool Current(std::uint64_t exchange) const {
    return exchange == exchange_ && phase_ == Phase::kAnswering;
  }
  bool head_sent() const { return framing_ != Framing::kNotStarted; }
  void Advance();
  void AdvanceHead();
  void AdvanceBody();
  void AdvanceUpgraded();
  void Dispatch();
  void BodyEnded(const Status& status);
  void Refuse(int status, std::string_view text);
  void NextRequest();
  void WriteHead(int status, const Headers& headers, bool chunked);
  void ArmTimer(std::chrono::milliseconds patience);
  void WatchBody();
  void UpdateReading();

  const HttpServerOptions options_;
  const HttpServer::Handler handler_;
  const std::shared_ptr<net::Connection> connection_;
  std::function<void()> closed_;
  std::atomic<bool> over_{false};
  net::Timer timer_;
  std::unique_ptr<HttpRequestParser> parser_;
  std::string input_;  // received but not yet parsed
  Phase phase_ = Phase::kHead;
  std::uint64_t exchange_ = 0;
  std::uint64_t endless_exchange_ = 0;
  bool idle_ = false;  // between two requests
  bool advancing_ = false;
  bool draining_ = false;
  bool keeps_alive_ = true;  // false: the next response announces the end of the connection

  // These concern the request that is being answered.
  std::function<bool(std::string_view)> body_data_;
  std::function<void(Status)> body_done_;
  bool body_wanted_ = false;
  bool body_paused_ = false;
  std::uint64_t body_moves_ = 0;  // changes when bytes arrive, and when the handler resumes
  std::size_t discarded_bytes_ = 0;
  // How the response's body is sent. kNone is for HEAD, 204 and 304, and kUpgraded for 101.
  enum class Framing { kNotStarted, kNone, kPlain, kChunked, kUpgraded };
  Framing framing_ = Framing::kNotStarted;
  bool close_after_ = false;
  std::function<void()> drained_;
  std::function<void()> cancelled_;
};

}  // namespace quorate::http
