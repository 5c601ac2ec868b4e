#include "foundation/etcdclient/endpoint.h"

#include <charconv>
#include <optional>
#include <string>

#include "foundation/base/strings.h"

namespace quorate::etcdclient {
namespace {

constexpr std::string_view kThisHost = "127.0.0.1";  // Go's dialer connects to this for ":2379"

Error Unclear(std::string_view text) {
  return Error{Code::kInvalidArgument,
               "endpoint \"" + std::string(text) +
                   "\": not host:port, http(s)://host:port or unix(s)://path"};
}

bool TakePrefix(std::string_view& text, std::string_view prefix) {
  if (strings::ToLower(text.substr(0, prefix.size())) != prefix) return false;
  text.remove_prefix(prefix.size());
  return true;
}

std::optional<std::uint16_t> ParsePort(std::string_view text) {
  std::uint16_t port = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), port);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return port;
}

}  // namespace

Result<Endpoint> ParseEndpoint(std::string_view text, bool tls_without_scheme) {
  std::string_view rest = text;
  Endpoint endpoint;
  const bool unix_tls = TakePrefix(rest, "unixs:");
  if (unix_tls || TakePrefix(rest, "unix:")) {
    TakePrefix(rest, "//");
    if (rest.empty()) return Unclear(text);
    endpoint.tls = unix_tls;
    endpoint.target = "unix:" + std::string(rest);
    return endpoint;
  }
  if (TakePrefix(rest, "https://")) {
    endpoint.tls = true;
  } else if (!TakePrefix(rest, "http://")) {
    endpoint.tls = tls_without_scheme;
  }
  if (rest.ends_with('/')) rest.remove_suffix(1);
  const auto colon = rest.rfind(':');
  if (colon == std::string_view::npos || rest.find('/') != std::string_view::npos) {
    return Unclear(text);
  }
  const std::optional<std::uint16_t> port = ParsePort(rest.substr(colon + 1));
  if (!port) return Unclear(text);
  endpoint.port = *port;
  std::string_view host = rest.substr(0, colon);
  if (host.empty()) {
    endpoint.host = kThisHost;
    endpoint.target = endpoint.host + std::string(rest);
    return endpoint;
  }
  if (host.starts_with('[') && host.ends_with(']')) {
    host = host.substr(1, host.size() - 2);
    if (host.empty()) return Unclear(text);
  } else if (host.find(':') != std::string_view::npos) {
    return Unclear(text);
  }
  endpoint.host = std::string(host);
  // A URL writes the % before an IPv6 zone as %25.
  if (const auto zone = host.find("%25"); zone != std::string_view::npos) {
    endpoint.host.erase(zone + 1, 2);
  }
  const bool is_ipv6 = host.find(':') != std::string_view::npos;
  endpoint.target =
      (is_ipv6 ? "[" + endpoint.host + "]" : endpoint.host) + std::string(rest.substr(colon));
  return endpoint;
}

}  // namespace quorate::etcdclient
