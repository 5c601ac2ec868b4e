// Register: sets up the watches of all controllers: which change concerns which objects.
//
// Ownership: borrows everything; the controllers must outlive ControlLoops::Run().
// Thread: call it before the loops run.
#pragma once

#include "operator/controllers/auth/authentication_controller.h"
#include "operator/controllers/auth/role_controller.h"
#include "operator/controllers/auth/user_controller.h"
#include "operator/controllers/backup/archive_controller.h"
#include "operator/controllers/backup/backup_controller.h"
#include "operator/controllers/backup/base_backup_controller.h"
#include "operator/controllers/backup/manifests_controller.h"
#include "operator/controllers/backup/schedule_controller.h"
#include "operator/controllers/backup/store_controller.h"
#include "operator/controllers/backup/stranded_pod_controller.h"
#include "operator/controllers/backup/tracking_controller.h"
#include "operator/controllers/cluster/cluster_controller.h"
#include "operator/controllers/fleet/fleet_controller.h"
#include "operator/controllers/restore/restore_controller.h"
#include "operator/controllers/task/task_controller.h"
#include "operator/controllers/wait_reporter.h"
#include "operator/runtime/control_loops.h"

namespace quorate::op::app {

struct Controllers {
  controllers::cluster::ClusterController& cluster;
  controllers::backup::BackupController& backup;
  controllers::backup::ScheduleController& schedule;
  controllers::backup::StoreController& store;
  controllers::backup::ArchiveController& archive;
  controllers::restore::RestoreController& restore;
  controllers::task::TaskController& task;
  controllers::auth::AuthenticationController& authentication;
  controllers::auth::RoleController& role;
  controllers::auth::UserController& user;
  controllers::fleet::FleetController& fleet;
  controllers::backup::BaseBackupController& base_backup;
  controllers::backup::ManifestsController& manifests;
  controllers::backup::StrandedPodController& stranded_pod;
  controllers::backup::TrackingController& tracking;
  controllers::WaitReporter& waits;
};

void Register(runtime::ControlLoops& loops, const Controllers& controllers);

// The label of all objects that the operator creates. Of pods, volumes, Services and disruption
// budgets only objects with this label are watched.
std::string OwnSelector();

}  // namespace quorate::op::app
