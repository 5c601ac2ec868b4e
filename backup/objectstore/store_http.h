// StoreHttp: sends requests to a store one at a time, and repeats those that may succeed later.
//
// All stores and the services that give them credentials share it, and so they share one policy:
// which failures pass by themselves, how long to wait between two attempts, and which Code an
// answer becomes. A Dialect has what differs between them: addresses, signatures and the form of
// error messages.
//
// A store that does not answer at first is soon given up, so that a wrong address is told at once.
// When much was moved already, a failure would lose it, and so the store is waited for: it may have
// been restarted. A store that throttles requests gets twice the attempts: half a minute.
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
  // Whether the request completes an upload in parts. Such a request may take minutes, may fail
  // after status 200, and may have succeeded although its answer was lost.
  bool completes = false;
  long accepted_status = 0;          // a status from 300 on that is no failure of this request
  std::string_view accepted_code{};  // the same for one of the provider's error codes
};

struct StoreResponse {
  long status = 0;
  HttpHeaders headers;
  std::string body;  // empty when a sink took it
};

// Outgoing: one attempt, as it is sent.
struct Outgoing {
  std::string url;
  HttpHeaders headers;
};

// Refusal: what an answer means that is no success.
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

  // Adds address and credentials. It is called for every attempt, so credentials that are about to
  // expire are renewed during a long upload. Errors: those of getting credentials.
  virtual Result<Outgoing> Prepare(const StoreRequest& request) = 0;
  virtual StoreFailure Classify(const StoreRequest& request,
                                const StoreResponse& response) const = 0;
  // Returns whether the next Prepare gets new credentials; false: there are no others.
  virtual bool ForgetCredentials() { return false; }
};

struct HttpOptions {
  std::string ca{};    // PEM text of the trusted CAs; empty: the system's
  int attempts = 5;    // for each request
  int pause_ms = 200;  // before the second attempt; doubled each time, up to 32 times as long
  // How long a request is tried again during a long transfer, counted from its first failure.
  std::chrono::seconds retry_window{120};
  bool extended_retries = false;  // as if StoreHttp::ExtendRetries had been called
  // A request fails after this many seconds without a byte, and when it is slower than the next
  // limit for twice that time (stall_detector.h). See also StoreRequest::completes.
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
  // Passes the body from `offset` on to the sink. If the transfer breaks, it continues at the same
  // place.
  virtual Status Download(StoreRequest request, std::uint64_t offset, const Sink& sink) = 0;

  // Tells that a long upload has begun: from now on, requests are tried again for
  // HttpOptions::retry_window. A download does so by itself after some megabytes. When a request
  // has failed in spite of it, the next ones are soon given up again.
  virtual void ExtendRetries() = 0;
  // As ObjectStore::WaitBy. Requests that begin after an interruption are sent all the same, to
  // tidy up, but nothing is waited for with patience. Errors of those that it ends: kCancelled.
  virtual void WaitBy(const Wait& wait) = 0;

  // How far the other side's clock was ahead of ours in its last answer; nullopt: it did not say.
  virtual std::optional<std::chrono::seconds> ClockAhead() const = 0;
};

// The time in this header of an answer; nullopt: it has none.
std::optional<std::chrono::system_clock::time_point> DateIn(const StoreResponse& response,
                                                            const std::string& header);

// The StoreFailure for a status with the provider's own code and message. Its text is such as
// "s3://bucket/key: HTTP status 403 SignatureDoesNotMatch: ...".
StoreFailure MakeFailure(const StoreRequest& request, long status, const std::string& code,
                         const std::string& message);

}  // namespace quorate::backup::objectstore
