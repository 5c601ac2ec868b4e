#include "foundation/io/srv_records.h"

#include <arpa/inet.h>
#include <arpa/nameser.h>
#include <netdb.h>
#include <netinet/in.h>
#include <pthread.h>
#include <resolv.h>
#include <signal.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <thread>
#include <tuple>
#include <utility>

#include "foundation/base/check.h"

namespace quorate::io {
namespace {

constexpr int kNumbersBytes = 6;  // priority, weight and port, before the host

// ResolverState: the C library's resolver with its settings, for one thread.
class ResolverState {
 public:
  explicit ResolverState(const std::vector<NameServer>& servers) {
    usable_ = res_ninit(&state_) == 0;
    if (servers.empty()) return;
    state_.nscount = 0;
    for (const NameServer& server : servers) {
      sockaddr_in& address = state_.nsaddr_list[state_.nscount++];
      address = {};
      address.sin_family = AF_INET;
      address.sin_port = htons(server.port);
      inet_pton(AF_INET, server.address.c_str(), &address.sin_addr);
    }
    state_.options &= ~static_cast<unsigned long>(RES_DEFNAMES | RES_DNSRCH);  // no search list
  }
  ~ResolverState() { res_nclose(&state_); }
  ResolverState(const ResolverState&) = delete;
  ResolverState& operator=(const ResolverState&) = delete;

  Result<std::vector<unsigned char>> Ask(const std::string& name, ns_type type) {
    std::vector<unsigned char> answer(NS_MAXMSG);
    const int size = usable_ ? res_nsearch(&state_, name.c_str(), ns_c_in, type, answer.data(),
                                           static_cast<int>(answer.size()))
                             : -1;
    if (size >= 0) {
      answer.resize(std::min(answer.size(), static_cast<std::size_t>(size)));
      return answer;
    }
    if (state_.res_h_errno == HOST_NOT_FOUND || state_.res_h_errno == NO_DATA) {
      return Error{Code::kNotFound, "lookup " + name + ": no such host"};
    }
    return Error{Code::kUnavailable, "lookup " + name + ": no name server responded"};
  }

 private:
  struct __res_state state_ = {};
  bool usable_ = false;
};

// A record whose data ends with a host name.
struct HostRecord {
  const unsigned char* data;
  std::string host;
};

std::vector<HostRecord> HostRecordsOf(const std::vector<unsigned char>& answer, ns_type type,
                                      int host_offset) {
  std::vector<HostRecord> records;
  ns_msg message;
  if (ns_initparse(answer.data(), static_cast<int>(answer.size()), &message) != 0) return records;
  for (int i = 0; i < ns_msg_count(message, ns_s_an); ++i) {
    ns_rr record;
    if (ns_parserr(&message, ns_s_an, i, &record) != 0) break;
    if (ns_rr_type(record) != type || ns_rr_rdlen(record) <= host_offset) continue;
    const unsigned char* const data = ns_rr_rdata(record);
    std::array<char, NS_MAXDNAME> host{};
    if (dn_expand(ns_msg_base(message), ns_msg_end(message), data + host_offset, host.data(),
                  static_cast<int>(host.size())) < 0) {
      continue;
    }
    if (host.front() == '\0') continue;  // a dot alone: the service is not provided
    records.push_back({data, host.data()});
  }
  return records;
}

// "10.0.0.1" -> "1.0.0.10.in-addr.arpa."; "" if the text is not an address.
std::string ReverseName(const std::string& address) {
  constexpr std::string_view kHexDigits = "0123456789abcdef";
  std::array<unsigned char, sizeof(in6_addr)> bytes{};
  std::string name;
  if (inet_pton(AF_INET, address.c_str(), bytes.data()) == 1) {
    for (std::size_t i = sizeof(in_addr); i-- > 0;) name += std::to_string(bytes[i]) + ".";
    return name + "in-addr.arpa.";
  }
  if (inet_pton(AF_INET6, address.c_str(), bytes.data()) != 1) return "";
  for (std::size_t i = bytes.size(); i-- > 0;) {
    name += {kHexDigits[bytes[i] & 15U], '.', kHexDigits[bytes[i] >> 4U], '.'};
  }
  return name + "ip6.arpa.";
}

Result<std::vector<SrvRecord>> AskForSrv(const std::string& name,
                                         const std::vector<NameServer>& servers) {
  ResolverState resolver(servers);
  std::vector<SrvRecord> records = ParseSrvRecords(TRY(resolver.Ask(name, ns_t_srv)));
  if (records.empty()) return Error{Code::kNotFound, "lookup " + name + ": no such host"};
  return records;
}

}  // namespace

std::vector<SrvRecord> ParseSrvRecords(const std::vector<unsigned char>& answer) {
  std::vector<SrvRecord> records;
  for (const auto& [data, host] : HostRecordsOf(answer, ns_t_srv, kNumbersBytes)) {
    records.push_back({.host = host + ".",
                       .port = static_cast<std::uint16_t>(ns_get16(data + 4)),
                       .priority = static_cast<std::uint16_t>(ns_get16(data)),
                       .weight = static_cast<std::uint16_t>(ns_get16(data + 2))});
  }
  std::sort(records.begin(), records.end(), [](const SrvRecord& a, const SrvRecord& b) {
    return std::tie(a.priority, b.weight, a.host, a.port) <
           std::tie(b.priority, a.weight, b.host, b.port);
  });
  return records;
}

SrvAnswer LookUpSrv(const std::string& name, const std::vector<NameServer>& servers) {
  CHECK(servers.size() <= MAXNS);
  std::promise<Result<std::vector<SrvRecord>>> promise;
  SrvAnswer answer = promise.get_future();
  // Signals are handled by another thread.
  sigset_t all;
  sigset_t before;
  sigfillset(&all);
  pthread_sigmask(SIG_BLOCK, &all, &before);
  std::thread([promise = std::move(promise), name, servers]() mutable {
    promise.set_value(AskForSrv(name, servers));
  }).detach();
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
  return answer;
}

std::vector<std::string> LookUpPtr(const std::string& address,
                                   const std::vector<NameServer>& servers) {
  CHECK(servers.size() <= MAXNS);
  const std::string name = ReverseName(address);
  if (name.empty()) return {};
  const Result<std::vector<unsigned char>> answer = ResolverState(servers).Ask(name, ns_t_ptr);
  if (!answer.ok()) return {};
  std::vector<std::string> hosts;
  for (HostRecord& record : HostRecordsOf(*answer, ns_t_ptr, 0)) {
    hosts.push_back(std::move(record.host));
  }
  return hosts;
}

}  // namespace quorate::io
