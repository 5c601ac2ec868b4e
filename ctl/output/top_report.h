// TopReport: what `quoratectl top` has collected, and how the members' reports are merged.
//
// Thread: values.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "ctl/output/format.h"
#include "proto/diagnostics.pb.h"

namespace quorate::ctl::output {

inline constexpr std::array<std::string_view, 4> kTopOrders = {"requests", "writes", "reads",
                                                               "bytes"};
inline constexpr std::array<std::string_view, 8> kTopSections = {
    "size", "quotas", "prefixes", "keys", "users", "clients", "slow", "watchers"};

struct TopReport {
  std::optional<quoratepb::KeySpaceResponse> key_space{};
  std::vector<quoratepb::LoadResponse> members{};
  std::vector<std::string> errors{};  // of the members that have not responded
};

struct TopOptions {
  std::size_t limit = 10;
  std::string prefix{};
  std::string order = "requests";                 // one of kTopOrders
  std::set<std::string, std::less<>> sections{};  // of kTopSections; empty: all
  bool asks_all_members = false;
  std::optional<Screen> screen{};  // that the text must fit

  bool Shows(std::string_view section) const {
    return sections.empty() || sections.contains(section);
  }
};

// Per second.
struct Rates {
  std::string name;
  double reads = 0;
  double writes = 0;
  double read_bytes = 0;
  double written_bytes = 0;
};

// The sum of all members, filtered, sorted and limited.
struct MergedLoad {
  quoratepb::QuotasResponse quotas;  // of the first member
  Rates total;
  std::vector<Rates> prefixes;
  std::vector<Rates> keys;
  std::vector<Rates> users;
  std::vector<Rates> clients;
  std::vector<quoratepb::SlowRequest> slow_requests;
  std::vector<quoratepb::LaggingWatcher> lagging_watchers;
  double window_seconds = 0;  // the longest
  std::uint32_t cluster_size = 0;
  std::uint64_t watcher_count = 0;
  std::uint64_t lagging_watcher_count = 0;
};

MergedLoad MergeLoad(const std::vector<quoratepb::LoadResponse>& members,
                     const TopOptions& options);

}  // namespace quorate::ctl::output
