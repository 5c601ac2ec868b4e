// RestClient: the real Http, on cpprestsdk. Only these two files include that library.
//
// cpprestsdk's timeout counts the time without data, so each `quiet_max` has a client of its own.
// The threads of the library's pool never wait: they only hand lines over. The reader of a stream
// asks for the next line after it has taken the last one, so at most one line and the library's
// buffer are held in memory.
//
// TLS files are checked for changes every five minutes. A token file is read again after 60
// seconds, or when the server answers 401.
//
// Ownership: borrows the Clock and Disk, which must outlive it. Streams may outlive it.
// Thread: any.
#pragma once

#include <memory>

#include "operator/kube/config.h"
#include "operator/kube/http.h"

namespace quorate::io {
class Clock;
class Disk;
}  // namespace quorate::io

namespace quorate::op::kube {

class RestClient : public Http {
 public:
  // kInvalidArgument if the configuration cannot work (an unreadable certificate, a bad URL).
  static Result<std::unique_ptr<RestClient>> Create(ConnectionConfig config, io::Clock& clock,
                                                    io::Disk& disk);
  ~RestClient() override;
  RestClient(const RestClient&) = delete;
  RestClient& operator=(const RestClient&) = delete;

  Result<HttpResponse> Send(const HttpRequest& request,
                            std::chrono::milliseconds quiet_max) override;
  std::unique_ptr<HttpStream> Open(const HttpRequest& request,
                                   std::chrono::milliseconds quiet_max) override;

 private:
  struct Impl;
  explicit RestClient(std::shared_ptr<Impl> impl);
  std::shared_ptr<Impl> impl_;  // shared with streams that are still open
};

}  // namespace quorate::op::kube
