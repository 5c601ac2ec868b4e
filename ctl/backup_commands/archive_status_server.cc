#include "ctl/backup_commands/archive_status_server.h"

#include <utility>

#include "backup/archive/archive_report.h"
#include "backup/contract/contract.h"
#include "foundation/net/endpoint.h"

namespace quorate::ctl::backup_commands {
namespace {

http::HttpServerOptions StatusServerOptions() {
  http::HttpServerOptions options;
  options.header_bytes_max = 16 << 10;
  options.header_timeout = std::chrono::seconds(10);
  options.idle_timeout = std::chrono::minutes(2);
  return options;
}

}  // namespace

ArchiveStatusServer::ArchiveStatusServer(const io::Clock& clock)
    : clock_(clock),
      loop_("archive-page"),
      server_(StatusServerOptions(), [this](const std::shared_ptr<http::HttpExchange>& exchange) {
        exchange->Respond(Handle(exchange->request()));
      }) {}

ArchiveStatusServer::~ArchiveStatusServer() {
  if (listener_) listener_->Stop();
  server_.Drain(std::chrono::seconds(1));
  loop_.Stop();
}

Result<std::unique_ptr<ArchiveStatusServer>> ArchiveStatusServer::Start(const std::string& address,
                                                                        const io::Clock& clock) {
  std::unique_ptr<ArchiveStatusServer> page(new ArchiveStatusServer(clock));
  page->loop_.Start();
  net::ListenOptions options;
  options.endpoint = TRY(net::ParseHostPort(address));
  options.connections_max = 64;
  page->listener_ = TRY(net::Listener::Bind({&page->loop_}, std::move(options)));
  page->listener_->Start([raw = page.get()](std::shared_ptr<net::Connection> connection) {
    raw->server_.Serve(std::move(connection));
  });
  return page;
}

void ArchiveStatusServer::Show(const backup::archive::ArchiveProgress& progress,
                               const std::optional<backup::archive::CopyProgress>& copy) {
  const MutexLock lock(mutex_);
  progress_ = progress;
  copy_ = copy;
}

std::string ArchiveStatusServer::address() const {
  return net::ToHostPort(listener_->local());
}

http::HttpResponse ArchiveStatusServer::Handle(const http::HttpRequest& request) {
  if (request.method != "GET" && request.method != "HEAD") {
    return http::HttpResponse::Text(405, "method not allowed; use GET");
  }
  const auto now = std::chrono::floor<std::chrono::milliseconds>(clock_.WallNow());
  const MutexLock lock(mutex_);
  if (request.path() == backup_contract::kArchiverStatusPath) {
    return http::HttpResponse::Json(200, backup::archive::ToJson(progress_, now, copy_));
  }
  if (request.path() == "/metrics") {
    http::HttpResponse response;
    response.headers = {{"Content-Type", "text/plain; version=0.0.4"}};
    response.body = backup::archive::ToMetrics(progress_, now, copy_);
    return response;
  }
  if (request.path() == "/livez") return http::HttpResponse::Text(200, "ok");
  return http::HttpResponse::Text(404, "not found; the paths are /status, /metrics and /livez");
}

}  // namespace quorate::ctl::backup_commands
