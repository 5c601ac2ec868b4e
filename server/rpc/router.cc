#include "server/rpc/router.h"

#include "foundation/base/check.h"
#include "foundation/base/strings.h"
#include "server/rpc/cors.h"

namespace quorate::server::rpc {
namespace {

// Splits "/package.Service/Method" into "package.Service" and "Method"; both are empty when
// malformed.
std::pair<std::string_view, std::string_view> Split(std::string_view path) {
  if (path.starts_with('/')) path.remove_prefix(1);
  const std::size_t slash = path.rfind('/');
  if (slash == std::string_view::npos) return {};
  return {path.substr(0, slash), path.substr(slash + 1)};
}

// Resolves "//", "." and "..", as Go's ServeMux does before it redirects.
std::string CleanPath(std::string_view path) {
  if (!path.starts_with('/')) return std::string(path);
  std::string clean;
  for (const std::string& segment : strings::Split(path, '/')) {
    if (segment == "..") {
      clean.resize(clean.empty() ? 0 : clean.rfind('/'));
    } else if (!segment.empty() && segment != ".") {
      clean += "/" + segment;
    }
  }
  return clean.empty() || path.ends_with('/') ? clean + "/" : clean;
}

}  // namespace

void Router::Unary(std::string_view path, UnaryHandler handler) {
  CHECK(!Split(path).first.empty());
  services_.emplace(Split(path).first);
  Method method;
  method.unary = std::move(handler);
  CHECK(methods_.emplace(path, std::move(method)).second);
}

void Router::Streaming(std::string_view path, StreamHandler handler, bool endless) {
  CHECK(!Split(path).first.empty());
  services_.emplace(Split(path).first);
  Method method;
  method.streaming = std::move(handler);
  method.endless = endless;
  CHECK(methods_.emplace(path, std::move(method)).second);
}

void Router::MakeEndless(std::string_view path) {
  const auto method = methods_.find(path);
  CHECK(method != methods_.end());
  method->second.endless = true;
}

void Router::Http(std::string_view path, HttpHandler handler) {
  CHECK(path.starts_with('/'));
  CHECK(http_.emplace(path, std::move(handler)).second);
}

const std::pair<const std::string, Router::Method>* Router::FindMethod(
    std::string_view path) const {
  const auto found = methods_.find(path);
  return found == methods_.end() ? nullptr : &*found;
}

Error Router::UnknownMethod(std::string_view path) const {
  const auto [service, method] = Split(path);
  if (method.empty() && service.empty()) {
    return {Code::kUnimplemented, "malformed method name: \"" + std::string(path) + "\""};
  }
  if (!services_.contains(service)) {
    return {Code::kUnimplemented, "unknown service " + std::string(service)};
  }
  return {Code::kUnimplemented,
          "unknown method " + std::string(method) + " for service " + std::string(service)};
}

void Router::ServeHttp(std::shared_ptr<http::HttpExchange> exchange) const {
  if (hosts_ && !hosts_->Admit(*exchange)) return;
  if (!origins_.empty()) {
    std::string origin = "*";
    if (!origins_.contains(origin)) origin = exchange->request().headers.Get("Origin");
    // Browsers leave it to the server to refuse a WebSocket from another origin.
    if (!origin.empty() && !origins_.contains(origin) &&
        exchange->request().headers.Has("Upgrade")) {
      return exchange->Respond(http::HttpResponse::Text(403, "origin not allowed by --cors"));
    }
    if (origins_.contains(origin)) exchange = AllowOrigin(std::move(exchange), std::move(origin));
    if (exchange->request().method == "OPTIONS") return exchange->Respond({});
  }
  const http::HttpRequest& request = exchange->request();
  if (const std::string clean = CleanPath(request.path()); clean != request.path()) {
    const std::string query = request.query().empty() ? "" : "?" + std::string(request.query());
    return exchange->Respond({.status = 307, .headers = {{"Location", clean + query}}, .body = ""});
  }
  const HttpHandler* handler = FindHttp(request.DecodedPath());
  if (handler == nullptr) {
    return exchange->Respond(http::HttpResponse::Text(404, "404 page not found"));
  }
  (*handler)(std::move(exchange));
}

const HttpHandler* Router::FindHttp(std::string_view path) const {
  if (const auto exact = http_.find(path); exact != http_.end()) return &exact->second;
  for (std::size_t slash = path.rfind('/'); slash != std::string_view::npos;
       slash = slash == 0 ? std::string_view::npos : path.rfind('/', slash - 1)) {
    const auto found = http_.find(path.substr(0, slash + 1));
    if (found != http_.end()) return &found->second;
  }
  return nullptr;
}

}  // namespace quorate::server::rpc
