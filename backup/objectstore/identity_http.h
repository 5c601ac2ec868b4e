// IdentityHttp: sends requests to the services that exchange an identity for credentials.
//
// Thread: any.
#pragma once

#include "backup/objectstore/store_http.h"
#include "foundation/io/clock.h"

namespace quorate::backup::objectstore {

// Sends one request, with the retries that all stores have. request.path is the whole URL. An
// error's text has the service's own code and message, from XML or JSON.
Result<StoreResponse> CallIdentityService(const StoreRequest& request, const HttpOptions& options,
                                          const io::Clock& clock);

// Encodes a form: "a=1&b=x%2Fy". Its content type is kFormType.
std::string FormOf(const std::map<std::string, std::string>& fields);
inline constexpr const char* kFormType = "application/x-www-form-urlencoded";

}  // namespace quorate::backup::objectstore
