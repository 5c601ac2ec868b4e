#include "server/listeners/tls_status.h"

#include <chrono>
#include <cstdint>
#include <functional>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "foundation/base/json_text.h"
#include "server/api/exposition.h"

namespace quorate::server::listeners {
namespace {

using Json = nlohmann::ordered_json;
// Returns the response with the TLS fields added.
using Complete = std::function<std::string(const std::string& page)>;

// CompletedExchange: an exchange whose response is extended before it is sent to the client.
class CompletedExchange final : public http::HttpExchange {
 public:
  CompletedExchange(std::shared_ptr<http::HttpExchange> inner, Complete complete)
      : inner_(std::move(inner)), complete_(std::move(complete)) {}

  const http::HttpRequest& request() const override { return inner_->request(); }
  const net::Connection& connection() const override { return inner_->connection(); }
  net::EventLoop& loop() override { return inner_->loop(); }
  void MarkEndless() override { inner_->MarkEndless(); }
  void ReadBody(std::size_t bytes_max, std::function<void(Result<std::string>)> done) override {
    inner_->ReadBody(bytes_max, std::move(done));
  }
  void StreamBody(std::function<bool(std::string_view)> data,
                  std::function<void(Status)> done) override {
    inner_->StreamBody(std::move(data), std::move(done));
  }
  void ResumeBody() override { inner_->ResumeBody(); }
  // The raft+apply loop may call this, and must not wait until files are read.
  void Respond(http::HttpResponse response) override {
    inner_->loop().Post([inner = inner_, complete = complete_, response = std::move(response)] {
      http::HttpResponse completed = response;
      if (response.status == 200) completed.body = complete(response.body);
      inner->Respond(std::move(completed));
    });
  }
  void StartResponse(int status, http::Headers headers) override {
    inner_->StartResponse(status, std::move(headers));
  }
  void Send(std::string bytes) override { inner_->Send(std::move(bytes)); }
  void Finish() override { inner_->Finish(); }
  void Abort() override { inner_->Abort(); }
  std::size_t buffered_bytes() const override { return inner_->buffered_bytes(); }
  void OnDrained(std::function<void()> drained) override { inner_->OnDrained(std::move(drained)); }
  void OnCancel(std::function<void()> cancelled) override {
    inner_->OnCancel(std::move(cancelled));
  }

 private:
  const std::shared_ptr<http::HttpExchange> inner_;
  const Complete complete_;
};

struct Use {
  const char* name;
  tls::TlsFiles files;
};

// A use without files is left out, because there is nothing to renew.
std::vector<Use> UsesOf(const MemberTls& tls) {
  std::vector<Use> uses;
  if (tls.clients != nullptr) uses.push_back({.name = "clients", .files = tls.clients->files()});
  if (tls.peers != nullptr) uses.push_back({.name = "peers", .files = tls.peers->files()});
  const tls::TlsClientOptions& dialling = tls.to_peers->options();
  if (!dialling.cert_file.empty() || !dialling.trusted_ca_file.empty()) {
    uses.push_back({.name = "to-peers", .files = tls.to_peers->files()});
  }
  return uses;
}

std::int64_t UnixSeconds(std::chrono::system_clock::time_point time) {
  return std::chrono::duration_cast<std::chrono::seconds>(time.time_since_epoch()).count();
}

Json ClientsOf(ClientTracker& client_tracker) {
  Json clients = Json::array();
  for (const ClientTracker::Client& client : client_tracker.Clients()) {
    clients.push_back({{"address", client.address},
                       {"encrypted", client.encrypted},
                       {"lastUnixSeconds", UnixSeconds(client.last)}});
  }
  return clients;
}

std::string CompleteStatus(const MemberTls& tls, ClientTracker& client_tracker,
                           const std::string& page) {
  Result<Json> parsed = ParseOrderedJson(page);
  if (!parsed.ok() || !parsed->is_object()) return page;
  Json& status = *parsed;
  Json uses = Json::array();
  for (const Use& use : UsesOf(tls)) {
    Json json = {{"use", use.name}, {"reloads", use.files.reloads}, {"refused", use.files.refused}};
    if (!use.files.fingerprint.empty()) json["certificate"] = use.files.fingerprint;
    if (!use.files.authorities.empty()) json["authorities"] = use.files.authorities;
    if (use.files.not_after) json["expiresUnixSeconds"] = UnixSeconds(*use.files.not_after);
    uses.push_back(std::move(json));
  }
  status["tls"] = std::move(uses);
  status["clients"] = ClientsOf(client_tracker);
  return DumpJson(status) + "\n";
}

std::string CompleteMetrics(const MemberTls& tls, const std::string& page) {
  api::Exposition out;
  for (const Use& use : UsesOf(tls)) {
    if (use.files.not_after) {
      out.Gauge("quorate_tls_certificate_expiry_time_seconds",
                "Expiry time of the certificate in use, in seconds since the Unix epoch.",
                static_cast<double>(UnixSeconds(*use.files.not_after)), {{"use", use.name}});
    }
    out.Counter("quorate_tls_reloads_total",
                "Number of times that changed TLS files were reloaded.",
                static_cast<double>(use.files.reloads), {{"use", use.name}});
    out.Gauge("quorate_tls_files_refused",
              "1 while changed TLS files are rejected and the old ones stay in use.",
              use.files.refused.empty() ? 0 : 1, {{"use", use.name}});
  }
  return page + out.Text();
}

}  // namespace

void ServeWithTls(rpc::Router& router, const std::shared_ptr<const rpc::Router>& pages,
                  const MemberTls& tls, const std::shared_ptr<ClientTracker>& client_tracker) {
  const auto serve = [&](const char* path, const Complete& complete) {
    router.Http(path, [pages, complete](std::shared_ptr<http::HttpExchange> exchange) {
      pages->ServeHttp(std::make_shared<CompletedExchange>(std::move(exchange), complete));
    });
  };
  serve("/metrics", [tls](const std::string& page) { return CompleteMetrics(tls, page); });
  serve("/quorate/status", [tls, client_tracker](const std::string& page) {
    return CompleteStatus(tls, *client_tracker, page);
  });
  router.Http("/version", [pages](std::shared_ptr<http::HttpExchange> exchange) {
    pages->ServeHttp(std::move(exchange));
  });
}

}  // namespace quorate::server::listeners
