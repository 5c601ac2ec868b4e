#include "operator/cluster/act/server_arguments.h"

#include <algorithm>
#include <string_view>

#include "foundation/base/bytes.h"
#include "operator/api/cluster_defaults.h"
#include "operator/api/extra_args.h"
#include "operator/api/names.h"
#include "operator/cluster/act/certificate_access.h"
#include "operator/model/encryption.h"
#include "operator/model/trust.h"
#include "operator/model/urls.h"

namespace quorate::op::act {
namespace {

using plan::Start;

std::string LogLevelWord(api::LogLevel level) {
  std::string word(api::Word(level));
  word[0] = static_cast<char>(word[0] - 'A' + 'a');
  return word;
}

// 0.0.0.0 means all IPv4 and IPv6 addresses, both to Quorate's server and to etcd.
std::string ListenOn(const char* scheme, int port) {
  return std::string(scheme) + "://0.0.0.0:" + std::to_string(port);
}

std::string HttpOf(const std::string& https) {
  return "http" + https.substr(std::string_view("https").size());
}

// The client URLs, with both schemes while the members accept both TLS and plaintext.
struct ClientUrls {
  std::string listen;
  std::string advertise;
};

ClientUrls ClientUrlsOf(const plan::Desired& desired, const std::string& slot) {
  const api::Encryption phase = model::EncryptionOf(desired.cluster);
  const char* scheme = phase == api::Encryption::kPlaintext ? "http" : "https";
  const std::string url = std::string(scheme) + "://" + api::MemberHost(desired.cluster, slot) +
                          ":" + std::to_string(api::kClientPort);
  ClientUrls urls{ListenOn(scheme, api::kClientPort), url};
  if (!model::AcceptsBoth(phase)) return urls;
  urls.listen += "," + HttpOf(urls.listen);
  urls.advertise += "," + HttpOf(urls.advertise);
  return urls;
}

// The hosts that a peer certificate may name: the member's own, which the certificates of the other
// managed members also include, and those of members that the operator did not add.
std::string PeerHosts(const plan::Desired& desired, const plan::CreatePod& step) {
  std::string hosts = api::MemberHost(desired.cluster, step.slot);
  const std::string siblings = api::MemberHost(desired.cluster, "");
  std::string_view rest = step.initial_cluster;
  while (!rest.empty()) {
    const std::string_view entry = rest.substr(0, rest.find(','));
    rest.remove_prefix(std::min(entry.size() + 1, rest.size()));
    const std::size_t begin = entry.find("://");
    if (begin == std::string_view::npos) continue;
    std::string host(entry.substr(begin + 3, entry.rfind(':') - begin - 3));
    std::erase_if(host, [](char c) { return c == '[' || c == ']'; });  // an IPv6 address
    const bool known = host.ends_with(siblings) || hosts.ends_with("," + host);
    if (!known) hosts += "," + host;
  }
  return hosts;
}

void AddTlsFlags(const api::EtcdCluster& cluster, const std::string& hosts,
                 std::vector<std::string>& args) {
  const bool separate = model::HasSeparateTrust(cluster);
  const auto add = [&](const std::string& prefix, const std::string& pair, const char* cas) {
    args.push_back(Flag(prefix + "cert-file", CertificateFile(pair + ".crt")));
    args.push_back(Flag(prefix + "key-file", CertificateFile(pair + ".key")));
    args.push_back(Flag(prefix + "trusted-ca-file", CertificateFile(separate ? cas : "ca.crt")));
    args.push_back(Flag(prefix + "client-cert-auth", "true"));
  };
  add("", "server", api::kClientCasKey);
  add("peer-", "peer", api::kPeerCasKey);
  // Client certificates come from the same CA, but none of them names a member's host. Pod IPs
  // change and DNS lags behind, so they are not checked.
  args.push_back(Flag("peer-cert-allowed-hostname", hosts));
  args.push_back(Flag("peer-skip-client-san-verification", "true"));
}

}  // namespace

std::string Flag(const std::string& name, const std::string& value) {
  return "--" + name + "=" + value;
}
std::string Flag(const std::string& name, std::int64_t value) {
  return Flag(name, std::to_string(value));
}

// A cluster that was restored in place gets a new token, so that it has new IDs.
std::string TokenOf(const plan::Desired& desired) {
  const std::string& restore = desired.history.last_restore.restore;
  return restore.empty() ? desired.uid() : desired.uid() + "-" + restore;
}

// After a restore, the server starts as an "existing" member. If the restore left no data, the
// server must refuse to start instead of bootstrapping an empty cluster.
std::vector<std::string> ServerArguments(const plan::Desired& desired,
                                         const plan::CreatePod& step) {
  const api::ConfigSpec& config = desired.spec().config;
  const bool accepts_tls = model::AcceptsTls(desired.cluster);
  const ClientUrls client_urls = ClientUrlsOf(desired, step.slot);
  std::vector<std::string> args = {
      Flag("name", step.slot),
      Flag("data-dir", kDataFolder),
      Flag("listen-client-urls", client_urls.listen),
      Flag("advertise-client-urls", client_urls.advertise),
      Flag("listen-peer-urls", ListenOn(accepts_tls ? "https" : "http", api::kPeerPort)),
      Flag("initial-advertise-peer-urls", model::PeerUrl(desired.cluster, step.slot)),
      Flag("listen-metrics-urls", ListenOn("http", api::kMetricsPort)),
      Flag("initial-cluster", step.initial_cluster),
      Flag("initial-cluster-state", step.start == Start::kNew ? "new" : "existing"),
      Flag("initial-cluster-token", TokenOf(desired)),
      Flag("quota-backend-bytes", api::QuotaBytesOf(desired.spec())),
      Flag("snapshot-count", config.snapshot_count),
      Flag("heartbeat-interval", config.heartbeat_interval.count()),
      Flag("election-timeout", config.election_timeout.count()),
      Flag("max-request-bytes", config.max_request_bytes.Units().value_or(0)),
      Flag("log-level", LogLevelWord(config.log_level))};
  if (config.max_txn_ops != api::ConfigSpec().max_txn_ops) {
    args.push_back(Flag("max-txn-ops", config.max_txn_ops));
  }
  for (const auto& [name, value] : api::ExtraArgsOf(desired.spec()).usable) {
    args.push_back(Flag(name, value));
  }
  if (config.auto_compaction) {
    args.push_back(
        Flag("auto-compaction-mode", std::string(api::Word(config.auto_compaction->mode))));
    args.push_back(Flag("auto-compaction-retention", config.auto_compaction->retention));
  }
  if (accepts_tls) {
    AddTlsFlags(desired.cluster, PeerHosts(desired, step), args);
  }
  if (step.start != Start::kNew) args.push_back(Flag("quorate-forbid-bootstrap", "true"));
  if (step.start == Start::kRecover) args.push_back(Flag("force-new-cluster", "true"));
  if (step.cluster_id.value != 0) {
    args.push_back(Flag("quorate-expected-cluster-id", ToHex(step.cluster_id.value)));
  }
  return args;
}

}  // namespace quorate::op::act
