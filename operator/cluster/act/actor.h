// Actor: carries out one Step.
//
// A step may be repeated, or carried out late by an operator that has lost its lease without
// noticing. So each step first reads the one fact that would make it harmful (the slot's recorded
// intent, the member list, a UID) from the API server or etcd, and refuses if that has changed.
// Every object that the Actor creates has the cluster's UID and, except for volumes, an owner
// reference.
//
// Ownership: borrows Client, CertificateStore, Clock and Random.
// Thread: several workers, never two for one cluster.
// Errors: kFailedPrecondition if the step no longer fits the present state: plan again. kAborted if
// etcd or Kubernetes asks to try again in a moment. Otherwise those of Kubernetes and etcd, with
// their own texts.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "foundation/base/result.h"
#include "foundation/etcdclient/client.h"
#include "foundation/io/clock.h"
#include "foundation/io/random.h"
#include "operator/cluster/plan/desired.h"
#include "operator/cluster/plan/observed.h"
#include "operator/cluster/plan/step.h"
#include "operator/kube/client.h"
#include "operator/pki/certificate_store.h"

namespace quorate::op::act {

// The same type as observe::Connector.
using Connector =
    std::function<Result<std::unique_ptr<etcdclient::Client>>(etcdclient::Options options)>;

class Actor {
 public:
  struct Options {
    std::chrono::milliseconds etcd_patience{5000};  // for one call that changes the membership
  };

  Actor(kube::Client& kube, pki::CertificateStore& cert_store, Connector connect, io::Clock& clock,
        io::Random& random, Options options);

  Status Act(const plan::Desired& desired, const plan::Observed& observed, const plan::Step& step);

 private:
  kube::Client& kube_;
  pki::CertificateStore& cert_store_;
  const Connector connect_;
  io::Clock& clock_;
  io::Random& random_;
  const Options options_;
};

}  // namespace quorate::op::act
