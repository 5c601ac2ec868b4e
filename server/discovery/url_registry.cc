#include "server/discovery/url_registry.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <string_view>
#include <utility>
#include <vector>

#include "foundation/base/json_field.h"
#include "foundation/base/json_nesting.h"
#include "foundation/base/json_text.h"
#include "foundation/base/log.h"
#include "foundation/base/text_codec.h"
#include "foundation/http/http_client.h"
#include "foundation/net/endpoint.h"
#include "foundation/tls/tls.h"

namespace quorate::server::discovery {
namespace {

constexpr auto kRequestTimeout = std::chrono::seconds(5);
constexpr std::size_t kJsonBytesMax = std::size_t{4} << 20;
constexpr int kRedirectsMax = 10;
constexpr int kKeyNotFound = 100;  // etcd 2's error codes
constexpr int kNodeExists = 105;
constexpr const char* kHowToGetAUrl =
    "use the URL that `curl 'http://HOST:PORT/new?size=N'` prints; a Quorate member serves it only "
    "with --quorate-discovery-service";

struct Location {
  net::Endpoint endpoint;
  std::string path;  // without "/" at the end
};

// http://host[:port]/path
Result<Location> ParseLocation(const std::string& url) {
  const std::size_t host = url.find("://") == std::string::npos ? 0 : url.find("://") + 3;
  const std::size_t path = std::min(url.find('/', host), url.size());
  std::string server = url.substr(0, path);
  const std::size_t colon = server.rfind(':');
  const bool has_port = colon != std::string::npos && colon > host && server.back() != ']';
  if (!has_port) server += server.starts_with("https:") ? ":443" : ":80";
  Location location{TRY(net::ParseUrl(server)), url.substr(path)};
  while (location.path.ends_with('/')) location.path.pop_back();
  return location;
}

std::uint64_t NumberField(const nlohmann::json& object, const char* name) {
  const auto field = object.find(name);
  return field != object.end() && field->is_number_unsigned() ? field->get<std::uint64_t>() : 0;
}

class UrlRegistry final : public Registry {
 public:
  UrlRegistry(Location place, std::optional<net::Endpoint> proxy,
              std::shared_ptr<tls::TlsClient> tls, net::EventLoop& loop, const Pause& pause)
      : place_(std::move(place)),
        proxy_(std::move(proxy)),
        pause_(pause),
        client_(loop, http::HttpClientOptions{.tls = std::move(tls)}) {}

  std::string SizeKey() const override {
    return net::ToUrl(place_.endpoint) + place_.path + "/_config/size";
  }

  Result<std::optional<std::string>> Size() override {
    const auto node = Ask("GET", "/_config/size", "");
    if (!node.ok() && node.error().code == Code::kNotFound) return std::optional<std::string>();
    if (!node.ok()) return node.error();
    return std::optional<std::string>(StringField(*node, "value"));
  }

  Result<std::vector<Member>> Members() override {
    const nlohmann::json folder = TRY(Ask("GET", "", ""));
    std::vector<std::pair<std::uint64_t, Member>> found;
    const auto nodes = folder.find("nodes");
    if (nodes != folder.end() && nodes->is_array()) {
      for (const auto& node : *nodes) {
        if (!node.is_object()) continue;
        const std::string key = StringField(node, "key");
        const std::string id = key.substr(key.rfind('/') + 1);
        if (id == "_config") continue;
        found.push_back({NumberField(node, "createdIndex"), {id, StringField(node, "value")}});
      }
    }
    std::stable_sort(found.begin(), found.end(),
                     [](const auto& a, const auto& b) { return a.first < b.first; });
    std::vector<Member> members;
    members.reserve(found.size());
    for (auto& [index, member] : found) members.push_back(std::move(member));
    return members;
  }

  Status Register(const Member& member) override {
    const auto created =
        Ask("PUT", "/" + member.id + "?prevExist=false", "value=" + PercentEncode(member.urls));
    if (!created.ok()) return created.error();
    return {};
  }

 private:
  // Returns the "node" of the answer.
  Result<nlohmann::json> Ask(const std::string& method, const std::string& below,
                             const std::string& form) {
    const http::HttpResponse answer = TRY(Fetch(method, below, form));
    if (answer.status >= 500) {
      return Error{Code::kUnavailable, "client: etcd member " + net::ToUrl(place_.endpoint) +
                                           " returns server error [" +
                                           std::string(http::ReasonPhrase(answer.status)) + "]"};
    }
    if (!CheckNesting(answer.body).ok()) return NoRegistry(answer.status);
    const auto json = ParseJson(answer.body);
    const auto node = json.is_object() ? json.find("node") : json.end();
    if (json.is_object() && node != json.end() && node->is_object()) return *node;
    switch (json.is_object() ? NumberField(json, "errorCode") : 0) {
      case 0:
        return NoRegistry(answer.status);
      case kKeyNotFound:
        return Error{Code::kNotFound, StringField(json, "message")};
      case kNodeExists:
        return Error{Code::kAlreadyExists, "discovery: found duplicate id"};
      default:
        return Error{Code::kUnknown,
                     StringField(json, "message") + " (" + StringField(json, "cause") + ")"};
    }
  }

  Error NoRegistry(int status) const {
    return Error{Code::kInvalidArgument,
                 "discovery: bad discovery endpoint: " + net::ToUrl(place_.endpoint) + " answers " +
                     std::to_string(status) + " for " + place_.path + "; " + kHowToGetAUrl};
  }

  Result<http::HttpResponse> Fetch(const std::string& method, const std::string& below,
                                   const std::string& form) {
    Location place = place_;
    place.path += below;
    for (int redirects = 0; redirects <= kRedirectsMax; ++redirects) {
      http::HttpResponse answer = TRY(FetchOnce(place, method, form));
      if (answer.status < 300 || answer.status >= 400) return answer;
      place = TRY(ParseLocation(std::string(answer.headers.Get("Location"))));
    }
    return Error{Code::kUnavailable, "client: too many redirects"};
  }

  Result<http::HttpResponse> FetchOnce(const Location& place, const std::string& method,
                                       const std::string& form) {
    http::HttpRequest request;
    request.method = method;
    request.target = place.path.empty() ? "/" : place.path;
    request.headers.Set("Host", net::ToHostPort(place.endpoint));
    if (!form.empty()) {
      request.headers.Set("Content-Type", "application/x-www-form-urlencoded");
      request.body = form;
    }
    if (proxy_) request.target = net::ToUrl(place.endpoint) + request.target;
    const auto promise = std::make_shared<std::promise<Result<http::HttpResponse>>>();
    client_.Fetch(
        proxy_.value_or(place.endpoint), std::move(request), kRequestTimeout, kJsonBytesMax,
        [promise](Result<http::HttpResponse> answer) { promise->set_value(std::move(answer)); });
    return Await(promise->get_future(), pause_);
  }

  const Location place_;
  const std::optional<net::Endpoint> proxy_;
  const Pause& pause_;
  http::HttpClient client_;
};

// A host:port without a scheme is meant as http.
Result<std::optional<net::Endpoint>> ProxyOf(const std::string& text, const std::string& url) {
  if (text.empty()) return std::optional<net::Endpoint>();
  const auto location = ParseLocation(text.starts_with("http") ? text : "http://" + text);
  if (!location.ok()) {
    return Error{Code::kInvalidArgument,
                 "invalid proxy address \"" + text + "\": " + location.error().message};
  }
  if (url.starts_with("https:")) {
    return Error{
        Code::kInvalidArgument,
        "--discovery-proxy can only be used with an http:// URL in --discovery; remove it, "
        "or use --discovery-endpoints and --discovery-token"};
  }
  log::Info("running proxy with discovery", {{"proxy-url", net::ToUrl(location->endpoint)}});
  return std::optional<net::Endpoint>(location->endpoint);
}

}  // namespace

Result<std::unique_ptr<Registry>> OpenUrlRegistry(const std::string& url, const std::string& proxy,
                                                  net::EventLoop& loop, const Pause& pause) {
  Location place = TRY(ParseLocation(url));
  if (place.path.empty()) {
    return Error{Code::kInvalidArgument,
                 "--discovery=" + url + " names no token; " + kHowToGetAUrl};
  }
  auto through = TRY(ProxyOf(proxy, url));
  // With the CAs of the system. A redirect may lead to https, too.
  auto tls = TRY(tls::TlsClient::Make({}));
  return std::unique_ptr<Registry>(std::make_unique<UrlRegistry>(
      std::move(place), std::move(through), std::move(tls), loop, pause));
}

}  // namespace quorate::server::discovery
