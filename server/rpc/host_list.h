// HostList: the hosts that a plaintext HTTP request may name (--host-whitelist).
//
// A web page can give its own host name the address of this server, and the browser then lets the
// page's scripts read the answers (DNS rebinding). Such a request names the page's host. Under TLS
// there is no such attack, because the certificate does not match the page's host.
//
// Thread: any.
// Source: etcd server/embed/serve.go (the status and the texts).
#pragma once

#include <functional>
#include <memory>
#include <set>
#include <string>
#include <string_view>

#include "foundation/base/log_rate_limiter.h"
#include "foundation/http/http_server.h"

namespace quorate::server::rpc {

class HostList {
 public:
  // Names and addresses without a port, compared exactly; "*": any host.
  explicit HostList(std::set<std::string, std::less<>> hosts);

  // Returns false if the request names another host; it is answered with status 421 then.
  bool Admit(http::HttpExchange& exchange) const;

 private:
  const std::set<std::string, std::less<>> hosts_;
  const std::unique_ptr<log::LogRateLimiter> lines_ = std::make_unique<log::LogRateLimiter>();
};

// Returns the host of a Host header without its port, as Go's net.SplitHostPort finds it: "::1" for
// "[::1]:2379". A text of another form is returned as it is.
std::string_view WithoutPort(std::string_view host);

}  // namespace quorate::server::rpc
