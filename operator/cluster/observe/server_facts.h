// ReadServer, CompareServerPods: which server the members run, and whether their pods match the
// spec.
//
// etcd reports less than Quorate's server, so the missing facts are read from its pod. etcd also
// reads its CAs only at startup. So its pod counts as outdated when the trusted CAs have changed
// since, and Roll recreates it.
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

// Returns why etcd exited, according to the last lines of its log; "" if they do not say.
std::string EtcdFatalError(std::string_view log);
// etcd exits with 1 or 2 for every failure. If its last log lines show a cause for which Quorate's
// server has an exit code, the result has that code.
plan::Exit ExplainExit(plan::Exit exit);

// Adds the fields of a status response that only etcd needs.
void AddEtcdFacts(const etcdserverpb::StatusResponse& status, const plan::PodFacts& pod,
                  plan::ServerFacts& facts);

// Compares the pods of members that still run a different server than the spec requests.
// REQUIRES: pods and volumes are read.
void CompareServerPods(const plan::Desired& desired, plan::Observed& observed);
// REQUIRES: the certificates are read.
void CompareTrustedCas(const plan::Desired& desired, plan::Observed& observed);

}  // namespace quorate::op::observe
