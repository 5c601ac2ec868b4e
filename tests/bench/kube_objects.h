// KubeObjects: what kube-apiserver knows about the stored objects, and the Txn that writes one.
//
// It keeps the mod revision of each pod and node lease, in 8 bytes each. A file carries these from
// one run of quorate-bench to the next. Without it, the first write to each object is a conflict.
//
// Thread: one.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "foundation/base/result.h"
#include "proto/rpc.pb.h"
#include "tests/bench/kube_workload.h"

namespace quorate::bench {

// False after a conflict, and for the deletion of a pod whose creation has failed or is late.
bool HasWritten(const etcdserverpb::TxnResponse& response);

class KubeObjects {
 public:
  // Both arguments must outlive this object.
  KubeObjects(const KubeOptions& options, const KubeWorkload& workload);

  // Both do nothing if the path is empty.
  Status Load(const std::string& path);
  Status Save(const std::string& path) const;

  // Makes the Txn that puts or deletes the object if its mod revision is the known one. Otherwise
  // the Txn reads the object, unless the write is a creation.
  etcdserverpb::TxnRequest MakeWrite(const KubeRequest& write, std::int64_t lease = 0);
  // Takes the object's mod revision from the response, whether or not the Txn has succeeded.
  void Learn(const KubeRequest& write, const etcdserverpb::TxnResponse& response);

  // Returns the keys of the short-lived pods that may still exist.
  std::vector<std::string> ShortLivedKeys() const;

 private:
  // REQUIRES: the write is not to an event.
  std::int64_t& RevisionOf(const KubeRequest& write);

  const KubeOptions& options_;
  const KubeWorkload& workload_;
  std::vector<std::int64_t> revisions_;                // the pods, then the node leases
  std::map<std::uint64_t, std::int64_t> short_lived_;  // the revisions of those pods, by number
};

}  // namespace quorate::bench
