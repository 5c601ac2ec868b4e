#include "ctl/cli/session.h"

#include <algorithm>
#include <ostream>
#include <utility>

#include "foundation/base/strings.h"
#include "foundation/etcdclient/client.h"
#include "foundation/tls/certificate.h"

namespace quorate::ctl::cli {
namespace {

std::chrono::milliseconds Milliseconds(std::chrono::nanoseconds duration) {
  return std::chrono::ceil<std::chrono::milliseconds>(duration);
}

// Without the dot at the end of the host, which TLS servers refuse in the name that a client sends.
std::string HostPortOf(const io::SrvRecord& record) {
  const std::string host = record.host.substr(0, record.host.find_last_not_of('.') + 1);
  return host + ":" + std::to_string(record.port);
}

}  // namespace

Session::Session(Doors doors, std::string program)
    : doors_(std::move(doors)), program_(std::move(program)) {}

Session::~Session() = default;

std::vector<std::string> Session::Endpoints() const {
  std::vector<std::string> endpoints;
  endpoints.reserve(flags_.endpoints.size());
  for (const std::string& endpoint : flags_.endpoints) {
    // etcdctl reads the list as CSV, so the quotes that an env file leaves do no harm.
    const std::string_view trimmed = strings::Trim(endpoint, "\" \t\r\n\f\v");
    if (!trimmed.empty()) endpoints.emplace_back(trimmed);
  }
  // If there are only empty ones, the client reports them.
  return endpoints.empty() ? flags_.endpoints : endpoints;
}

// As in etcdctl, --endpoints counts only if DNS names no endpoint that may be used.
Status Session::FindEndpoints() {
  if (flags_.discovery_srv.empty() || endpoints_found_) return {};
  const std::string suffix =
      flags_.discovery_srv_name.empty() ? "" : "-" + flags_.discovery_srv_name;
  const auto look_up = [&](const std::string& service) {
    const std::string name = "_" + service + suffix + "._tcp." + flags_.discovery_srv;
    return io::LookUpSrv(name, doors_.name_servers).get();
  };
  const auto secure = look_up("etcd-client-ssl");
  const auto plain = look_up("etcd-client");
  if (!secure.ok() && !plain.ok()) {
    return Error{Code::kFailedPrecondition,
                 "dns lookup errors: " + secure.error().message + " and " + plain.error().message};
  }
  std::vector<std::string> found;
  if (secure.ok()) {
    for (const io::SrvRecord& record : *secure) found.push_back("https://" + HostPortOf(record));
  }
  if (plain.ok()) {
    for (const io::SrvRecord& record : *plain) {
      const std::string endpoint = "http://" + HostPortOf(record);
      if (flags_.insecure_discovery) {
        found.push_back(endpoint);
      } else {
        err() << "ignoring discovered insecure endpoint \"" << endpoint << "\"\n";
      }
    }
  }
  if (!found.empty()) flags_.endpoints = std::move(found);
  endpoints_found_ = true;
  return {};
}

Result<etcdclient::Client*> Session::Client() {
  if (client_ == nullptr) {
    auto options = TRY(ClientOptions());
    auto client = doors_.connect ? doors_.connect(options) : nullptr;
    if (client == nullptr) client = TRY(etcdclient::MakeClient(std::move(options)));
    // etcdctl waits for its login as long as the dial timeout says.
    const auto logged_in =
        client->LogIn({.timeout = std::max(CommandTimeout(), Milliseconds(flags_.dial_timeout))});
    if (!logged_in.ok()) {
      return Error{Code::kUnauthenticated, Exit::Failed(logged_in.error()).text};
    }
    client_ = std::move(client);
  }
  return client_.get();
}

std::chrono::milliseconds Session::CommandTimeout() const {
  return std::max(Milliseconds(flags_.command_timeout), std::chrono::milliseconds(1));
}

Status Session::Settle() {
  if (refused_.has_value()) return *refused_;
  style_.hex = flags_.hex;
  style_.format = TRY(output::ParseFormat(flags_.write_out));
  return {};
}

Exit Session::Show(const Result<std::string>& text) const {
  if (!text.ok()) return Exit::Fail(kExitBadFeature, text.error().message);
  doors_.out << *text << std::flush;
  if (!doors_.out) return Exit::Fail(kExitIo, "cannot write to standard output");
  return Exit::Ok();
}

Result<etcdclient::Options> Session::ClientOptions() {
  TRY(Settle());
  TRY(FindEndpoints());
  // Only certificates of the domain itself are then trusted.
  const std::string domain = flags_.insecure_discovery ? std::string() : flags_.discovery_srv;
  etcdclient::Options options;
  options.endpoints = Endpoints();
  options.dial_timeout = Milliseconds(flags_.dial_timeout);
  options.call_timeout = CommandTimeout();
  options.keepalive_time = Milliseconds(flags_.keepalive_time);
  options.keepalive_timeout = Milliseconds(flags_.keepalive_timeout);
  options.request_bytes_max = flags_.max_request_bytes;
  const bool wants_tls = !flags_.cacert.empty() || !flags_.cert.empty() || !flags_.key.empty() ||
                         flags_.insecure_skip_tls_verify || !flags_.insecure_transport ||
                         !domain.empty();
  if (wants_tls) {
    auto& tls = options.tls.emplace();
    tls.skip_verify = flags_.insecure_skip_tls_verify;
    tls.server_name = domain;
    TRY(ReadTlsFiles(tls));
  }
  AddCredentials(options);
  return options;
}

// gRPC reads only clean PEM, and does not say what is wrong with a file.
Status Session::ReadTlsFiles(etcdclient::TlsOptions& tls) {
  const auto read = [this](const std::string& name) -> Result<tls::PemFile> {
    std::string bytes = TRY(io::ReadFile(disk(), name));
    return tls::PemFile{name, std::move(bytes)};
  };
  if (!flags_.cacert.empty()) {
    const tls::PemFile authorities = TRY(read(flags_.cacert));
    tls.ca = TRY(tls::CleanCertificates(authorities));
  }
  if (flags_.cert.empty() && flags_.key.empty()) return {};
  if (flags_.cert.empty() || flags_.key.empty()) {
    return Error{Code::kInvalidArgument,
                 flags_.key.empty()
                     ? "--cert needs --key too: the file with the certificate's private key"
                     : "--key needs --cert too: the file with the certificate of this key"};
  }
  const tls::PemFile certificate = TRY(read(flags_.cert));
  const tls::PemFile key = TRY(read(flags_.key));
  tls::PemPair pair = TRY(tls::CleanPair(certificate, key));
  tls.certificate = std::move(pair.certificate);
  tls.key = std::move(pair.key);
  return {};
}

// A token counts more than a user. Like etcd's client, this logs in only with a name and a
// password, neither of which is empty.
void Session::AddCredentials(etcdclient::Options& options) {
  options.token = flags_.auth_jwt_token;
  if (!options.token.empty() || flags_.user.empty()) return;
  if (flags_.password.empty()) {
    const std::size_t colon = flags_.user.find(':');
    flags_.password = colon == std::string::npos ? doors_.read_password(flags_.password_prompt)
                                                 : flags_.user.substr(colon + 1);
    flags_.user.resize(std::min(colon, flags_.user.size()));
    if (flags_.password.empty()) flags_.user.clear();  // so that nobody is asked again
  }
  if (flags_.user.empty()) return;
  options.user = flags_.user;
  options.password = flags_.password;
}

}  // namespace quorate::ctl::cli
