#include "server/tcp_proxy/command.h"

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <future>
#include <map>
#include <utility>

#include "foundation/base/log.h"
#include "foundation/base/strings.h"
#include "foundation/io/srv_records.h"
#include "foundation/net/listener.h"
#include "foundation/net/resolver.h"
#include "foundation/net/this_machine.h"
#include "foundation/tls/tls.h"
#include "server/config/flag_values.h"
#include "server/process/resource_limits.h"
#include "server/process/termination.h"
#include "server/tcp_proxy/proxy.h"

namespace quorate::server::tcp_proxy {
namespace {

using config::BadFlag;

constexpr const char* kUsage = R"(Usage:

  quorate-server gateway start [flags]
      Forward TCP connections to the members of a cluster, so that clients need only one address.

Flags:
  --listen-addr '127.0.0.1:23790'   address to listen on
  --endpoints '127.0.0.1:2379'      client endpoints of the members, comma separated
  --retry-delay '1m0s'              time for which an unreachable endpoint is skipped
  --discovery-srv                   DNS domain whose SRV records list the endpoints
  --discovery-srv-name              SRV service suffix: look up _etcd-client-NAME
  --insecure-discovery 'false'      accept discovered endpoints without verifying them by TLS
  --trusted-ca-file                 CA bundle that verifies discovered endpoints
)";

struct GatewayFlags {
  std::map<std::string, std::string> values = {{"listen-addr", "127.0.0.1:23790"},
                                               {"endpoints", ""},
                                               {"retry-delay", "1m0s"},
                                               {"discovery-srv", ""},
                                               {"discovery-srv-name", ""},
                                               {"insecure-discovery", "false"},
                                               {"trusted-ca-file", ""}};
  bool start = false;

  const std::string& operator[](const std::string& name) const { return values.at(name); }
};

// Flags may stand before and after "start".
Result<GatewayFlags> ParseGatewayFlags(const std::vector<std::string>& words) {
  GatewayFlags flags;
  for (std::size_t i = 0; i < words.size(); ++i) {
    const std::string& word = words[i];
    if (word == "--help" || word == "-h") return GatewayFlags();
    if (word == "start") {
      flags.start = true;
      continue;
    }
    if (!word.starts_with("--")) return BadFlag("unknown command \"" + word + "\" for gateway");
    const std::size_t equals = std::min(word.find('='), word.size());
    const auto flag = flags.values.find(word.substr(2, equals - 2));
    if (flag == flags.values.end()) return BadFlag("unknown flag: " + word.substr(0, equals));
    std::string value = equals < word.size() ? word.substr(equals + 1) : "true";
    if (equals == word.size() && flag->first != "insecure-discovery") {
      if (++i == words.size()) return BadFlag("flag needs an argument: " + word);
      value = words[i];
    }
    flag->second = flag->first == "endpoints" ? flag->second + "," + value : value;
  }
  return flags;
}

Result<std::vector<Backend>> ParseBackends(const std::string& list) {
  std::vector<Backend> backends;
  for (const std::string& entry : strings::Split(list.empty() ? "127.0.0.1:2379" : list, ',')) {
    std::string_view address = strings::Trim(entry, " /");
    if (address.empty()) continue;
    if (const std::size_t scheme = address.find("://"); scheme != std::string_view::npos) {
      address.remove_prefix(scheme + 3);
    }
    const Result<net::Endpoint> endpoint = net::ParseHostPort(address);
    if (!endpoint.ok())
      return Annotate(endpoint.error(), "error parsing endpoint \"" + entry + "\"");
    backends.push_back({*endpoint});
  }
  if (backends.empty()) return BadFlag("no endpoints found");
  return backends;
}

Status CheckCertificate(net::EventLoop& loop, net::Endpoint endpoint,
                        const std::shared_ptr<tls::TlsClient>& client) {
  endpoint.tls = true;
  const auto checked = std::make_shared<std::promise<Status>>();
  net::Dial(loop, {.endpoint = std::move(endpoint), .tls = client},
            [checked](const Result<std::shared_ptr<net::Connection>>& connection) {
              if (connection.ok()) (*connection)->Close();
              checked->set_value(connection.ok() ? Status() : connection.error());
            });
  return checked->get_future().get();
}

// DNS is not trusted: without --insecure-discovery, an endpoint needs a certificate for the domain.
Result<std::vector<Backend>> DiscoverBackends(const GatewayFlags& flags, net::EventLoop& loop) {
  const bool insecure = TRY(config::ParseBool(flags["insecure-discovery"]));
  const std::string& name = flags["discovery-srv-name"];
  const std::string tail = (name.empty() ? "" : "-" + name) + "._tcp." + flags["discovery-srv"];
  tls::TlsClientOptions verification;
  verification.trusted_ca_file = flags["trusted-ca-file"];
  verification.server_name = flags["discovery-srv"];
  const auto client = insecure ? nullptr : TRY(tls::TlsClient::Make(verification));
  std::vector<Backend> backends;
  for (const std::string service : {"_etcd-client-ssl", "_etcd-client"}) {
    const auto records = io::LookUpSrv(service + tail).get();
    if (!records.ok()) continue;
    for (const io::SrvRecord& record : *records) {
      const net::Endpoint endpoint{.host = record.host, .port = record.port, .unix_path = ""};
      const Status trusted = insecure ? Status() : CheckCertificate(loop, endpoint, client);
      if (trusted.ok()) {
        backends.push_back({endpoint, record.priority, record.weight});
      } else {
        log::Warn("ignoring discovered endpoint",
                  {{"address", net::ToHostPort(endpoint)}, {"error", trusted.error().message}});
      }
    }
  }
  if (!backends.empty()) return backends;
  if (!flags["endpoints"].empty()) return ParseBackends(flags["endpoints"]);
  return BadFlag("no endpoints found in the SRV records of " + flags["discovery-srv"]);
}

// A gateway that connected to itself would use up its file descriptors.
Status CheckNoLoop(const net::Endpoint& listen, const net::Endpoint& backend) {
  if (backend.port != listen.port) return {};
  const auto addresses = net::Resolver::ResolveNow(backend.host, 0, false);
  if (!addresses.ok()) return {};
  const bool listens_on_all = listen.host.empty() || net::IsUnspecifiedAddress(listen.host);
  const auto own = net::Resolver::ResolveNow(listens_on_all ? "localhost" : listen.host, 0, false);
  if (!own.ok() || std::ranges::find_first_of(*addresses, *own) == addresses->end()) return {};
  return BadFlag("endpoint " + net::ToHostPort(backend) +
                 " should not resolve to the gateway listen addr (" + net::ToHostPort(listen) +
                 ")");
}

Status ServeGateway(const GatewayFlags& flags) {
  const auto retry_delay = TRY(config::ParseDuration(flags["retry-delay"]));
  net::ListenOptions listen;
  listen.endpoint = TRY(net::ParseHostPort(flags["listen-addr"]));
  process::RaiseOpenFileLimit();
  net::EventLoop loop("gateway");
  loop.Start();
  const std::vector<Backend> backends =
      TRY(flags["discovery-srv"].empty() ? ParseBackends(flags["endpoints"])
                                         : DiscoverBackends(flags, loop));
  std::vector<std::string> addresses;
  for (const Backend& backend : backends) {
    TRY(CheckNoLoop(listen.endpoint, backend.endpoint));
    addresses.push_back(net::ToHostPort(backend.endpoint));
  }
  Proxy proxy(backends, retry_delay);
  const auto listener = TRY(net::Listener::Bind({&loop}, listen));
  listener->Start(
      [&proxy](const std::shared_ptr<net::Connection>& client) { proxy.Accept(client); });
  log::Info("ready to proxy client requests", {{"endpoints", strings::Join(addresses, ",")}});
  const char* manager = std::getenv("NOTIFY_SOCKET");
  const Status notified = net::NotifyServiceManager(manager == nullptr ? "" : manager, "READY=1");
  if (!notified.ok()) log::Warn("failed to notify systemd", {{"error", notified.error().message}});
  process::Termination().Wait();
  listener->Stop();
  loop.Stop();
  return {};
}

}  // namespace

int RunGateway(const std::vector<std::string>& words) {
  const Result<GatewayFlags> flags = ParseGatewayFlags(words);
  if (flags.ok() && !flags->start) return std::fputs(kUsage, stdout) < 0 ? 1 : 0;
  const Status served = flags.ok() ? ServeGateway(*flags) : flags.error();
  if (served.ok()) return 0;
  std::fprintf(stderr, "Error: %s\n", served.error().message.c_str());
  return 1;
}

}  // namespace quorate::server::tcp_proxy
