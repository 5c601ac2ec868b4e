// Discovery: how a new member finds the others when --initial-cluster does not name them.
//
//   --discovery-srv                            SRV records of a domain (dns_cluster.h)
//   --discovery-endpoints, --discovery-token   keys of another cluster (key_registry.h)
//   --discovery                                the discovery URL of etcd 2 (url_registry.h)
//
// The result replaces --initial-cluster, and startup continues as with that flag. Only a member
// without a WAL runs discovery. With a registry, it polls once a second until all members have
// registered, which is simpler than keeping a watch alive.
//
// Errors: kCancelled when the process must exit; kInvalidArgument when the flags are wrong; else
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
  std::vector<std::string> peer_urls;  // advertised
  std::string cluster_token;           // --initial-cluster-token
  bool again = false;  // an earlier start may have registered it, and was interrupted
};

struct Environment {
  net::EventLoop& loop;
  Pause pause;
  membership::LookUp look_up;
  std::vector<io::NameServer> name_servers = {};  // empty: the system's
};

struct FoundCluster {
  std::string initial_cluster;  // as in the flag
  std::string cluster_token;    // from which the IDs are derived
};

// REQUIRES: options.enabled().
Result<FoundCluster> FindCluster(const Options& options, const JoiningMember& joining,
                                 const Environment& environment);

}  // namespace quorate::server::discovery
