// SpaceFacts: what fills a cluster's database, and its quotas by key prefix.
//
// Thread: values.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "operator/api/etcd_cluster.h"

namespace quorate::op::plan {

struct DatabaseFacts {
  std::int64_t percent_of_quota = 0;
  std::string largest_prefixes;  // with their sizes, separated by commas; "": not known
  // These two are false if they are not known, and are renewed quickly while writes are rejected.
  bool is_full_of_live_keys = false;  // so a compaction cannot help
  bool watchers_are_current = false;  // on every member

  bool operator==(const DatabaseFacts&) const = default;
};

struct QuotaFacts {
  bool supported = true;
  std::string settings{};  // in force, as FormatQuotas writes them
  std::vector<api::PrefixQuotaStatus> fullest{};

  bool operator==(const QuotaFacts&) const = default;
};

}  // namespace quorate::op::plan
