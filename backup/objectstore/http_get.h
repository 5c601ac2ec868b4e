// HttpGet: reads one short document over HTTP, such as the metrics of a member.
//
// It connects directly, never through a proxy, makes one attempt, and is limited to 10 s and 16
// MiB.
//
// Thread: any.
#pragma once

#include <string>

#include "foundation/base/result.h"

namespace quorate::backup::objectstore {

// HttpTls: PEM texts for https://.
struct HttpTls {
  std::string ca{};           // empty: the system's CAs
  std::string certificate{};  // empty: no client certificate
  std::string key{};
  bool skip_verify = false;  // accepts any server certificate: for tests only
};

struct HttpPage {
  long status = 0;
  std::string body;
};

// Returns the answer, whatever its status. Errors: kUnavailable; the text has the URL and the
// reason.
Result<HttpPage> HttpGetPage(const std::string& url, const HttpTls& tls);
// Returns the body of an answer with status 200. Errors: the same, also for any other status.
Result<std::string> HttpGet(const std::string& url, const HttpTls& tls);

}  // namespace quorate::backup::objectstore
