// ReadServer, CompareServerPods: which program the members run, and whether their pods are as the
// spec asks.
//
// A pod of etcd's own has fewer sources of facts than one of Quorate: what its server does not tell
// is read from the pod. etcd reads its CAs only once, when it starts. So its pod counts as outdated
// when the trusted CAs have changed since, and Roll makes it again.
//
// Thread: pure functions.
#pragma once

#include <string>
#include <string_view>

#include "foundation/etcdclient/client.h"
#include "operator/cluster/plan/desired.h"
#include "operator/cluster/plan/observed.h"
#include "operator/kube/object.h"

namespace quorate::op::observe {

// Fills PodFacts::server and the facts below it.
void ReadServer(const kube::Json& pod, plan::PodFacts& facts);

// Why etcd ended, as its log says in the last lines; "": it does not.
std::string EtcdFatalError(std::string_view log);
// etcd ends with 1 or 2 for every reason. Where its last words tell one that a Quorate member has a
// code for, the result has that code.
plan::Exit ExplainExit(plan::Exit exit);

// What etcd itself answers more than Quorate's server does.
void AddEtcdFacts(const etcdserverpb::StatusResponse& status, const plan::PodFacts& pod,
                  plan::ServerFacts& facts);

// Compares the pods of members that still run another program than the spec asks for.
// REQUIRES: pods and volumes are read.
void CompareServerPods(const plan::Desired& desired, plan::Observed& observed);
// REQUIRES: the certificates are read.
void CompareTrustedCas(const plan::Desired& desired, plan::Observed& observed);

}  // namespace quorate::op::observe
