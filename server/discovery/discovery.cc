#include "server/discovery/discovery.h"

#include <algorithm>
#include <memory>

#include "foundation/base/bytes.h"
#include "foundation/base/log.h"
#include "server/discovery/dns_cluster.h"
#include "server/discovery/join.h"
#include "server/discovery/key_registry.h"
#include "server/discovery/url_registry.h"
#include "server/membership/ids.h"

namespace quorate::server::discovery {
namespace {

Registry::Member EntryOf(const JoiningMember& joining, const std::string& token) {
  Registry::Member entry;
  entry.id = ToHex(membership::MakeMemberId(joining.peer_urls, token).value);
  std::vector<std::string> urls = joining.peer_urls;
  std::sort(urls.begin(), urls.end());
  for (const std::string& url : urls) {
    entry.urls += (entry.urls.empty() ? "" : ",") + joining.name + "=" + url;
  }
  return entry;
}

}  // namespace

Result<FoundCluster> FindCluster(const Options& options, const JoiningMember& joining,
                                 const Environment& environment) {
  if (!options.registers()) {
    const DnsQuery query{.name = joining.name,
                         .peer_urls = joining.peer_urls,
                         .look_up = environment.look_up,
                         .name_servers = environment.name_servers};
    return FoundCluster{TRY(FindInDns(options, query, environment.pause)), joining.cluster_token};
  }
  const bool by_url = !options.url.empty();
  std::unique_ptr<Registry> registry;
  if (by_url) {
    log::Warn("V2 discovery is deprecated!");
    registry =
        TRY(OpenUrlRegistry(options.url, options.proxy, environment.loop, environment.pause));
  } else {
    log::Info("Bootstrapping cluster using v3 discovery.");
    registry = TRY(OpenKeyRegistry(options, environment.loop, environment.pause));
  }
  const std::string& token = by_url ? options.url : options.token;
  return FoundCluster{
      TRY(Join(*registry, EntryOf(joining, token), joining.again, environment.pause)), token};
}

}  // namespace quorate::server::discovery
