// Router: finds the handler for a gRPC method or an HTTP path.
//
// The router is filled at the start and then only read. Handlers run on the event loop of the
// connection: they decode, check and pass on the request, and never block.
//
// Thread: filled by one thread, then read by any.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "foundation/http/http_server.h"
#include "server/rpc/call.h"
#include "server/rpc/host_list.h"
#include "server/rpc/method_counters.h"

namespace quorate::server::rpc {

using UnaryHandler = std::function<void(std::shared_ptr<UnaryCall>)>;
using StreamHandler = std::function<void(std::shared_ptr<Stream>)>;
using HttpHandler = http::HttpServer::Handler;

class Router {
 public:
  // path: "/package.Service/Method". REQUIRES: not registered before.
  void Unary(std::string_view path, UnaryHandler handler);
  // endless: the call may go on after the client's half-close, for as long as the client wants. A
  // server that stops does not wait for such a call to end.
  void Streaming(std::string_view path, StreamHandler handler, bool endless = false);
  // Makes a registered unary method endless as well: its calls may wait until their clients cancel
  // them.
  void MakeEndless(std::string_view path);

  // A path is exact ("/health"), or ends in "/" and then covers everything below it ("/v3/"). The
  // longest match answers. "/" covers the rest; without it, other paths get Go's `404 page not
  // found`.
  void Http(std::string_view path, HttpHandler handler);
  // Lets scripts in pages from these origins ("*": any) read the HTTP answers, and answers the
  // OPTIONS requests that browsers send before.
  void AllowOrigins(std::set<std::string, std::less<>> origins) { origins_ = std::move(origins); }
  // Refuses plaintext HTTP requests that name another host; see rpc/host_list.h.
  void AllowHosts(std::set<std::string, std::less<>> hosts) { hosts_.emplace(std::move(hosts)); }

  // Lets a transport find the user of a request that it has not read yet. "": none.
  using FindUser =
      std::function<std::string(std::string_view token, const std::optional<tls::TlsPeer>& tls)>;
  void IdentifyUsers(FindUser find_user) { find_user_ = std::move(find_user); }
  budget::Client ClientOf(std::string_view token, const net::Connection& connection) const {
    return budget::MakeClient(find_user_ ? find_user_(token, connection.tls()) : "",
                              connection.remote_address());
  }

  struct Method {
    UnaryHandler unary;  // exactly one of the two handlers is set
    StreamHandler streaming;
    bool endless = false;
    std::unique_ptr<MethodCounters> counters = std::make_unique<MethodCounters>();
  };
  // The registered path and its method; null when there is none. Lives as long as the router.
  const std::pair<const std::string, Method>* FindMethod(std::string_view path) const;
  const std::map<std::string, Method, std::less<>>& methods() const { return methods_; }
  // The error that grpc-go gives for a path without a method.
  Error UnknownMethod(std::string_view path) const;
  // Calls the handler of the request's path.
  void ServeHttp(std::shared_ptr<http::HttpExchange> exchange) const;

 private:
  const HttpHandler* FindHttp(std::string_view path) const;

  std::map<std::string, Method, std::less<>> methods_;
  std::set<std::string, std::less<>> services_;
  std::map<std::string, HttpHandler, std::less<>> http_;
  std::set<std::string, std::less<>> origins_;
  FindUser find_user_;
  std::optional<HostList> hosts_;  // nullopt: any host
};

}  // namespace quorate::server::rpc
