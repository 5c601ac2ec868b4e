// DatabaseUsage: finds out whether a database is nearly full, and which prefixes fill it.
//
// It is nearly full from 80% of its quota until it is below 70% again. The description is renewed
// every two minutes, because it costs a member a scan of its index, and the operator a status
// write. While the cluster rejects writes, a deletion renews it within seconds.
//
// Thread: several workers, never two for one cluster.
#pragma once

#include <map>
#include <string>

#include "foundation/base/mutex.h"
#include "foundation/etcdclient/client.h"
#include "foundation/io/clock.h"
#include "operator/cluster/plan/observed.h"

namespace quorate::op::observe {

class DatabaseUsage {
 public:
  // Fills observed.database from the slots. `uid` is the EtcdCluster's.
  void Observe(const std::string& uid, etcdclient::Client& client, io::Clock::Instant now,
               plan::Observed& observed);

 private:
  struct Known {
    plan::DatabaseFacts facts;
    io::Clock::Instant read;
    std::int64_t revision = 0;  // of the member that was asked
    bool had_alarm = false;
  };

  Mutex mutex_;
  std::map<std::string, Known> nearly_full_ QUORATE_GUARDED_BY(mutex_);  // by UID
};

}  // namespace quorate::op::observe
