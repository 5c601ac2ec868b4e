// BackupIndex: the cached EtcdBackups, indexed by cluster and each parsed only once.
//
// Reconciling a cluster needs its backups, and there may be 1,000 clusters with 100 each. The index
// compares the cache's list with its entries and parses only new objects. It then waits fifty times
// as long as the refresh took before it refreshes again. So it uses at most 2% of a CPU, and with
// very many backups it shows a change a fraction of a second late.
//
// Ownership: borrows everything.
// Thread: any.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <unordered_map>
#include <vector>

#include "foundation/base/mutex.h"
#include "foundation/io/clock.h"
#include "operator/api/backup_kinds.h"
#include "operator/kube/reader.h"

namespace quorate::op::controllers::backup {

class BackupIndex {
 public:
  BackupIndex(kube::Reader& cached, const io::Clock& clock) : cached_(cached), clock_(clock) {}

  // The backups that name this cluster. Objects that cannot be parsed are left out and logged.
  Result<std::vector<api::EtcdBackup>> OfCluster(const kube::ObjectRef& cluster);

 private:
  using Parsed = std::shared_ptr<const api::EtcdBackup>;
  struct Entry {
    kube::ObjectPtr object;  // held, so that its address is not reused
    Parsed backup;           // null: it cannot be parsed
    std::uint64_t seen = 0;  // the last refresh that found it
  };

  Status Refresh() QUORATE_REQUIRES(mutex_);
  void Add(const kube::ObjectPtr& object) QUORATE_REQUIRES(mutex_);
  void Remove(const Entry& entry) QUORATE_REQUIRES(mutex_);

  kube::Reader& cached_;
  const io::Clock& clock_;
  Mutex mutex_;
  std::unordered_map<const kube::Json*, Entry> entries_ QUORATE_GUARDED_BY(mutex_);
  std::map<kube::ObjectRef, std::map<std::string, Parsed>> clusters_ QUORATE_GUARDED_BY(mutex_);
  std::uint64_t refreshes_ QUORATE_GUARDED_BY(mutex_) = 0;
  io::Clock::Instant due_ QUORATE_GUARDED_BY(mutex_);
};

}  // namespace quorate::op::controllers::backup
