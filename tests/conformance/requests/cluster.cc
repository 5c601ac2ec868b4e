#include "tests/conformance/requests/cluster.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <mutex>
#include <utility>

#include "tests/foundation/net/fixture.h"
#include "tests/support/wait.h"

namespace quorate::test {
namespace {

constexpr auto kStartPatience = std::chrono::seconds(20);

// Elections would fail requests whenever this machine is busy. Tokens never expire.
const std::vector<std::string> kSteady = {"--heartbeat-interval=300", "--election-timeout=3000",
                                          "--log-level=error", "--bcrypt-cost=4",
                                          "--auth-token-ttl=36000"};

// The certificates and keys, as files for the members and as strings for the clients.
class CertificateSet {
 public:
  CertificateSet() {
    for (const std::string& holder : kHolders) {
      files_.Issue("of-" + holder, holder, {"127.0.0.1"});
      clients_[holder] = {.ca = Text("ca.pem"),
                          .certificate = Text("of-" + holder + ".pem"),
                          .key = Text("of-" + holder + ".key")};
    }
  }

  std::string File(const std::string& name) const { return files_.folder().File(name); }
  const etcdclient::TlsOptions& Of(const std::string& holder) const { return clients_.at(holder); }

 private:
  std::string Text(const std::string& name) const {
    std::ifstream file(File(name));
    return {std::istreambuf_iterator<char>(file), std::istreambuf_iterator<char>()};
  }

  net::Certificates files_;
  std::map<std::string, etcdclient::TlsOptions> clients_;
};

const CertificateSet& SharedCertificates() {
  static const CertificateSet certificate_set;
  return certificate_set;
}

// A long run starts thousands of members, and a port stays reserved until this program exits. So
// new members reuse the ports of stopped ones.
class UsedPorts {
 public:
  EtcdServer::Ports Take() {
    const std::lock_guard hold(mutex_);
    if (free_.empty()) return {};
    const EtcdServer::Ports ports = free_.back();
    free_.pop_back();
    return ports;
  }
  void Return(const EtcdServer::Ports& ports) {
    const std::lock_guard hold(mutex_);
    free_.push_back(ports);
  }

 private:
  std::mutex mutex_;
  std::vector<EtcdServer::Ports> free_;
};

UsedPorts& TheUsedPorts() {
  static UsedPorts ports;
  return ports;
}

bool TakesConnections(int port) {
  const int descriptor = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  address.sin_port = htons(static_cast<std::uint16_t>(port));
  const bool taken =
      connect(descriptor, reinterpret_cast<const sockaddr*>(&address), sizeof(address)) == 0;
  close(descriptor);
  return taken;
}

}  // namespace

Cluster::Cluster(const std::vector<std::string>& programs, const Shape& shape) : shape_(shape) {
  std::string initial;
  for (std::size_t i = 0; i < programs.size(); ++i) {
    ports_.push_back(TheUsedPorts().Take());
    initial += (i == 0 ? "m" : ",m") + std::to_string(i) + "=" + Url(ports_[i].peer);
  }
  for (std::size_t i = 0; i < programs.size(); ++i) {
    members_.push_back(std::make_unique<EtcdServer>(programs[i], FlagsOf(i, initial), ports_[i]));
  }
}

Cluster::~Cluster() {
  members_.clear();
  for (const EtcdServer::Ports& ports : ports_) TheUsedPorts().Return(ports);
}

std::string Cluster::Url(int port) const {
  return (shape_.secure ? "https://127.0.0.1:" : "http://127.0.0.1:") + std::to_string(port);
}

std::vector<std::string> Cluster::FlagsOf(std::size_t member, const std::string& initial) const {
  std::vector<std::string> flags = kSteady;
  flags.push_back("--name=m" + std::to_string(member));
  flags.push_back("--initial-cluster=" + initial);
  flags.emplace_back("--unsafe-no-fsync");
  const CertificateSet& certificate_set = SharedCertificates();
  if (shape_.jwt) {
    flags.push_back("--auth-token=jwt,sign-method=ES256,ttl=10h,priv-key=" +
                    certificate_set.File("server.key"));
  }
  if (!shape_.secure) return flags;
  const std::string client = Url(ports_[member].client);
  const std::string peer = Url(ports_[member].peer);
  for (const std::string flag : {"", "peer-"}) {
    flags.push_back("--" + flag + "cert-file=" + certificate_set.File("server.pem"));
    flags.push_back("--" + flag + "key-file=" + certificate_set.File("server.key"));
    flags.push_back("--" + flag + "trusted-ca-file=" + certificate_set.File("ca.pem"));
    flags.push_back("--" + flag + "client-cert-auth");
  }
  flags.insert(flags.end(),
               {"--listen-client-urls=" + client, "--advertise-client-urls=" + client,
                "--listen-peer-urls=" + peer, "--initial-advertise-peer-urls=" + peer});
  return flags;
}

etcdclient::Options Cluster::Access(int member, const std::string& holder) const {
  etcdclient::Options options;
  options.endpoints = {Url(ports_[static_cast<std::size_t>(member)].client)};
  if (shape_.secure) options.tls = SharedCertificates().Of(holder);
  options.dial_timeout = kStartPatience;  // an open port starts serving quickly
  options.call_timeout = kStartPatience;
  return options;
}

bool Cluster::AwaitPort(int member) const {
  const int port = ports_[static_cast<std::size_t>(member)].client;
  return WaitFor([port] { return TakesConnections(port); }, kStartPatience);
}

std::string Cluster::Logs() const {
  std::string text;
  for (const auto& member : members_) {
    const std::string log = member->Log();
    constexpr std::size_t kTail = 2000;
    text += log.substr(log.size() - std::min(log.size(), kTail)) + "\n";
  }
  return text;
}

}  // namespace quorate::test
