// ArchiveStatusServer: serves an archiver's progress over HTTP: /status (JSON), /metrics and
// /livez.
//
// Ownership: borrows the clock; owns its loop and its port.
// Thread: Show from any; construct and destroy it on one thread.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "backup/archive/archive_copier.h"
#include "backup/archive/archiver.h"
#include "foundation/base/mutex.h"
#include "foundation/base/result.h"
#include "foundation/http/http_server.h"
#include "foundation/io/clock.h"
#include "foundation/net/event_loop.h"
#include "foundation/net/listener.h"

namespace quorate::ctl::backup_commands {

class ArchiveStatusServer {
 public:
  // address: "host:port" or ":port"; with port 0 the system chooses one.
  static Result<std::unique_ptr<ArchiveStatusServer>> Start(const std::string& address,
                                                            const io::Clock& clock);
  ~ArchiveStatusServer();
  ArchiveStatusServer(const ArchiveStatusServer&) = delete;
  ArchiveStatusServer& operator=(const ArchiveStatusServer&) = delete;

  // `copy` is the progress in the second store, if there is one.
  void Show(const backup::archive::ArchiveProgress& progress,
            const std::optional<backup::archive::CopyProgress>& copy = {});
  std::string address() const;  // with the port that the system chose

 private:
  explicit ArchiveStatusServer(const io::Clock& clock);
  http::HttpResponse Handle(const http::HttpRequest& request);

  const io::Clock& clock_;
  Mutex mutex_;
  backup::archive::ArchiveProgress progress_ QUORATE_GUARDED_BY(mutex_);
  std::optional<backup::archive::CopyProgress> copy_ QUORATE_GUARDED_BY(mutex_);
  net::EventLoop loop_;
  http::HttpServer server_;
  std::unique_ptr<net::Listener> listener_;
};

}  // namespace quorate::ctl::backup_commands
