// StoreHttp: sends HTTP requests to a store one at a time, and retries transient failures.
//
// All stores and credential services use it, so they share one policy: which failures are
// transient, how long to back off, and which Code a response maps to. A Dialect supplies what
// differs between providers: addressing, signing and the error format.
//
// A store that is unreachable from the start fails quickly, so that a wrong address is reported at
// once. During a long transfer, retries are extended, because a failure would lose the progress and
// the store may just be restarting. A store that throttles gets twice the attempts, which takes
// half a minute.
//
// Only store_http.cc and http_get.cc use libcurl (curl_library.h).
//
// Thread: one at a time.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "backup/objectstore/object_store.h"
#include "foundation/base/result.h"
#include "foundation/io/clock.h"

namespace quorate::backup::objectstore {

using HttpHeaders = std::map<std::string, std::string>;  // names are in lower case

struct StoreRequest {
  const char* method = "GET";
  std::string path{};  // encoded; its meaning depends on the Dialect
  std::map<std::string, std::string> query{};
  HttpHeaders headers{};
  std::string_view body{};
  std::string address{};  // for error messages: "s3://bucket/key"
  // Whether the request completes a multipart upload. Such a request may take minutes, may fail
  // after status 200, and may have succeeded although its response was lost.
  bool completes = false;
  long accepted_status = 0;          // a status of 300 or more that counts as success
  std::string_view accepted_code{};  // a provider's error code that counts as success
};

struct StoreResponse {
  long status = 0;
  HttpHeaders headers;
  std::string body;  // empty if a sink received it
};

// Outgoing: one attempt, as it is sent.
struct Outgoing {
  std::string url;
  HttpHeaders headers;
};

// StoreFailure: the classification of an error response.
struct StoreFailure {
  Error error;
  bool retryable = false;  // another attempt may succeed
  bool expired = false;    // another attempt may succeed with new credentials
  bool throttled = false;  // the store asks for fewer requests
  std::string code{};      // the provider's own
};

class Dialect {
 public:
  virtual ~Dialect() = default;

  // Adds the URL and credentials. It is called for every attempt, so credentials that are about to
  // expire are renewed during a long upload. Errors: those of getting credentials.
  virtual Result<Outgoing> Prepare(const StoreRequest& request) = 0;
  virtual StoreFailure Classify(const StoreRequest& request,
                                const StoreResponse& response) const = 0;
  // Drops the cached credentials. Returns false if they cannot be renewed.
  virtual bool ForgetCredentials() { return false; }
};

struct HttpOptions {
  std::string ca{};    // PEM text of the trusted CAs; empty: the system's
  int attempts = 5;    // for each request
  int pause_ms = 200;  // backoff before the second attempt; doubles up to 32 times this
  // How long a request is retried during a long transfer, counted from its first failure.
  std::chrono::seconds retry_window{120};
  bool extended_retries = false;  // as if StoreHttp::ExtendRetries had been called
  // A request fails after this many seconds without data, or if it stays below the minimum rate for
  // twice that time (stall_detector.h). See also StoreRequest::completes.
  int stall_seconds = 30;
  std::uint64_t bytes_per_second_min = 16384;
  bool direct = false;  // never through a proxy
};

class StoreHttp {
 public:
  // Borrows the clock.
  static Result<std::unique_ptr<StoreHttp>> Make(std::unique_ptr<Dialect> dialect,
                                                 HttpOptions options, const io::Clock& clock);
  virtual ~StoreHttp() = default;

  // A status of 300 or more becomes an Error with the store's own code and message. Errors:
  // kAborted when a repeated request with `completes` finds no upload any more, because the first
  // request may have completed it.
  virtual Result<StoreResponse> Send(const StoreRequest& request) = 0;
  // Streams the body from `offset` to the sink. A broken transfer resumes at the same position.
  virtual Status Download(StoreRequest request, std::uint64_t offset, const Sink& sink) = 0;

  // Call this when a long upload has started. From then on, requests are retried for
  // HttpOptions::retry_window. A download enables this by itself after some megabytes. Once a
  // request has failed despite it, later requests fail quickly again.
  virtual void ExtendRetries() = 0;
  // Like ObjectStore::WaitBy. Requests that start after an interruption are still sent, for
  // cleanup, but without extended retries. Errors of interrupted requests: kCancelled.
  virtual void WaitBy(const Wait& wait) = 0;

  // How far the server's clock was ahead of ours in its last response; nullopt: it sent no date.
  virtual std::optional<std::chrono::seconds> ClockAhead() const = 0;
};

// Parses the date in this response header; nullopt: there is none.
std::optional<std::chrono::system_clock::time_point> DateIn(const StoreResponse& response,
                                                            const std::string& header);

// Classifies a status with the provider's own code and message. The error reads like
// "s3://bucket/key: HTTP status 403 SignatureDoesNotMatch: ...".
StoreFailure MakeFailure(const StoreRequest& request, long status, const std::string& code,
                         const std::string& message);

}  // namespace quorate::backup::objectstore
