// ReadBudgetedBody: collects the body of a JSON request. One of over 64 KiB pauses until the
// pool has memory for all of it, as a gRPC request does.
//
// Thread: the loop of the exchange.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "server/budget/pool.h"
#include "server/gateway/http_call.h"

namespace quorate::server::gateway {

// The reservation is null for a small body. Errors: as http::HttpExchange::ReadBody.
using BodyRead = std::function<void(const Result<std::string>&, const budget::ReservationPtr&)>;

void ReadBudgetedBody(const CallStart& start, std::size_t bytes_max, BodyRead done);

}  // namespace quorate::server::gateway
