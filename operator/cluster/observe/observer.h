// Observer: reads everything about one cluster once, and returns it as an Observed.
//
// Kubernetes objects come through a Reader: from caches for the first plan, from the API server
// before a step. The members themselves are always asked. The status requests go to all running
// pods at once; then a voter that knows a leader is asked for the linearizable member list. A
// member that does not answer in time is only absent from the facts. If the API server does not
// answer, that is an error, because incomplete facts would look like a smaller cluster.
//
// Ownership: borrows the CertificateStore, the Clock and the Random. Keeps one client for each
// cluster between passes. Thread: several workers, never two for one cluster. Errors: those of the
// Reader, with the object's name.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "foundation/base/mutex.h"
#include "foundation/base/result.h"
#include "foundation/etcdclient/client.h"
#include "foundation/io/clock.h"
#include "foundation/io/random.h"
#include "operator/cluster/observe/authentication.h"
#include "operator/cluster/observe/database_usage.h"
#include "operator/cluster/observe/network_policy.h"
#include "operator/cluster/plan/desired.h"
#include "operator/cluster/plan/observed.h"
#include "operator/kube/reader.h"
#include "operator/pki/certificate_store.h"

namespace quorate::op::observe {

// Makes a client for these endpoints, without connecting yet.
using Connector =
    std::function<Result<std::unique_ptr<etcdclient::Client>>(etcdclient::Options options)>;

class Observer {
 public:
  struct Options {
    // Ask servers at their pod's address instead of its name, because DNS does not know new pods
    // for a while.
    bool by_pod_ip = true;
    std::chrono::milliseconds patience{1500};  // for one request to one member
    std::string operator_namespace = {};       // where the operator's own pod runs; "": not known
  };

  Observer(Connector connect, pki::CertificateStore& cert_store, io::Clock& clock,
           io::Random& random, Options options);

  Result<plan::Observed> Observe(const plan::Desired& desired, kube::Reader& reader);

 private:
  struct Connection {
    std::optional<etcdclient::TlsOptions> tls;
    std::string password;
    std::shared_ptr<etcdclient::Client> client;
  };

  std::shared_ptr<etcdclient::Client> ClientFor(const api::EtcdCluster& cluster,
                                                const etcdclient::Options& access);
  Status ReadCertificates(const plan::Desired& desired, plan::Observed& observed);
  void AskMembers(const plan::Desired& desired, kube::Reader& reader, plan::Observed& observed);
  std::string FreshName(const std::string& cluster, const plan::Observed& observed);

  const Connector connect_;
  pki::CertificateStore& cert_store_;
  io::Clock& clock_;
  io::Random& random_;
  const Options options_;
  NetworkPolicies policies_;
  AuthenticationCheck authentication_;
  DatabaseUsage database_usage_;
  Mutex mutex_;
  std::map<std::string, Connection> connections_ QUORATE_GUARDED_BY(mutex_);  // by cluster UID
};

}  // namespace quorate::op::observe
