// EtcdBackup, EtcdBackupSchedule: one backup, and when to make backups.
//
// An EtcdBackup stands for one stored backup; its spec never changes. Retention deletes EtcdBackup
// objects whose deletionPolicy is Delete, and their finalizer then removes the stored backup. So
// these objects are the only list of backups.
//
// The structs are generated from crds/etcdbackups.yaml and crds/etcdbackupschedules.yaml.
#pragma once

#include "operator/api/generated/etcdbackups.h"
#include "operator/api/generated/etcdbackupschedules.h"
