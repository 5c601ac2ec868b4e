// Validate: the CRDs' checks of a single object, made again by the operator.
//
// An API server without CEL, or with an older CRD, may accept a spec that the operator would act on
// wrongly. The checks of single fields are generated from crds/ (CheckSchema); only the rules
// across fields are written by hand. Each of their messages is also the message of a rule in crds/;
// a test compares them. Only the API server can refuse an edit, because the operator does not see
// the previous version of an object.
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

// The transition rules of an EtcdCluster, for changes that the API server does not see: those of
// the defaults that it inherits from an EtcdFleet.
std::vector<Violation> ValidateChange(const EtcdCluster& before, const EtcdCluster& after);

// "spec.a: message; spec.b: message"; "" when there are none.
std::string Describe(const std::vector<Violation>& violations);

}  // namespace quorate::op::api
