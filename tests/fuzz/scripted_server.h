// ScriptedServer: a server on the loopback address whose responses come from the fuzzer, for
// clients that open their own connections.
//
// Each connection gets the next response of the script as soon as its first bytes have arrived, and
// is then closed. After the script, every connection gets status 400.
//
// A response must not name an address that the client would follow, so a target never takes a
// Location header from its input.
//
// Thread: any. The server has its own thread.
#pragma once

#include <deque>
#include <string>
#include <string_view>

#include "foundation/base/mutex.h"

namespace quorate::fuzz {

class ScriptedServer {
 public:
  // The one of this process.
  static ScriptedServer& Get();

  const std::string& url() const { return url_; }  // "http://127.0.0.1:PORT"

  // Replaces the rest of the script.
  void Play(std::deque<std::string> responses);

 private:
  ScriptedServer();
  void Serve();
  std::string NextResponse();

  int listener_;
  std::string url_;
  Mutex mutex_;
  std::deque<std::string> responses_ QUORATE_GUARDED_BY(mutex_);
};

// An HTTP/1.1 response. Each line of `headers` ends with CRLF.
std::string MakeResponse(int status, std::string_view headers, std::string_view body);

}  // namespace quorate::fuzz
