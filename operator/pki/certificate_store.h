// CertificateStore: maintains each cluster's certificates in its Secrets, and provides the TLS
// options for connecting to its members.
//
// The Secrets are not watched, because that would need RBAC permission to list all Secrets. They
// are reread after a minute (kCacheTtl), after Forget(), and while work is due. With more than a
// hundred clusters the interval grows, so that the load on the API server stays the same.
//
// Ownership: borrows the Client and the Clock.
// Thread: several workers, but never two in Observe or Renew for the same cluster.
// Errors: those of Kubernetes. Missing permission to read Secrets is not an error; it appears as
//   Report::problem.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "foundation/base/mutex.h"
#include "foundation/base/result.h"
#include "foundation/etcdclient/client.h"
#include "foundation/io/clock.h"
#include "operator/api/etcd_cluster.h"
#include "operator/kube/client.h"
#include "operator/pki/renewal.h"

namespace quorate::op::pki {

struct Report {
  std::string due;          // message: what must be issued now; "": nothing
  std::string waiting;      // message: what the CA rotation waits for; "": nothing
  std::string problem;      // message: why the Secrets cannot be used; "": they can
  std::string authorities;  // digest of the CAs that members should trust; "": none
  api::CertificatesStatus dates;
  std::string defect;  // message: a defect in a supplied certificate or name; "": none
  std::optional<int> ca_phases_done;  // see RenewalPlan
};

// The fingerprints (see CertificateFacts) of what a member has loaded from the Secret.
struct LoadedCertificates {
  std::string server;  // "": it did not answer
  std::string peer;
  std::vector<std::string> peer_cas;    // sorted; empty: its listener and its dialer disagree
  std::vector<std::string> client_cas;  // sorted
};

// A client that was recently connected to a member.
struct Caller {
  std::string address;
  bool encrypted = false;
  api::Time last;  // when it was last connected
};

struct MemberReport {
  LoadedCertificates files;
  std::optional<std::vector<Caller>> callers;  // nullopt: not reported
};

struct RunningMember {
  std::string name;
  std::string client_url;
  // Set for upstream etcd, which loads its CAs once and does not report them: Report::authorities
  // at the time when it started. "": query the member.
  std::string authorities = {};
};

// Queries the servers at these client URLs and returns their reports in the same order.
using FetchMemberReports =
    std::function<std::vector<MemberReport>(const std::vector<std::string>& urls)>;

class CertificateStore {
 public:
  // If `ask` is empty, every member counts as up to date.
  CertificateStore(kube::Client& live, io::Clock& clock, FetchMemberReports ask = {})
      : live_(live), clock_(clock), ask_(std::move(ask)) {}

  // Returns an empty report for a cluster that neither uses TLS nor is enabling it. During a CA
  // rotation, it queries the members for the certificates that they have loaded.
  Result<Report> Observe(const api::EtcdCluster& cluster,
                         const std::vector<RunningMember>& members);
  // Returns the members' reports in the same order. Empty if members cannot be queried.
  std::vector<MemberReport> Ask(const std::vector<RunningMember>& members) const;
  // Issues and stores everything that is due. In mode CertManager it may only request certificates;
  // the next Observe then reports what is missing.
  Status Renew(const api::EtcdCluster& cluster);
  // The TLS options for connecting to the members with the operator's certificate. nullopt: they
  // currently use plaintext, or there is no certificate yet.
  std::optional<etcdclient::TlsOptions> Access(const api::EtcdCluster& cluster);
  // The options of a client that calls the cluster's members as root.
  // Errors: kFailedPrecondition if a Secret lacks something; the message says what.
  Result<etcdclient::Options> MemberOptions(const api::EtcdCluster& cluster,
                                            std::vector<std::string> endpoints);
  // The same for members that the operator did not add, with the files of
  // spec.bootstrap.migrateFrom.secretRef.
  Result<etcdclient::Options> ForeignMemberOptions(const api::EtcdCluster& cluster,
                                                   std::vector<std::string> endpoints);
  // Drops the cached Secrets, because they may have changed.
  void Forget(const std::string& cluster_uid);

 private:
  struct Entry {
    Secrets stored;
    CertBundle certs;
    DesiredCerts desired;
    std::string problem;
    std::string defect;
    std::string request;  // message: what to request from cert-manager; "": nothing
    api::Encryption phase = api::Encryption::kTls;
    api::Time read;
    // The certificates are evaluated once, when they are read. That takes milliseconds, and the
    // operator reconciles every cluster every few seconds.
    RenewalPlan due;     // assuming that no member lags
    std::string update;  // message: which Secret is outdated in another way; "": none
    api::CertificatesStatus dates;
    std::vector<std::string> authorities;  // sorted fingerprints of the trusted CAs
    std::string member_cas;                // see Report::authorities
    std::optional<api::ConnectionSecretSpec> connection_secret;

    bool is_complete() const {
      return problem.empty() && request.empty() && due.work == RenewalStep::kNothing &&
             update.empty();
    }
  };

  std::string LateMember(const Entry& entry, const std::vector<RunningMember>& members) const;
  Result<std::shared_ptr<const Entry>> EntryOf(const api::EtcdCluster& cluster);
  Result<std::shared_ptr<const Entry>> Read(const api::EtcdCluster& cluster);
  Status ReadOwnSecrets(const api::EtcdCluster& cluster, Entry& entry);
  Status ReadUserSupplied(const api::EtcdCluster& cluster, Entry& entry);
  Status ReadIssued(const api::EtcdCluster& cluster, Entry& entry);
  Result<etcdclient::Options> WithRootPassword(const api::EtcdCluster& cluster,
                                               etcdclient::Options options);
  api::Time Now() const;

  kube::Client& live_;
  io::Clock& clock_;
  const FetchMemberReports ask_;
  Mutex mutex_;
  std::map<std::string, std::shared_ptr<const Entry>> entries_ QUORATE_GUARDED_BY(mutex_);
  std::map<std::string, std::string> late_ QUORATE_GUARDED_BY(mutex_);  // see DesiredCerts::late
};

}  // namespace quorate::op::pki
