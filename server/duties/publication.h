// Publication: publishes this member's name and client URLs in the cluster, and repeats that until
// the cluster has them.
//
// It proposes a log entry. The publication ends with the answer to the proposal, or when the list
// of members shows the name and URLs: a new member may get its own entry as part of a snapshot, and
// then the proposal is never answered.
//
// If the name or URLs are not UTF-8, and the cluster has good ones for this member, the good ones
// stay: strict clients would refuse every list of members that has bad ones.
//
// Ownership: borrows its parts; outlives the loop's last turn.
// Thread: Begin from any; done is called on the loop, once.
#pragma once

#include <atomic>
#include <functional>
#include <string>
#include <vector>

#include "foundation/base/ids.h"
#include "foundation/net/event_loop.h"
#include "server/membership/cluster.h"
#include "server/node/driver.h"

namespace quorate::server::duties {

class Publication {
 public:
  struct Parts {
    net::EventLoop* loop = nullptr;
    node::Driver* driver = nullptr;
    const membership::Cluster* cluster = nullptr;
    ClusterId cluster_id;
    MemberId self;
    std::string name;
    std::vector<std::string> client_urls;
    std::function<void()> done;
  };

  explicit Publication(Parts parts);

  void Begin();

 private:
  void KeepGoodTexts();
  void Publish();
  void Propose();
  void WaitUntilKnown();
  // Whether the cluster has this member's present name and client URLs.
  bool Known() const;
  void End();
  void AwaitVersion(int polls_left);

  Parts parts_;  // changed by KeepGoodTexts alone, before anything is proposed
  std::atomic<bool> ended_ = false;
};

}  // namespace quorate::server::duties
