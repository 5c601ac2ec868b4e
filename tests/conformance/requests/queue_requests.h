// QueueRequests: requests of Lock and Election, in short runs of a few requests each.
//
// A run has a queue and a lease of its own, so no request waits for another client. The run ends by
// revoking the lease, which deletes its key: etcd sorts more than twelve rows in an unspecified
// order, and the other requests use twelve keys.
//
// A call that finds its key writes it again on Quorate, and on etcd only if the value changes. So
// the run's lease locks only while it has no key, and each of its campaigns has a new value.
#pragma once

#include <google/protobuf/message.h>

#include <cstdint>
#include <memory>
#include <string>

#include "proto/election.pb.h"
#include "tests/conformance/random_requests.h"
#include "tests/conformance/requests/step.h"

namespace quorate::test {

class QueueRequests {
 public:
  // Whether a run is in progress. If so, the next request must also come from this class.
  bool running() const { return left_ > 0; }
  // revision: the store's revision according to the responses so far.
  Step Next(RandomRequests& random, int members, std::int64_t revision);

 private:
  using MessagePtr = std::unique_ptr<google::protobuf::Message>;

  MessagePtr Begin(RandomRequests& random, std::string& path);
  MessagePtr End(std::string& path) const;
  MessagePtr Make(RandomRequests& random, std::string& path);
  MessagePtr MakeLock(RandomRequests& random, std::string& path);
  MessagePtr MakeCampaign(RandomRequests& random, std::string& path);
  v3electionpb::LeaderKey Leader(RandomRequests& random) const;

  std::int64_t left_ = 0;  // requests of this run that are still to come
  std::int64_t lease_ = 0;
  std::string name_;
  std::int64_t created_ = 0;   // the revision at which the run's key was created, as far as known
  bool may_have_key_ = false;  // the last request may have created the key
  bool queued_ = false;        // any request since the last Unlock may have created it
};

}  // namespace quorate::test
