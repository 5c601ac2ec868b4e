#include "server/listeners/plaintext_peers.h"

#include <algorithm>
#include <utility>

namespace quorate::server::listeners {
namespace {

bool MayCallWithoutTls(const membership::Roster& roster, bool first_ones_do) {
  if (roster.members.empty()) return first_ones_do;
  return std::ranges::any_of(roster.members, [](const auto& entry) {
    return std::ranges::any_of(entry.second.peer_urls,
                               [](const std::string& url) { return url.starts_with("http://"); });
  });
}

}  // namespace

http::HttpServer::Handler RefuseNeedlessPlaintext(http::HttpServer::Handler handler,
                                                  const membership::Cluster& cluster,
                                                  const std::string& first_members) {
  const bool first_ones_do = first_members.find("=http://") != std::string::npos;
  return [handler = std::move(handler), &cluster,
          first_ones_do](std::shared_ptr<http::HttpExchange> exchange) {
    const bool encrypted = exchange->connection().tls().has_value();
    if (encrypted || MayCallWithoutTls(*cluster.roster(), first_ones_do)) {
      return handler(std::move(exchange));
    }
    exchange->Respond(
        http::HttpResponse::Text(403, "the members of this cluster use TLS; use https://"));
  };
}

}  // namespace quorate::server::listeners
