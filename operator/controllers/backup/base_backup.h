// DecideBaseBackups: the backups that the operator takes by itself, and when it deletes them again.
//
// An archive is useless without a base backup, and the backups from before a restore or a recovery
// lack everything written since. So the operator takes a backup as soon as a new timeline serves,
// and whenever no backup leads into the archive. It goes to the archive's store, or without an
// archive to the store of the cluster's newest backup, of a schedule, or of the move that brought
// the data. A cluster that has none of these gets none.
//
// It also takes one when the newest backup is outdated: the store's location or key has changed,
// the accounts have, or a test restore could not replay the archive. And it takes one when the
// newest backup before the window is twice as old as spec.archive.keepFor, so that old changes can
// expire.
//
// A base backup is deleted once a newer backup covers all of spec.archive.keepFor, or once there
// are five newer base backups and the window does not start with it. A backup that a restore needs
// is never deleted.
//
// Thread: pure.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "operator/api/backup_kinds.h"
#include "operator/api/etcd_backup_store.h"
#include "operator/api/etcd_cluster.h"

namespace quorate::op::controllers::backup {

struct BaseBackupInput {
  api::EtcdCluster cluster;              // REQUIRES: it is serving
  std::vector<api::EtcdBackup> backups;  // all whose clusterRef names it
  // When the archive last had no base backup, or may have had none; nullopt if it has one.
  std::optional<api::Time> archive_lacked_base;
  api::Time now;
  std::vector<api::EtcdBackupSchedule> schedules{};  // those that select it
  std::vector<api::EtcdBackupStore> stores{};        // those that the archive or the above name
  std::int64_t archive_first_revision = 0;  // it has no gap from here on; 0 if that is not known
};

struct BaseBackupDecision {
  std::optional<api::EtcdBackup> create;
  std::vector<api::EtcdBackup> expired;  // to be deleted, unless an unfinished restore needs them
  bool can_wait = false;  // `create` replaces an outdated backup, perhaps for many clusters at once
  bool is_renewal = false;   // `create` only lets old changes of the archive expire
  bool is_for_copy = false;  // the archive's second store has no backup
};

BaseBackupDecision DecideBaseBackups(const BaseBackupInput& input);

}  // namespace quorate::op::controllers::backup
