// ReadBudgetedBody: collects the body of a JSON request. After its first 64 KiB it pauses until the
// pool has memory for all of it, as a gRPC request does.
//
// Thread: the loop of the exchange.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "foundation/http/http_server.h"
#include "server/budget/pool.h"

namespace quorate::server::gateway {

// The reservation is null for a small body. Errors: as http::HttpExchange::ReadBody.
using BodyRead = std::function<void(const Result<std::string>&, const budget::ReservationPtr&)>;

// Without a pool, nothing pauses.
void ReadBudgetedBody(const std::shared_ptr<http::HttpExchange>& exchange, std::size_t bytes_max,
                      budget::Pool* pool, BodyRead done);

}  // namespace quorate::server::gateway
