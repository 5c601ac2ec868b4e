#include "server/listeners/fitness_route.h"

#include <nlohmann/json.hpp>

#include "foundation/base/bytes.h"
#include "foundation/base/json_text.h"

namespace quorate::server::listeners {

std::string FormatFitnessReport(const fitness::Report& report) {
  return DumpJson(nlohmann::json{{"troubled", report.troubled},
                                 {"diskFull", report.disk_full},
                                 {"leader", ToHex(report.leader.value)}});
}

fitness::PeerAnswer ToPeerAnswer(const Result<http::HttpResponse>& response) {
  using Kind = fitness::PeerAnswer::Kind;
  if (!response.ok()) {
    // A refused connection or an unknown host name shows that this member's network works.
    const Code code = response.error().code;
    return {code == Code::kUnavailable || code == Code::kNotFound ? Kind::kDown : Kind::kSilent};
  }
  // etcd and earlier releases never drain, so they do take this member's clients.
  if (response->status == 404) return {Kind::kReport};
  nlohmann::json json = ParseJson(response->body);
  if (response->status != 200 || !json.is_object() || !json["leader"].is_string())
    return {Kind::kDown};
  return {Kind::kReport,
          {.troubled = json["troubled"] != false,
           .disk_full = json["diskFull"] == true,
           .leader = MemberId{ParseHex(json["leader"].get<std::string>()).value_or(0)}}};
}

}  // namespace quorate::server::listeners
