// Discovery: how a new member finds the others when --initial-cluster does not name them.
//
//   --discovery-srv                            SRV records of a domain (dns_cluster.h)
//   --discovery-endpoints, --discovery-token   keys of another cluster (key_registry.h)
//   --discovery                                the discovery URL of etcd 2 (url_registry.h)
//
// The result takes the place of --initial-cluster, and the start then goes on as with that flag.
// Only a member without a log looks for others. With a registry it waits until all have come, and
// looks for them once a second: a start has no need for a watch that has to be kept alive.
//
// Errors: kCancelled when the process must end; kInvalidArgument when the flags are wrong; else
//   why the members cannot be found, with what to do.
// Thread: one, which is blocked; the loop must run.
#pragma once

#include <string>
#include <vector>

#include "foundation/base/result.h"
#include "foundation/io/srv_records.h"
#include "foundation/net/event_loop.h"
#include "server/discovery/options.h"
#include "server/discovery/waiting.h"
#include "server/membership/initial_cluster.h"

namespace quorate::server::discovery {

struct JoiningMember {
  std::string name;
  std::vector<std::string> peer_urls;  // that it advertises
  std::string cluster_token;           // --initial-cluster-token
  bool again = false;  // an earlier start may have registered it, and was interrupted
};

struct Environment {
  net::EventLoop& loop;
  Pause pause;
  membership::LookUp look_up;
  std::vector<io::NameServer> name_servers = {};  // empty: those of the machine
};

struct FoundCluster {
  std::string initial_cluster;  // as in the flag
  std::string cluster_token;    // from which the ids are made
};

// REQUIRES: options.enabled().
Result<FoundCluster> FindCluster(const Options& options, const JoiningMember& joining,
                                 const Environment& environment);

}  // namespace quorate::server::discovery
