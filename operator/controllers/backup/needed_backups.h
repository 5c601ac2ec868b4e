// NeededBackups: the backups of a namespace that unfinished restores need.
//
//   const NeededBackups needed = TRY(NeededBackups::Read(reader, "default"));
//   if (needed.Has(backup)) ...  // it must not be deleted now
//
// A restore that names a folder may use any backup in it.
//
// Thread: any, after Read.
#pragma once

#include <string>
#include <vector>

#include "operator/api/backup_kinds.h"
#include "operator/api/etcd_cluster.h"
#include "operator/kube/reader.h"

namespace quorate::op::controllers::backup {

class NeededBackups {
 public:
  static Result<NeededBackups> Read(kube::Reader& reader, const std::string& ns);

  bool Has(const api::EtcdBackup& backup) const;

 private:
  std::vector<api::RestoreSpec> restores_;
};

}  // namespace quorate::op::controllers::backup
