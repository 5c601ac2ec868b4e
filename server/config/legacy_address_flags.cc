#include "server/config/legacy_address_flags.h"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "foundation/base/check.h"
#include "foundation/net/endpoint.h"
#include "foundation/net/resolver.h"

namespace quorate::server::config {
namespace {

struct OldFlag {
  std::string_view name;
  std::string_view successor;
  std::vector<std::string> Options::*urls;
  TlsFlags Options::*tls;
  // The flag whose port counts when this one is missing; "": there is none.
  std::string_view fallback = {};
};

constexpr std::array<OldFlag, 4> kOldFlags = {{
    {"addr", "advertise-client-urls", &Options::advertise_client_urls, &Options::client_tls},
    {"bind-addr", "listen-client-urls", &Options::listen_client_urls, &Options::client_tls, "addr"},
    {"peer-addr", "initial-advertise-peer-urls", &Options::initial_advertise_peer_urls,
     &Options::peer_tls},
    {"peer-bind-addr", "listen-peer-urls", &Options::listen_peer_urls, &Options::peer_tls,
     "peer-addr"},
}};

constexpr std::array<std::string_view, 2> kRefused = {"peers", "peers-file"};

bool IsRefused(std::string_view name) {
  return std::find(kRefused.begin(), kRefused.end(), name) != kRefused.end();
}

Result<std::string> ParseAddress(std::string_view text) {
  while (text.starts_with(' ')) text.remove_prefix(1);
  while (text.ends_with(' ')) text.remove_suffix(1);
  const net::Endpoint endpoint = TRY(net::ParseHostPort(text));
  if (!net::IsAddress(endpoint.host)) {
    return Error{Code::kInvalidArgument, "bad IP in address specification"};
  }
  return net::ToHostPort(endpoint);
}

}  // namespace

bool LegacyAddressFlags::Knows(std::string_view name) {
  return IsRefused(name) || std::any_of(kOldFlags.begin(), kOldFlags.end(),
                                        [name](const OldFlag& flag) { return flag.name == name; });
}

Status LegacyAddressFlags::Take(const std::string& name, std::string_view value) {
  CHECK(Knows(name));
  const std::string where = "invalid value \"" + std::string(value) + "\" for flag -" + name + ": ";
  if (IsRefused(name)) {
    return Error{Code::kInvalidArgument,
                 where + "flag \"-" + name +
                     "\" is no longer supported; list all initial members " +
                     "in --initial-cluster"};
  }
  Result<std::string> address = ParseAddress(value);
  if (!address.ok()) return Error{Code::kInvalidArgument, where + address.error().message};
  given_[name] = std::move(*address);
  return {};
}

Status LegacyAddressFlags::Apply(Options& options) const {
  for (const OldFlag& flag : kOldFlags) {
    auto found = given_.find(flag.name);
    const bool own = found != given_.end();
    if (!own) found = given_.find(flag.fallback);
    if (found == given_.end()) continue;
    const auto& [name, address] = *found;
    if (options.IsSet(flag.successor)) {
      return Error{Code::kInvalidArgument,
                   "Set only one of flags -" + std::string(flag.successor) + " and -" + name};
    }
    const TlsFlags& tls = options.*flag.tls;
    std::string url = tls.HasCertificate() || tls.auto_tls ? "https://" : "http://";
    url += own ? address : "[::]" + address.substr(address.rfind(':'));
    std::string warning = "--" + name + " is a flag from before etcd 2.0; use --";
    warning.append(flag.successor).append("=").append(url);
    options.warnings.push_back(std::move(warning));
    options.*flag.urls = {std::move(url)};
  }
  // Only --listen-client-urls requires --advertise-client-urls. As in etcd 2, -bind-addr does not.
  if (given_.contains("addr")) options.set_flags.emplace_back("advertise-client-urls");
  return {};
}

}  // namespace quorate::server::config
