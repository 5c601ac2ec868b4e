// FitnessRoute: how a member asks another for its fitness report, and the body of the response:
//
//   {"diskFull":false,"leader":"8e9e05c52164694d","troubled":false}
//
// Thread: any; pure functions.
#pragma once

#include <string>

#include "foundation/base/result.h"
#include "foundation/http/http.h"
#include "server/fitness/judge.h"

namespace quorate::server::listeners {

inline constexpr const char* kFitnessPath = "/quorate/fitness";  // POST, without a body

std::string FormatFitnessReport(const fitness::Report& report);
fitness::PeerAnswer ToPeerAnswer(const Result<http::HttpResponse>& response);

}  // namespace quorate::server::listeners
