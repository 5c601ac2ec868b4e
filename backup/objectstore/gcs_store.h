// GcsStore: stores objects in a bucket of Google Cloud Storage.
//
// A large object is sent as a resumable upload, and is invisible until the last chunk. If Google
// persists only part of a chunk, the rest is sent again.
//
// Source: Cloud Storage JSON API reference ("Objects"); "Perform resumable uploads".
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "backup/objectstore/bearer_token.h"
#include "backup/objectstore/object_store.h"
#include "foundation/io/clock.h"

namespace quorate::backup::objectstore {

struct GcsOptions {
  std::string bucket;
  std::string prefix;    // put before every key; slashes at its ends are ignored
  std::string endpoint;  // "https://host[:port]"; empty: Google's own
  TokenSource identity;  // provides bearer tokens, renewed before they expire; empty: anonymous
  std::uint64_t chunk_bytes = 16ULL * 1024 * 1024;  // a multiple of 256 KiB
  int attempts = 5;                                 // for each request
  std::chrono::seconds retry_window{120};           // as in HttpOptions
  int stall_seconds = 30;            // a request fails after this long without a byte
  const io::Clock* clock = nullptr;  // borrowed; null: the machine's
};

// Makes the store without any I/O. Errors: kInvalidArgument for an option that cannot be used.
Result<std::unique_ptr<ObjectStore>> MakeGcsStore(GcsOptions options);

}  // namespace quorate::backup::objectstore
