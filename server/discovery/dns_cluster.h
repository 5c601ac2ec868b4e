// DnsCluster: the members of a new cluster, from the SRV records of a domain.
//
//   _etcd-server-ssl._tcp.example.com    members with https:// peer URLs
//   _etcd-server._tcp.example.com        members with http:// peer URLs
//
// The member itself is the record whose host and port are those of one of its advertised peer URLs.
// The others are called 0, 1, 2, ... until they publish their names; IDs do not depend on names.
//
// A record whose host has no address yet counts as a member. (etcd skips it; members that start at
// different times can then disagree about the cluster.)
//
// Errors: etcd's texts with what to do; kCancelled when the process must exit.
// Source: etcd client/pkg/srv and server/embed (behaviour, texts).
#pragma once

#include <string>
#include <vector>

#include "foundation/base/result.h"
#include "foundation/io/srv_records.h"
#include "server/discovery/options.h"
#include "server/discovery/waiting.h"
#include "server/membership/initial_cluster.h"

namespace quorate::server::discovery {

struct DnsQuery {
  std::string name;                    // of this member
  std::vector<std::string> peer_urls;  // advertised
  membership::LookUp look_up;          // called only if no record has the same text as a peer URL
  std::vector<io::NameServer> name_servers;  // empty: the system's
};

// Returns the members in the form of --initial-cluster.
Result<std::string> FindInDns(const Options& options, const DnsQuery& query, const Pause& pause);

}  // namespace quorate::server::discovery
