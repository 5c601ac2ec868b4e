// AzureDialect: how requests to Azure Blob Storage are addressed and authorized, and what its
// errors mean.
//
// A request's path is that of the blob in the container ("/prefix/key"), or empty for the
// container.
//
// Thread: one at a time.
#pragma once

#include <memory>
#include <string>

#include "backup/objectstore/azure_store.h"
#include "backup/objectstore/store_http.h"

namespace quorate::backup::objectstore {

// Errors: kInvalidArgument if the key is not valid base64. Borrows the clock.
Result<std::unique_ptr<Dialect>> MakeAzureDialect(const AzureOptions& options,
                                                  const io::Clock& clock);

// The text that a shared key signs. path: encoded, as it is sent.
std::string AzureTextToSign(const StoreRequest& request, const std::string& account,
                            const std::string& path, const HttpHeaders& headers);

}  // namespace quorate::backup::objectstore
