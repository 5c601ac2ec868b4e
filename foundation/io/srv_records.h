// SrvRecords: looks up the DNS SRV records of a service, which list its hosts and ports, and the
// PTR records of an address.
//
//   const auto servers = LookUpSrv("_etcd-server._tcp.example.com").get();
//
// It uses the C library's resolver, so /etc/resolv.conf applies with its search list, and large
// responses use TCP.
//
// Errors: NotFound `lookup NAME: no such host` when there is no such record; Unavailable when no
//   name server responds, which can take 10 s for each of them.
// Thread: any. Each lookup runs on a detached thread, because it cannot be interrupted. A caller
//   can abandon the future.
#pragma once

#include <cstdint>
#include <future>
#include <string>
#include <vector>

#include "foundation/base/result.h"

namespace quorate::io {

struct SrvRecord {
  std::string host;  // with a dot at the end, as in DNS
  std::uint16_t port = 0;
  std::uint16_t priority = 0;  // the lowest comes first
  std::uint16_t weight = 0;    // among equal priorities, the highest comes first
};

struct NameServer {
  std::string address;  // IPv4
  std::uint16_t port = 53;
};

// The SRV records of a DNS message, in the order in which they should be used. Skips malformed
// ones.
std::vector<SrvRecord> ParseSrvRecords(const std::vector<unsigned char>& answer);

using SrvAnswer = std::future<Result<std::vector<SrvRecord>>>;

// Returns the records in the order in which they should be used. If `servers` is not empty, only
// those are queried, without the search list. REQUIRES: at most 3 servers.
SrvAnswer LookUpSrv(const std::string& name, const std::vector<NameServer>& servers = {});

// All host names in the PTR records of an address, without the final dot; the C library's reverse
// lookup returns only the first. Blocks. Returns no name if the lookup fails.
std::vector<std::string> LookUpPtr(const std::string& address,
                                   const std::vector<NameServer>& servers = {});

}  // namespace quorate::io
