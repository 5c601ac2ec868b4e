// EtcdBackupStore: a storage backend for backups and archives.
//
// The structs are generated from crds/etcdbackupstores.yaml.
#pragma once

#include "operator/api/generated/etcdbackupstores.h"
