// CertificateStore: keeps the certificates of every cluster in its Secrets, and opens connections
// with them.
//
// The Secrets are not watched, because that would need the right to list all Secrets. They are read
// again after a minute (kMemory), after Forget(), and while something is due. With more than a
// hundred clusters each of them waits longer, so that the API server has no more to answer.
//
// Ownership: borrows the Client and the Clock.
// Thread: several workers. Look and Renew are never called by two for one cluster.
// Errors: those of Kubernetes. A refusal to read Secrets is no error, but a problem in the report.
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
  std::string due;          // sentence: what has to be made now; "": nothing
  std::string waiting;      // sentence: what a change of the CA waits for; "": nothing
  std::string problem;      // sentence: why the Secrets cannot be used; "": they can
  std::string authorities;  // digest of the CAs that members should trust; "": none
  api::CertificatesStatus dates;
  std::string defect;  // sentence: what is wrong with a supplied certificate or name; "": nothing
  std::optional<int> ca_phases_done;  // see RenewalPlan
};

// What a member's server has read from the Secret: fingerprints (tls::CertificateFacts).
struct LoadedCertificates {
  std::string server;  // "": it did not answer
  std::string peer;
  std::vector<std::string> authorities;  // sorted; empty: not the same everywhere
};

// A client that was connected to a member lately.
struct Caller {
  std::string address;
  bool encrypted = false;
  api::Time last;  // when it was connected last
};

struct MemberReport {
  LoadedCertificates files;
  std::optional<std::vector<Caller>> callers;  // nullopt: it did not tell
};

struct RunningMember {
  std::string name;
  std::string client_url;
  // Of etcd's own server, which reads its CAs once and does not tell: Report::authorities as it was
  // then. "": it is asked.
  std::string authorities = {};
};

// Asks the servers behind these client URLs and returns their answers in the same order.
using FetchMemberReports =
    std::function<std::vector<MemberReport>(const std::vector<std::string>& urls)>;

class CertificateStore {
 public:
  // If `ask` is empty, every member counts as up to date.
  CertificateStore(kube::Client& live, io::Clock& clock, FetchMemberReports ask = {})
      : live_(live), clock_(clock), ask_(std::move(ask)) {}

  // Of a cluster that neither has TLS nor gets it: an empty one. While a CA is being replaced, the
  // members are asked what they have read.
  Result<Report> Look(const api::EtcdCluster& cluster, const std::vector<RunningMember>& members);
  // Who connects to the members, in the same order; empty: nobody can be asked.
  std::vector<MemberReport> Ask(const std::vector<RunningMember>& members) const;
  // Makes everything that is due, and stores it. With mode CertManager it may only ask for it; then
  // the next Look says what is missing.
  Status Renew(const api::EtcdCluster& cluster);
  // The operator's certificate, for connections to the members. nullopt: they are reached without
  // TLS at present, or there is none yet.
  std::optional<etcdclient::TlsOptions> Access(const api::EtcdCluster& cluster);
  // For members that the operator did not add: the files of spec.bootstrap.migrateFrom.secretRef.
  // nullopt: they are reached without TLS. Without migrateFrom the same as Access().
  // Errors: kFailedPrecondition if the Secret lacks something; the text says what.
  Result<std::optional<etcdclient::TlsOptions>> ExternalClientTls(const api::EtcdCluster& cluster);
  // The Secrets may have changed.
  void Forget(const std::string& cluster_uid);

 private:
  struct Entry {
    Secrets stored;
    CertBundle certs;
    DesiredCerts desired;
    std::string problem;
    std::string defect;
    std::string request;  // sentence: what cert-manager has to be asked for; "": nothing
    api::Encryption phase = api::Encryption::kTls;
    api::Time read;
    // The wallet is judged once, when it is read: that costs milliseconds, and the operator looks
    // at every cluster every few seconds.
    RenewalPlan due;       // if no member is late
    std::string adoption;  // sentence: which Secret has an outdated owner or label; "": none
    api::CertificatesStatus dates;
    std::vector<std::string> authorities;  // that are trusted: fingerprints, sorted

    bool is_complete() const {
      return problem.empty() && request.empty() && due.work == RenewalStep::kNothing &&
             adoption.empty();
    }
  };

  std::string LateMember(const Entry& entry, const std::vector<RunningMember>& members) const;
  Result<std::shared_ptr<const Entry>> EntryOf(const api::EtcdCluster& cluster);
  Result<std::shared_ptr<const Entry>> Read(const api::EtcdCluster& cluster);
  Status ReadOwnSecrets(const api::EtcdCluster& cluster, Entry& entry);
  Status ReadUserSupplied(const api::EtcdCluster& cluster, Entry& entry);
  Status ReadIssued(const api::EtcdCluster& cluster, Entry& entry);
  api::Time Now() const;

  kube::Client& live_;
  io::Clock& clock_;
  const FetchMemberReports ask_;
  Mutex mutex_;
  std::map<std::string, std::shared_ptr<const Entry>> entries_ QUORATE_GUARDED_BY(mutex_);
  std::map<std::string, std::string> late_ QUORATE_GUARDED_BY(mutex_);  // see DesiredCerts::late
};

}  // namespace quorate::op::pki
