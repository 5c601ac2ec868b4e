// DeletionWatch: reports the keys that a running cluster has deleted since a revision.
//
// A transaction cannot tell a key that has been missing all along from one that was created and
// deleted again. The cluster's history can.
//
// Errors: the server's own, such as for a compacted revision; kCancelled if interrupted.
// Ownership: borrows the client.
// Thread: one.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "backup/offline/past_keys.h"
#include "foundation/etcdclient/watch.h"

namespace quorate::backup::restore {

class DeletionWatch {
 public:
  DeletionWatch(etcdclient::Client& client, offline::KeySpan keys, std::int64_t after_revision);

  // Visits each deletion that was acknowledged before this call and has not been visited yet.
  Status CatchUp(const std::function<void(const std::string& key)>& visit,
                 const std::function<bool()>& interrupted);

 private:
  Status Start();

  etcdclient::Client& client_;
  offline::KeySpan keys_;
  std::int64_t seen_revision_;
  std::unique_ptr<etcdclient::Watch> watch_;
};

}  // namespace quorate::backup::restore
