#include "tls/keychain.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "api/cluster_defaults.h"
#include "api/cluster_identity.h"
#include "api/encryption.h"
#include "api/names.h"
#include "api/urls.h"
#include "base/bytes.h"
#include "base/digest.h"
#include "kube/find_object.h"
#include "kube/secret.h"
#include "net/resolver.h"
#include "tls/cert_manager.h"
#include "tls/chains.h"
#include "tls/secret_store.h"
#include "tls/supplied.h"

namespace quorate::tls {
namespace {

using kube::Json;
namespace resources = kube::resources;

// No pod can start without its Secret, and a person may renew a certificate after it has expired.
constexpr auto kMemory = std::chrono::minutes(1);
constexpr std::size_t kReadsInThatTime = 100;  // clusters; each has a Service and three Secrets
// The Secrets of a cluster that exists are read far more often.
constexpr auto kForgotten = std::chrono::hours(1);
constexpr auto kVerifies = std::chrono::hours(1);

// Clients verify the name that they dial, and names within a cluster have several lengths.
constexpr const char* kUsualDomain = "cluster.local";

void AddDomain(std::vector<std::string>& hosts, const std::string& host) {
  hosts.push_back(host);
  hosts.push_back(host + "." + kUsualDomain);
}

std::string DigestOf(const std::string& authorities) {
  return authorities.empty() ? "" : ToHex(Sha256::Of(authorities)).substr(0, 10);
}

// Of certificates that the wallet holds; one empty text if they cannot be read.
std::vector<std::string> FingerprintsOf(const std::string& pem) {
  std::vector<std::string> fingerprints;
  for (const net::CertificateFacts& one : FactsOf(pem)) fingerprints.push_back(one.fingerprint);
  if (fingerprints.empty()) fingerprints.emplace_back();
  return fingerprints;
}

// The schema refuses these, but an object from before it did must keep working.
bool HasPort(const std::string& host) {
  return host.find(':') != std::string::npos && !net::IsAddress(host);
}

std::string ExtraSansDefect(const api::TlsSpec& tls) {
  const auto found = std::ranges::find_if(tls.extra_sans, HasPort);
  if (found == tls.extra_sans.end()) return "";
  return "spec.tls.extraSANs has " + *found +
         ", which is no host name or IP address and is left out; remove the port";
}

// The Service's own addresses, by which clients outside the cluster may call it.
void AddAddresses(std::vector<std::string>& hosts, const Json& service) {
  if (const Json* ips = kube::Find(service, "/spec/clusterIPs"); ips && ips->is_array()) {
    for (const Json& ip : *ips) {
      if (ip.is_string() && ip != "None") hosts.push_back(ip.get<std::string>());
    }
  } else if (const std::string ip = kube::Text(service, "/spec/clusterIP"); !ip.empty()) {
    hosts.push_back(ip);
  }
  const Json* ingress = kube::Find(service, "/status/loadBalancer/ingress");
  if (ingress == nullptr || !ingress->is_array()) return;
  for (const Json& one : *ingress) {
    for (const char* field : {"/ip", "/hostname"}) {
      if (std::string host = kube::Text(one, field); !host.empty())
        hosts.push_back(std::move(host));
    }
  }
}

Wish WishOf(const api::EtcdCluster& cluster, const std::optional<Json>& service) {
  Wish wish;
  wish.spec = cluster.spec.tls;
  wish.cluster = cluster.meta.name;
  wish.endpoints = api::ServiceUrl(cluster);
  wish.ends = !api::IsEncrypted(cluster.spec);
  AddDomain(wish.peer_hosts, api::MemberHost(cluster, "*"));
  const std::string name = api::ClientServiceName(cluster.meta.name);
  wish.server_hosts = {"localhost", "127.0.0.1", "::1", name,
                       name + "." + cluster.meta.namespace_name};
  AddDomain(wish.server_hosts, api::ServiceHost(cluster));
  AddDomain(wish.server_hosts, api::MemberHost(cluster, "*"));
  if (service) AddAddresses(wish.server_hosts, *service);
  for (const std::string& host : cluster.spec.tls.extra_sans) {
    if (!HasPort(host)) wish.server_hosts.push_back(host);
  }
  wish.knows_all_hosts = service.has_value();
  wish.authenticates = cluster.spec.auth.enabled;
  return wish;
}

// The first Secret whose owner or label is not as it should be, in a sentence; "": none.
std::string AdoptionDue(const Secrets& stored, const Secrets& wanted) {
  for (const auto secret : {&Secrets::authority, &Secrets::members, &Secrets::connection}) {
    if (stored.*secret && wanted.*secret && NeedsAdoption(*(stored.*secret), *(wanted.*secret))) {
      return "the owner and labels of Secret " + kube::Name(*(stored.*secret)) + " are updated";
    }
  }
  return "";
}

// The user's key may be in that Secret, so the advice is never to delete it.
std::string NameConflict(const api::EtcdCluster& cluster, const std::string& secret) {
  const auto& named = cluster.spec.tls.secrets;
  if (named && (named->server.name == secret || named->peer.name == secret ||
                named->client.name == secret)) {
    return "spec.tls.secrets names Secret " + secret +
           ", but the operator needs that name for a Secret of its own; rename yours";
  }
  return "Secret " + secret +
         " belongs to somebody else; rename it, or give the cluster another name";
}

// Without duplicates, in the order that members tell them.
std::vector<std::string> AuthoritiesIn(const std::string& trusted) {
  std::vector<std::string> authorities = FingerprintsOf(trusted);
  std::ranges::sort(authorities);
  authorities.erase(std::unique(authorities.begin(), authorities.end()), authorities.end());
  return authorities;
}

}  // namespace

Result<Report> Keychain::Look(const api::EtcdCluster& cluster,
                              const std::vector<RunningMember>& members) {
  Report report;
  // Before TLS is switched on, the members already get certificates.
  const bool uses_tls = api::IsEncrypted(cluster.spec) || api::AcceptsTls(cluster);
  if (!uses_tls || cluster.meta.deleted) return report;
  const auto entry = TRY(EntryOf(cluster));
  report.problem = entry->problem;
  report.authorities = DigestOf(entry->wallet.trusted);
  report.due = entry->request;
  report.dates = entry->dates;
  report.defect = entry->defect;
  if (!report.problem.empty() || !report.due.empty()) return report;
  // A backup tool may be about to bring the missing Secret back.
  const Secrets& stored = entry->stored;
  const bool lacks_ca = !entry->wish.given && !stored.authority;
  if (api::AwaitsAdoption(cluster) && (lacks_ca || !stored.members || !stored.connection)) {
    return report;
  }
  const std::string late = LateMember(*entry, members);
  {
    MutexLock lock(mutex_);
    late_[cluster.meta.uid] = late;
  }
  Due due = entry->due;
  if (!late.empty() || !due.waiting.empty()) {
    Wish wish = entry->wish;
    wish.late = late;
    due = NextWork(entry->wallet, wish, Now());
  }
  report.due = due.why.empty() ? entry->adoption : due.why;
  report.waiting = due.waiting;
  report.ca_phases_done = due.phases_done;
  return report;
}

// The first member that does not use the present files; "": all do, or no CA is being replaced.
std::string Keychain::LateMember(const Entry& entry,
                                 const std::vector<RunningMember>& members) const {
  const Wallet& wallet = entry.wallet;
  const std::vector<std::string>& trusted = entry.authorities;
  // The last pass leaves one CA, and is verified too. Later it need not be asked for any more.
  const bool just_left = wallet.since > wallet.issued && Now() - *wallet.since < kVerifies;
  if (trusted.size() < 2 && !just_left) return "";
  std::vector<RunningMember> asked;
  for (const RunningMember& member : members) {
    if (member.authorities.empty()) {
      asked.push_back(member);
    } else if (member.authorities != DigestOf(wallet.trusted)) {
      return member.name;
    }
  }
  const std::string server = FingerprintsOf(wallet[Leaf::kServer].certificate).front();
  const std::string peer = FingerprintsOf(wallet[Leaf::kPeer].certificate).front();
  const std::vector<MemberAnswer> answers = Ask(asked);
  for (std::size_t i = 0; i < answers.size(); ++i) {
    const MemberFiles& files = answers[i].files;
    const bool reads = files.authorities == trusted && files.server == server && files.peer == peer;
    if (!reads) return asked[i].name;
  }
  return "";
}

std::vector<MemberAnswer> Keychain::Ask(const std::vector<RunningMember>& members) const {
  if (!ask_ || members.empty()) return {};
  std::vector<std::string> urls;
  urls.reserve(members.size());
  for (const RunningMember& member : members) urls.push_back(member.client_url);
  return ask_(urls);
}

Status Keychain::Renew(const api::EtcdCluster& cluster) {
  const auto entry = TRY(Read(cluster));
  if (!entry->request.empty()) {
    Forget(cluster.meta.uid);
    return AskForCertificates(live_, cluster, entry->wish);
  }
  if (!entry->problem.empty()) return Error{Code::kFailedPrecondition, entry->problem};
  Wish wish = entry->wish;
  {
    MutexLock lock(mutex_);
    wish.late = late_[cluster.meta.uid];
  }
  const Wallet wallet = TRY(tls::Renew(entry->wallet, wish, Now()));
  const Secrets after = WriteWallet(cluster, wallet);
  Forget(cluster.meta.uid);
  // The CA first: what it has signed is of no use without it.
  for (const auto secret : {&Secrets::authority, &Secrets::members, &Secrets::connection}) {
    if (after.*secret) TRY(StoreSecret(live_, entry->stored.*secret, *(after.*secret)));
  }
  return {};
}

std::optional<etcdclient::TlsOptions> Keychain::Access(const api::EtcdCluster& cluster) {
  if (!api::SpeaksTls(cluster)) return std::nullopt;
  const auto entry = EntryOf(cluster);
  if (!entry.ok() || (*entry)->wallet[Leaf::kOperator].key.empty()) return std::nullopt;
  const Wallet& wallet = (*entry)->wallet;
  return etcdclient::TlsOptions{.ca = wallet.trusted,
                                .certificate = wallet[Leaf::kOperator].certificate,
                                .key = wallet[Leaf::kOperator].key,
                                .server_name = api::ServiceHost(cluster)};
}

Result<std::optional<etcdclient::TlsOptions>> Keychain::AccessOutside(
    const api::EtcdCluster& cluster) {
  const auto& bootstrap = cluster.spec.bootstrap;
  if (!bootstrap || !bootstrap->migrate_from) return Access(cluster);
  const auto& ref = bootstrap->migrate_from->secret_ref;
  if (!ref) return std::optional<etcdclient::TlsOptions>();
  const auto secret =
      TRY(kube::FindObject(live_, resources::kSecrets, {cluster.meta.namespace_name, ref->name}));
  if (!secret) {
    return Error{Code::kFailedPrecondition, "Secret " + ref->name + " does not exist; create it"};
  }
  const net::PemPair pair = TRY(ReadSuppliedPair(*secret));
  const std::string trusted = TRY(net::CleanCertificates(
      {.name = "Secret " + ref->name + ", ca.crt", .bytes = kube::SecretValue(*secret, "ca.crt")}));
  return std::optional(
      etcdclient::TlsOptions{.ca = trusted, .certificate = pair.certificate, .key = pair.key});
}

void Keychain::Forget(const std::string& cluster_uid) {
  MutexLock lock(mutex_);
  entries_.erase(cluster_uid);
}

Result<std::shared_ptr<const Keychain::Entry>> Keychain::EntryOf(const api::EtcdCluster& cluster) {
  {
    MutexLock lock(mutex_);
    const auto found = entries_.find(cluster.meta.uid);
    if (found != entries_.end()) {
      const Entry& entry = *found->second;
      const bool same = entry.wish.spec == cluster.spec.tls &&
                        entry.phase == api::EncryptionOf(cluster) &&
                        entry.wish.authenticates == cluster.spec.auth.enabled;
      const auto memory = kMemory * (1 + entries_.size() / kReadsInThatTime);
      if (same && entry.is_complete() && Now() - entry.read < memory) return found->second;
    }
  }
  return Read(cluster);
}

Result<std::shared_ptr<const Keychain::Entry>> Keychain::Read(const api::EtcdCluster& cluster) {
  const std::string& ns = cluster.meta.namespace_name;
  const std::string& name = cluster.meta.name;
  auto entry = std::make_shared<Entry>();
  entry->read = Now();
  entry->phase = api::EncryptionOf(cluster);
  const auto service =
      TRY(kube::FindObject(live_, resources::kServices, {ns, api::ClientServiceName(name)}));
  entry->wish = WishOf(cluster, service);
  entry->defect = ExtraSansDefect(cluster.spec.tls);
  TRY(ReadOwnSecrets(cluster, *entry));
  entry->wallet = ReadWallet(entry->stored);
  entry->wish.tells = api::Prefers(entry->phase, true) || entry->stored.connection;
  if (entry->problem.empty()) TRY(ReadIssued(cluster, *entry));
  if (entry->problem.empty() && entry->request.empty()) TRY(ReadGiven(cluster, *entry));
  entry->due = NextWork(entry->wallet, entry->wish, entry->read);
  entry->adoption = AdoptionDue(entry->stored, WriteWallet(cluster, entry->wallet));
  entry->dates = DatesOf(entry->wallet);
  entry->authorities = AuthoritiesIn(entry->wallet.trusted);
  MutexLock lock(mutex_);
  std::erase_if(entries_, [&](const auto& known) {
    const bool gone = entry->read - known.second->read > kForgotten;
    if (gone) late_.erase(known.first);
    return gone;
  });
  entries_[cluster.meta.uid] = entry;
  return std::shared_ptr<const Entry>(std::move(entry));
}

Status Keychain::ReadOwnSecrets(const api::EtcdCluster& cluster, Entry& entry) {
  const auto read = [&](const std::string& name, bool needed, std::optional<Json>& out) -> Status {
    auto found = kube::FindObject(live_, resources::kSecrets, {cluster.meta.namespace_name, name});
    if (!found.ok() && kube::ReasonOf(found.error()) == kube::Reason::kForbidden) {
      entry.problem = "the operator may not read Secrets: " + found.error().message;
      return {};
    }
    if (!found.ok()) return found.error();
    if (!*found || IsMadeFor(**found, cluster)) {
      out = *std::move(found);
    } else if (needed) {
      entry.problem = NameConflict(cluster, name);
    }
    return {};
  };
  const std::string& name = cluster.meta.name;
  // Users often give this name to the Secret of their own CA.
  const bool signs = cluster.spec.tls.mode == api::TlsMode::kSelfSigned;
  TRY(read(api::AuthoritySecretName(name), signs, entry.stored.authority));
  TRY(read(api::MembersSecretName(name), true, entry.stored.members));
  return read(api::ConnectionSecretName(name), true, entry.stored.connection);
}

// Looks what cert-manager was asked for, and whether it has answered.
Status Keychain::ReadIssued(const api::EtcdCluster& cluster, Entry& entry) {
  const api::TlsSpec& tls = cluster.spec.tls;
  if (tls.mode != api::TlsMode::kCertManager || !tls.issuer_ref) return {};
  Issuance issuance = TRY(LookAtIssuance(live_, cluster, entry.wish));
  entry.request = std::move(issuance.due);
  entry.problem = std::move(issuance.problem);
  if (!entry.problem.empty() || !entry.request.empty()) return {};
  for (const Leaf leaf : kLeaves) {
    const auto secret =
        TRY(kube::FindObject(live_, resources::kSecrets,
                             {cluster.meta.namespace_name, IssuedName(cluster.meta.name, leaf)}));
    const bool issued = secret && !kube::SecretValue(*secret, "tls.crt").empty();
    if (issued) continue;
    entry.problem = TRY(WhyNotIssued(live_, cluster, leaf));
    return {};
  }
  return {};
}

// Reads and verifies the Secrets that the certificates come from.
Status Keychain::ReadGiven(const api::EtcdCluster& cluster, Entry& entry) {
  const auto supplied = ReadSupplied(live_, cluster);
  if (!supplied.ok()) {
    if (supplied.error().code != Code::kFailedPrecondition) return supplied.error();
    entry.problem = supplied.error().message;
    return {};
  }
  if (!*supplied) return {};
  VerifiedCertificates verified = VerifySupplied(cluster, **supplied, entry.wallet, entry.read);
  if (!verified.defect.empty()) {
    (verified.usable ? entry.defect : entry.problem) = std::move(verified.defect);
  }
  entry.wish.given = std::move(verified.usable);
  return {};
}

api::Time Keychain::Now() const {
  return std::chrono::floor<std::chrono::seconds>(clock_.WallNow());
}

}  // namespace quorate::tls
