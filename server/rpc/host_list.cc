#include "server/rpc/host_list.h"

#include <utility>
#include <vector>

#include "foundation/base/log.h"

namespace quorate::server::rpc {
namespace {

constexpr std::string_view kAnswerBegin = R"(
etcd received your request, but the Host header was unrecognized.

To fix this, choose one of the following options:
- Enable TLS, then any HTTPS request will be allowed.
- Add the hostname you want to use to the whitelist in settings.
  - e.g. etcd --host-whitelist ")";
constexpr std::string_view kAnswerEnd = R"("

This requirement has been added to help prevent "DNS Rebinding" attacks (CVE-2018-5702).
)";

}  // namespace

HostList::HostList(std::set<std::string, std::less<>> hosts) : hosts_(std::move(hosts)) {}

bool HostList::Admit(http::HttpExchange& exchange) const {
  if (exchange.connection().tls().has_value() || hosts_.contains("*")) return true;
  const std::string host(WithoutPort(exchange.request().headers.Get("Host")));
  if (hosts_.contains(host)) return true;
  lines_->Write(net::EventLoop::Now(), log::Level::kWarn,
                "rejecting HTTP request to prevent DNS rebinding attacks", {{"host", host}});
  exchange.Respond(
      http::HttpResponse::Text(421, std::string(kAnswerBegin) + host + std::string(kAnswerEnd)));
  return false;
}

std::string_view WithoutPort(std::string_view host) {
  const std::size_t colon = host.rfind(':');
  if (colon == std::string_view::npos) return host;
  std::string_view name = host.substr(0, colon);
  if (name.starts_with('[') && name.ends_with(']')) {
    name = name.substr(1, name.size() - 2);
  } else if (name.find(':') != std::string_view::npos) {
    return host;
  }
  return name.find_first_of("[]") == std::string_view::npos ? name : host;
}

}  // namespace quorate::server::rpc
