#include "server/process/name_lookup.h"

#include <utility>

#include "foundation/base/log.h"
#include "foundation/net/resolver.h"

namespace quorate::server::process {

NameLookup::NameLookup(std::function<bool()> pause, int pauses, Resolve resolve)
    : state_(std::make_shared<State>(State{std::move(pause), pauses, std::move(resolve), {}})) {}

std::vector<std::string> NameLookup::operator()(const std::string& host) const {
  const auto known = state_->known.find(host);
  if (known != state_->known.end()) return known->second;
  std::vector<std::string>& addresses = state_->known[host];
  for (;;) {
    const auto found = state_->resolve(host);
    if (found.ok()) return addresses = *found;
    log::Warn("failed to resolve URL Host", {{"host", host}, {"error", found.error().message}});
    if (state_->pauses == 0 || !state_->pause()) return addresses;
    --state_->pauses;
  }
}

Result<std::vector<std::string>> NameLookup::AskSystem(const std::string& host) {
  std::vector<std::string> addresses;
  for (const net::RawAddress& address : TRY(net::Resolver::ResolveNow(host, 0, false))) {
    addresses.push_back(net::AddressHost(address));
  }
  return addresses;
}

}  // namespace quorate::server::process
