#include "server/etcd2/members_handler.h"

#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

#include "foundation/base/bytes.h"
#include "foundation/base/json_text.h"
#include "foundation/http/http_server.h"
#include "server/membership/cluster.h"

namespace quorate::server::etcd2 {
namespace {

using Json = nlohmann::ordered_json;

constexpr std::string_view kMembers = "/v2/members";

Json JsonOf(const membership::Member& member) {
  return {{"id", ToHex(member.id.value)},
          {"name", member.name},
          {"peerURLs", member.peer_urls},
          {"clientURLs", member.client_urls}};
}

http::HttpResponse Page(const Json& json) {
  return http::HttpResponse::Json(200, DumpJson(json) + "\n");
}

http::HttpResponse Fault(int status, const char* why) {
  Json json;
  json["message"] = why;
  return http::HttpResponse::Json(status, DumpJson(json));
}

http::HttpResponse AnswerTo(const http::HttpRequest& request, const api::Context& context) {
  if (request.method != "GET") {
    http::HttpResponse refusal = http::HttpResponse::Text(405, "Method Not Allowed");
    refusal.headers.Set("Allow", "GET");
    return refusal;
  }
  const auto roster = context.cluster->roster();
  std::string_view below = request.path().substr(kMembers.size());
  if (below.starts_with('/')) below.remove_prefix(1);
  if (below.empty()) {
    Json page;
    Json& members = page["members"] = Json::array();
    for (const membership::Member& member : roster->List()) members.push_back(JsonOf(member));
    return Page(page);
  }
  if (below != "leader") return Fault(404, "Not found");
  const membership::Member* leader = roster->Find(context.node->leader());
  return leader == nullptr ? Fault(503, "During election") : Page(JsonOf(*leader));
}

}  // namespace

void RegisterMembersHandler(rpc::Router& pages, const api::Context& context) {
  const auto serve = [&context](const std::shared_ptr<http::HttpExchange>& exchange) {
    http::HttpResponse answer = AnswerTo(exchange->request(), context);
    answer.headers.Set("X-Etcd-Cluster-ID", ToHex(context.identity.cluster.value));
    exchange->Respond(std::move(answer));
  };
  pages.Http(kMembers, serve);
  pages.Http(std::string(kMembers) + "/", serve);
}

}  // namespace quorate::server::etcd2
