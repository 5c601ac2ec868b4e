#include "server/rpc/open_calls.h"

#include <algorithm>
#include <map>
#include <utility>

#include "foundation/base/log_rate_limiter.h"
#include "server/rpc/h2_connection.h"
#include "server/rpc/host_list.h"

namespace quorate::server::rpc {
namespace {

constexpr auto kOpenCallsCheck = std::chrono::milliseconds(20);

}  // namespace

OpenCalls::OpenCalls(net::EventLoop& loop, std::shared_ptr<Totals> totals)
    : totals_(std::move(totals)), timer_(loop) {
  ++totals_->loops;
}

void OpenCalls::CallOpened() {
  ++calls_;
  if (MayExceedShare() && !timer_.active()) timer_.Set(kOpenCallsCheck, [this] { Check(); });
}

bool OpenCalls::MayExceedShare() const {
  return calls_ * 2 * kStreamWindowBytes > share();
}

void OpenCalls::SetBytes(std::size_t bytes) {
  totals_->bytes += bytes - std::exchange(bytes_, bytes);
}

void OpenCalls::Check() {
  if (!MayExceedShare()) return SetBytes(0);
  timer_.Set(kOpenCallsCheck, [this] { Check(); });
  std::size_t bytes = 0;
  for (const H2Connection* connection : connections_) bytes += connection->UnreservedBytes();
  SetBytes(bytes);
  if (totals_->bytes > totals_->bytes_max) CloseLargest();
}

void OpenCalls::CloseLargest() {
  struct Host {
    std::size_t bytes = 0;
    std::multimap<std::size_t, H2Connection*, std::greater<>> connections;
  };
  std::map<std::string_view, Host> hosts;
  for (H2Connection* connection : connections_) {
    Host& host = hosts[WithoutPort(connection->transport()->remote_address())];
    host.bytes += host.connections.emplace(connection->UnreservedBytes(), connection)->first;
  }
  while (totals_->bytes > totals_->bytes_max && bytes_ > share()) {
    Host& host = std::ranges::max_element(hosts, {}, [](const auto& one) {
                   return one.second.bytes;
                 })->second;
    if (host.connections.empty()) return;
    const auto largest = host.connections.extract(host.connections.begin());
    static log::LogRateLimiter lines;
    lines.Write(net::EventLoop::Now(), log::Level::kWarn,
                "closed a connection whose open calls hold too much memory",
                {{"remote-addr", largest.mapped()->transport()->remote_address()},
                 {"bytes", largest.key()}});
    largest.mapped()->Close();
    host.bytes -= largest.key();
    SetBytes(bytes_ - largest.key());
  }
}

}  // namespace quorate::server::rpc
