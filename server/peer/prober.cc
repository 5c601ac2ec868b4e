#include "server/peer/prober.h"

#include <chrono>
#include <utility>

#include "foundation/net/endpoint.h"

namespace quorate::server::peer {
namespace {

constexpr auto kInterval = std::chrono::seconds(10);  // shorter than idle connections are kept
constexpr auto kProbeTimeout = std::chrono::seconds(5);
constexpr std::size_t kProbeAnswerBytesMax = 4096;

}  // namespace

void Prober::SetUrls(const std::vector<std::string>& urls) {
  url_ = urls.empty() ? "" : urls.front();
  warm_ = false;
  timer_.Set(std::chrono::seconds(1), [this] { Probe(); });
}

void Prober::Probe() {
  timer_.Set(kInterval, [this] { Probe(); });
  const auto endpoint = net::ParseUrl(url_);
  if (!endpoint.ok()) return;
  http::HttpRequest request;
  request.target = "/raft/probing";
  client_.Fetch(*endpoint, std::move(request), kProbeTimeout, kProbeAnswerBytesMax,
                [this, alive = std::weak_ptr<int>(alive_),
                 begun = net::EventLoop::Now()](const Result<http::HttpResponse>& answer) {
                  if (alive.expired()) return;
                  const bool answered = answer.ok() && answer->status == 200;
                  const bool was_warm = std::exchange(warm_, answered);
                  if (!answered) return;
                  if (!was_warm) return Probe();
                  traffic_.CountRoundTrip(net::EventLoop::Now() - begun);
                });
}

}  // namespace quorate::server::peer
