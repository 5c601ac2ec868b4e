#include "etcd2/members_page.h"

#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

#include "base/bytes.h"
#include "base/json_text.h"
#include "membership/cluster.h"
#include "net/http_server.h"

namespace quorate::etcd2 {
namespace {

using Json = nlohmann::ordered_json;

constexpr std::string_view kMembers = "/v2/members";

Json JsonOf(const membership::Member& member) {
  return {{"id", ToHex(member.id.value)},
          {"name", member.name},
          {"peerURLs", member.peer_urls},
          {"clientURLs", member.client_urls}};
}

net::HttpResponse Page(const Json& json) {
  return net::HttpResponse::Json(200, DumpJson(json) + "\n");
}

net::HttpResponse Fault(int status, const char* why) {
  Json json;
  json["message"] = why;
  return net::HttpResponse::Json(status, DumpJson(json));
}

net::HttpResponse AnswerTo(const net::HttpRequest& request, const api::Context& context) {
  if (request.method != "GET") {
    net::HttpResponse refusal = net::HttpResponse::Text(405, "Method Not Allowed");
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

void RegisterMembersPage(rpc::Router& pages, const api::Context& context) {
  const auto serve = [&context](const std::shared_ptr<net::HttpExchange>& exchange) {
    net::HttpResponse answer = AnswerTo(exchange->request(), context);
    answer.headers.Set("X-Etcd-Cluster-ID", ToHex(context.identity.cluster.value));
    exchange->Respond(std::move(answer));
  };
  pages.Http(kMembers, serve);
  pages.Http(std::string(kMembers) + "/", serve);
}

}  // namespace quorate::etcd2
