// RestoreReport, LossFacts: how a restore went, and what could be restored. Part of Observed.
//
// Thread: values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "backup/contract/resolution.h"
#include "operator/api/etcd_restore.h"
#include "operator/model/history.h"

namespace quorate::op::plan {

// The state of the container that restores the first member's volume.
struct RestoreReport {
  bool own_pod = false;  // false for the init container of a pod from 0.5 or earlier
  std::optional<std::string> success{};  // its report, once it has succeeded
  std::int32_t restarts = 0;
  std::optional<std::string> failure_reason{};  // of its last attempt

  bool operator==(const RestoreReport&) const = default;
};

// What the resolver says about one of the cluster's backup stores.
struct StoreAnswer {
  std::string store;
  // A store that cannot be read has an obstacle and no points. nullopt: it is being asked.
  std::optional<backup_contract::Resolution> resolution{};
  bool of_source = false;  // about the other cluster that spec.bootstrap names
  bool is_named = false;   // about the store and the folder that spec.bootstrap names

  bool operator==(const StoreAnswer&) const = default;
};

// Read only while the cluster cannot come back by itself (LossOf in choices.h), or while it is
// compared with its stores (other_copies.h).
struct LossFacts {
  std::vector<StoreAnswer> stores;
  std::vector<api::EtcdRestore> restores;  // those of this cluster
  std::vector<std::string> backups;        // the names of its completed EtcdBackups

  bool operator==(const LossFacts&) const = default;
};

}  // namespace quorate::op::plan
