// Register: sets up the watches of all controllers: which change concerns which objects.
//
// Ownership: borrows everything; the controllers must outlive ControlLoops::Run().
// Thread: call it before the loops run.
#pragma once

#include "controllers/archive_controller.h"
#include "controllers/authentication_controller.h"
#include "controllers/backup_controller.h"
#include "controllers/base_backup_controller.h"
#include "controllers/cluster_controller.h"
#include "controllers/fleet_controller.h"
#include "controllers/restore_controller.h"
#include "controllers/role_controller.h"
#include "controllers/schedule_controller.h"
#include "controllers/store_controller.h"
#include "controllers/task_controller.h"
#include "controllers/user_controller.h"
#include "runtime/control_loops.h"

namespace quorate::controllers {

struct Controllers {
  ClusterController& cluster;
  BackupController& backup;
  ScheduleController& schedule;
  StoreController& store;
  ArchiveController& archive;
  RestoreController& restore;
  TaskController& task;
  AuthenticationController& authentication;
  RoleController& role;
  UserController& user;
  FleetController& fleet;
  BaseBackupController& base_backup;
};

void Register(runtime::ControlLoops& loops, const Controllers& controllers);

// The label of all objects that the operator creates. Of pods, volumes, Services and disruption
// budgets only objects with this label are watched.
std::string OwnSelector();

}  // namespace quorate::controllers
