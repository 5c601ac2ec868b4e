// Admission: whether a write fits the quota of a prefix. PURE.
//
// The limit applies to live keys, because a tenant cannot compact. Beyond it, updates may still
// grow a little: Kubernetes deletes an object by updating it first.
//
// Old revisions are limited by delay. A prefix may hold as many bytes of them as the database has
// free, so one flood takes half of the free space, and any number of floods leave some.
//
// Each member decides alone, before it proposes. It assumes that every other member has as much in
// flight as it has, so a limit is exceeded by about one request for each member.
#pragma once

#include <cstdint>

#include "server/mvcc/segment_meter.h"
#include "server/quota/write_cost.h"

namespace quorate::server::quota {

// In rising order: a write to several prefixes gets the highest.
enum class Admission : std::uint8_t { kPropose, kWait, kWaitForCompaction, kRefuse };

struct Tenant {
  std::uint64_t limit = 0;  // above 0
  // Its live bytes when it got this limit, so that one that is far above it can still update.
  std::uint64_t baseline = 0;
  mvcc::SegmentUsage usage{};
  WriteCost in_flight{};  // from this member
};

struct Database {
  std::uint64_t free_bytes = 0;
  std::uint64_t members = 1;
  std::uint64_t request_bytes_max = 0;
};

Admission Admit(const WriteCost& write, const Tenant& tenant, const Database& database);

}  // namespace quorate::server::quota
