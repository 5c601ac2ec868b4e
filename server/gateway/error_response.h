// ErrorResponse: errors in the format of etcd's gateway: {"code":3,"message":"etcdserver: key is
// not provided"}, with the HTTP status that belongs to the code.
//
// Thread: pure functions.
#pragma once

#include <string>

#include "foundation/base/result.h"
#include "foundation/http/http.h"

namespace quorate::server::gateway {

int HttpStatusOf(Code code);
std::string ErrorJson(const Error& error);
http::HttpResponse ErrorResponse(const Error& error);

}  // namespace quorate::server::gateway
