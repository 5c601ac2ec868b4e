// CORS: lets scripts in web pages read the HTTP answers, as etcd does by default.
#pragma once

#include <memory>
#include <string>

#include "foundation/http/http_server.h"

namespace quorate::server::rpc {

// Returns the same exchange, whose answers now tell the browser that pages of `origin` may read
// them ("*": pages of any origin).
std::shared_ptr<http::HttpExchange> AllowOrigin(std::shared_ptr<http::HttpExchange> exchange,
                                                std::string origin);

}  // namespace quorate::server::rpc
