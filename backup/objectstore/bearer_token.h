// BearerToken: parses an OAuth token response.
//
// Thread: any; a pure function.
// Source: RFC 6749, section 5.1.
#pragma once

#include <string>

#include "backup/objectstore/credential_cache.h"
#include "backup/objectstore/store_http.h"

namespace quorate::backup::objectstore {

using TokenSource = CredentialCache<std::string>::Fetch;

// From {"access_token":"..","expires_in":3599}. address: for the error's text. Errors: kUnknown
// when the answer has no token.
Result<Expiring<std::string>> ReadBearerToken(const StoreResponse& response,
                                              const std::string& address, const io::Clock& clock);

}  // namespace quorate::backup::objectstore
