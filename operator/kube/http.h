// Http: the door to an API server: sends a request and returns its whole answer, or reads the
// answer line by line.
//
// RestClient is the real implementation; tests/sim/kube_api.h answers from memory. Both pass
// tests/contracts/kube_contract.h. Http only carries bytes and status codes; Client (kube/client.h)
// knows what they mean for Kubernetes.
//
// Errors: only if there is no answer: kUnavailable (not reached, or the connection broke),
// kDeadlineExceeded (took too long), kCancelled, kUnauthenticated (the TLS handshake was refused).
// After such an error the outcome of a write is unknown. An answer with any status code, 500
// included, is not an Error.
// Thread: any; calls may run at the same time.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>

#include "foundation/base/result.h"

namespace quorate::op::kube {

struct HttpRequest {
  std::string method = "GET";
  std::string target;        // path and query, percent-encoded: "/api/v1/pods?limit=500"
  std::string content_type;  // of the body; empty if there is none
  std::string body;
};

struct HttpResponse {
  int status = 0;
  std::string content_type;
  std::optional<std::chrono::seconds> retry_after;  // the Retry-After header, if it is a number
  std::string body;
};

// HttpStream: an answer that is read one line at a time while it arrives.
//
// The first event is the head. If its status is not 200, the head contains the whole body (cut at 1
// MiB), and kEnd follows. kEnd means that the server finished; an Error means that the connection
// broke.
//
// Thread: Next() from one thread at a time; Cancel() from any.
class HttpStream {
 public:
  struct Event {
    enum class Kind { kHead, kLine, kEnd, kIdle };
    Kind kind = Kind::kIdle;
    HttpResponse head;  // kHead
    std::string line;   // kLine, without its newline
  };

  virtual ~HttpStream() = default;

  // Waits at most `patience` for the next event. If none comes, it returns kIdle, and the stream
  // goes on. After kEnd or an Error every later call returns the same.
  virtual Result<Event> Next(std::chrono::milliseconds patience) = 0;

  // Closes the connection. A waiting Next() returns kCancelled at once.
  virtual void Cancel() = 0;
};

class Http {
 public:
  virtual ~Http() = default;

  // Sends the request and waits for the whole answer. Fails if no byte arrives for `quiet_max`.
  virtual Result<HttpResponse> Send(const HttpRequest& request,
                                    std::chrono::milliseconds quiet_max) = 0;

  // Starts a request whose answer is read as it arrives; returns at once. If no byte arrives for
  // `quiet_max`, the stream ends with kDeadlineExceeded. So a watch must ask for bookmarks, or for
  // a timeout shorter than that.
  virtual std::unique_ptr<HttpStream> Open(const HttpRequest& request,
                                           std::chrono::milliseconds quiet_max) = 0;
};

}  // namespace quorate::op::kube
