// Validate: the checks of the CRDs, made again by the operator.
//
// An API server without CEL, or with an older CRD, may accept a spec that the operator would act on
// wrongly. The checks of single fields are generated from crds/ (CheckSchema); only the rules
// across fields and the rules about changes are written by hand. Each of their messages is also the
// message of a rule in crds/, and the other way round; a test compares them.
//
// Thread: pure functions.
#pragma once

#include <string>
#include <vector>

#include "operator/api/backup_kinds.h"
#include "operator/api/etcd_backup_store.h"
#include "operator/api/etcd_cluster.h"
#include "operator/api/etcd_member.h"

namespace quorate::op::api {

struct Violation {
  std::string path;     // "spec.replicas"
  std::string message;  // lower case, ends with what to do
  // The operator goes on with everything else: Kubernetes itself refuses such a pod or Service, or
  // the operator leaves this part of the spec out.
  bool left_to_kubernetes = false;

  bool operator==(const Violation&) const = default;
};

// Checks the limits of the schema (ranges, patterns, lengths) and its rules. Empty: the object is
// valid.
std::vector<Violation> Validate(const EtcdCluster& cluster);
std::vector<Violation> Validate(const EtcdBackupStore& store);
std::vector<Violation> Validate(const EtcdBackup& backup);
std::vector<Violation> Validate(const EtcdBackupSchedule& schedule);

// Transition rules: which changes between two versions of an object are refused.
std::vector<Violation> ValidateChange(const EtcdCluster& before, const EtcdCluster& after);
std::vector<Violation> ValidateChange(const EtcdMember& before, const EtcdMember& after);
std::vector<Violation> ValidateChange(const EtcdBackup& before, const EtcdBackup& after);

// "spec.a: message; spec.b: message"; "" when there are none.
std::string Describe(const std::vector<Violation>& violations);

}  // namespace quorate::op::api
