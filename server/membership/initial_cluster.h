// InitialCluster: the --initial-cluster text as a map, and the checks that etcd makes before a
// member may start from it.
//
//   "a=http://10.0.0.1:2380,b=http://10.0.0.2:2380,b=http://10.1.0.2:2380"
//     ->  {a: [http://10.0.0.1:2380], b: [http://10.0.0.2:2380, http://10.1.0.2:2380]}
//
// Errors: etcd's texts, word for word, because operators and scripts search for them.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "foundation/base/result.h"
#include "server/membership/member.h"

namespace quorate::server::membership {

using UrlsByName = std::map<std::string, std::vector<std::string>>;  // URLs sorted

// The addresses of a host name; none when it cannot be resolved. Called only when two URLs differ
// as text.
using LookUp = std::function<std::vector<std::string>(const std::string& host)>;

// Errors: an entry without a name or a URL, and URLs that are not scheme://host:port. Commas at the
// end and blanks around an entry are ignored.
Result<UrlsByName> ParseInitialCluster(std::string_view text);

// A peer or client URL: http, https (host:port, no path) or unix, unixs.
Status CheckUrl(std::string_view url);

// Splits a comma list, checks its URLs, and returns them sorted, without blanks around them and
// with the scheme in small letters. "http://:PORT" is valid, too: a listener then takes every
// interface.
Result<std::vector<std::string>> ParseUrls(std::string_view comma_list);

// For a member that joins a running cluster: the name must be in the map, and no URL may occur
// twice. The member's own --initial-advertise-peer-urls do not matter, because `member add` has
// announced its URLs.
Status CheckJoining(const UrlsByName& cluster, std::string_view text, const std::string& name);

// For a new cluster: CheckJoining, and the member's entry must equal its advertised URLs. A host
// name equals its address.
Status CheckInitialCluster(const UrlsByName& cluster, std::string_view text,
                           const std::string& name,
                           const std::vector<std::string>& advertised_peer_urls,
                           const LookUp& look_up = {});

// The members of a new cluster, with ids made from URLs and token, sorted by id.
std::vector<Member> MakeMembers(const UrlsByName& cluster, const std::string& token);

// For a member that joins: gives the local entries the ids of the running cluster's members,
// matched by peer URL; a host name equals its address. Both lists must have the same members
// ("member count is unequal").
Result<std::vector<Member>> MatchExisting(const std::vector<Member>& local,
                                          const std::vector<Member>& running,
                                          const LookUp& look_up = {});

}  // namespace quorate::server::membership
