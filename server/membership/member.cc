#include "server/membership/member.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "foundation/base/json_text.h"

namespace quorate::server::membership {
namespace {

using Json = nlohmann::ordered_json;

// Go's encoder escapes these three inside strings.
std::string EscapeAsGo(std::string text) {
  std::string out;
  out.reserve(text.size());
  for (const char c : text) {
    if (c == '<') {
      out += "\\u003c";
    } else if (c == '>') {
      out += "\\u003e";
    } else if (c == '&') {
      out += "\\u0026";
    } else {
      out += c;
    }
  }
  return out;
}

std::string DumpAsGo(const Json& json) {
  return EscapeAsGo(DumpJson(json));
}

Json UrlsOrNull(const std::vector<std::string>& urls) {
  return urls.empty() ? Json(nullptr) : Json(urls);
}

Json ToObject(const Member& member) {
  Json json;
  json["id"] = member.id.value;
  json["peerURLs"] = UrlsOrNull(member.peer_urls);
  if (member.is_learner) json["isLearner"] = true;
  if (!member.name.empty()) json["name"] = member.name;
  if (!member.client_urls.empty()) json["clientURLs"] = member.client_urls;
  return json;
}

std::vector<std::string> Urls(const Json& json, const char* key) {
  const auto found = json.find(key);
  if (found == json.end() || found->is_null()) return {};
  return found->get<std::vector<std::string>>();
}

Member FromObject(const Json& json) {
  Member member;
  // By reference, because a number beyond 64 bits is parsed as a fraction, which is not an id.
  member.id = MemberId{json.at("id").get_ref<const Json::number_unsigned_t&>()};
  member.peer_urls = Urls(json, "peerURLs");
  member.is_learner = json.value("isLearner", false);
  member.name = json.value("name", "");
  member.client_urls = Urls(json, "clientURLs");
  return member;
}

// Runs `parse` on the parsed text; a vendor exception becomes our Error.
template <typename Parse>
auto Parsed(std::string_view text, std::string_view what, Parse parse)
    -> Result<decltype(parse(Json()))> {
  const Result<Json> json = ParseOrderedJson(text);
  if (!json.ok()) return Annotate(json.error(), what);
  try {
    return parse(*json);
  } catch (const Json::exception& e) {
    return Error{Code::kInvalidArgument, std::string(what) + ": " + e.what()};
  }
}

}  // namespace

std::string ToJson(const Member& member) {
  return DumpAsGo(ToObject(member));
}

Result<Member> ParseMember(std::string_view json) {
  return Parsed(json, "member", FromObject);
}

Result<Member> ParseAttributes(std::string_view json) {
  return Parsed(json, "attributes", [](const Json& object) {
    Member member;
    member.name = object.value("name", "");
    member.client_urls = Urls(object, "clientURLs");
    return member;
  });
}

std::string ToJson(const std::vector<Member>& members) {
  std::vector<Member> sorted = members;
  std::sort(sorted.begin(), sorted.end(),
            [](const Member& a, const Member& b) { return a.id < b.id; });
  Json array = Json::array();
  for (const Member& member : sorted) array.push_back(ToObject(member));
  return DumpAsGo(array);
}

Result<std::vector<Member>> ParseMembers(std::string_view json) {
  return Parsed(json, "member list", [](const Json& array) {
    std::vector<Member> members;
    for (const Json& entry : array) members.push_back(FromObject(entry));
    return members;
  });
}

std::string ToJson(const ChangeContext& context) {
  Json json = ToObject(context.member);
  json["isPromote"] = context.is_promote;
  if (context.takes_back) json["takesBack"] = true;
  if (context.max_learners) json["maxLearners"] = *context.max_learners;
  return DumpAsGo(json);
}

Result<ChangeContext> ParseChangeContext(std::string_view json) {
  return Parsed(json, "membership change", [](const Json& object) {
    ChangeContext context{FromObject(object), object.value("isPromote", false),
                          object.value("takesBack", false)};
    if (const auto limit = object.find("maxLearners"); limit != object.end()) {
      context.max_learners = limit->get_ref<const Json::number_unsigned_t&>();
    }
    return context;
  });
}

}  // namespace quorate::server::membership
