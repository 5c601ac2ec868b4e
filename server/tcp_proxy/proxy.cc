#include "server/tcp_proxy/proxy.h"

#include <algorithm>
#include <utility>

#include "foundation/base/duration.h"
#include "foundation/base/log.h"

namespace quorate::server::tcp_proxy {
namespace {

// Reading from one side pauses while the other has this much to send.
constexpr std::size_t kForwardedBytesMax = std::size_t{256} << 10U;
constexpr auto kFlushPatience = std::chrono::seconds(30);

// Copies what one connection receives to the other. Owns itself until its connection is closed.
class Pipe final : public net::ConnectionHandler {
 public:
  static void Start(const std::shared_ptr<net::Connection>& from,
                    const std::shared_ptr<net::Connection>& to) {
    const auto pipe = std::make_shared<Pipe>(from, to);
    pipe->self_ = pipe;
    from->Start(pipe.get());
  }

  Pipe(std::shared_ptr<net::Connection> from, std::shared_ptr<net::Connection> to)
      : from_(std::move(from)), to_(std::move(to)) {}

  void OnData(std::string_view bytes) override {
    to_->Write(bytes);
    if (to_->buffered_bytes() > kForwardedBytesMax) from_->PauseReading();
  }
  void OnDrained() override { to_->ResumeReading(); }
  void OnClosed(const Error&) override {
    const auto self = std::move(self_);
    to_->CloseWhenFlushed(kFlushPatience);
  }

 private:
  const std::shared_ptr<net::Connection> from_;
  const std::shared_ptr<net::Connection> to_;
  std::shared_ptr<Pipe> self_;
};

}  // namespace

Proxy::Proxy(const std::vector<Backend>& backends, std::chrono::nanoseconds retry_delay)
    : retry_delay_(retry_delay) {
  for (const Backend& backend : backends) targets_.push_back({backend});
}

void Proxy::Accept(const std::shared_ptr<net::Connection>& client) {
  Connect(client, {});
}

Proxy::Target* Proxy::Choose(const std::vector<const Target*>& tried) {
  const auto rank = [now = net::EventLoop::Now()](const Target* target) {
    return std::pair(now < target->skipped_until, target->backend.priority);
  };
  std::vector<Target*> best;
  for (Target& target : targets_) {
    if (std::ranges::count(tried, &target) > 0) continue;
    if (!best.empty() && rank(&target) < rank(best.front())) best.clear();
    if (best.empty() || rank(&target) == rank(best.front())) best.push_back(&target);
  }
  if (best.empty()) return nullptr;
  std::int64_t total = 0;
  for (Target* target : best) {
    const std::int64_t weight = std::max<std::int64_t>(target->backend.weight, 1);
    target->credit += weight;
    total += weight;
  }
  Target* chosen = *std::ranges::max_element(best, {}, &Target::credit);
  chosen->credit -= total;
  return chosen;
}

void Proxy::Connect(const std::shared_ptr<net::Connection>& client,
                    std::vector<const Target*> tried) {
  Target* target = Choose(tried);
  if (target == nullptr) return client->Close();
  tried.push_back(target);
  net::Dial(client->loop(), {.endpoint = target->backend.endpoint, .tls = nullptr},
            [this, client, target, tried](const Result<std::shared_ptr<net::Connection>>& server) {
              if (server.ok()) {
                target->skipped_until = {};
                Pipe::Start(client, *server);
                return Pipe::Start(*server, client);
              }
              const auto now = net::EventLoop::Now();
              if (now >= target->skipped_until) {
                log::Warn("deactivated endpoint",
                          {{"address", net::ToHostPort(target->backend.endpoint)},
                           {"interval", FormatDuration(retry_delay_)},
                           {"error", server.error().message}});
                target->skipped_until = now + retry_delay_;
              }
              Connect(client, tried);
            });
}

}  // namespace quorate::server::tcp_proxy
