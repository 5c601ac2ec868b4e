// AzureStore: stores objects as block blobs in a container of Azure Blob Storage.
//
// A large object is uploaded as blocks, which become the blob when their list is committed. Until
// then they are invisible, and Azure deletes uncommitted blocks after a week.
//
// Source: Azure Storage REST API ("Put Blob", "Put Block", "Put Block List", "List Blobs",
//   "Authorize with Shared Key").
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "backup/objectstore/bearer_token.h"
#include "backup/objectstore/object_store.h"
#include "foundation/io/clock.h"

namespace quorate::backup::objectstore {

struct AzureOptions {
  std::string account;
  std::string container;
  std::string prefix;    // put before every key; slashes at its ends are ignored
  std::string endpoint;  // of the account's blob service; empty: Azure's own
  // One of these three is set. Without any, requests are not authorized.
  std::string key;        // an access key of the account, in base64
  std::string sas_token;  // "sv=...&sig=...", with or without "?"
  TokenSource identity;   // provides bearer tokens, which are renewed before they expire
  std::uint64_t block_bytes = 16ULL * 1024 * 1024;  // a blob has at most 50000 blocks
  int attempts = 5;                                 // for each request
  std::chrono::seconds retry_window{120};           // as in HttpOptions
  int stall_seconds = 30;            // a request fails after this long without a byte
  const io::Clock* clock = nullptr;  // borrowed; null: the machine's
};

// Makes the store without any I/O. Errors: kInvalidArgument for an option that cannot be used; the
// error's text never contains a credential.
Result<std::unique_ptr<ObjectStore>> MakeAzureStore(AzureOptions options);

}  // namespace quorate::backup::objectstore
