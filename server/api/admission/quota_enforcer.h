// QuotaEnforcer: proposes, delays or refuses this member's writes by the quotas of their key
// prefixes.
//
// The quotas come from a key (base/prefix_quotas.h), and quota/admission.h has the rules. While
// that key does not exist, no write comes here and nothing is counted. A write is refused only
// after a linearizable read: this member may not have applied an acknowledged deletion yet.
//
// Ownership: holds the calls that wait. Call DropWaiting before the transport is destroyed.
// Thread: the raft+apply loop; enabled() and the end of a Permit on any.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <string>

#include "foundation/base/prefix_quotas.h"
#include "server/auth/caller.h"
#include "server/quota/admission.h"
#include "server/quota/early_compaction.h"
#include "server/rpc/call.h"

namespace quorate::server::api {

struct State;

class QuotaEnforcer {
 public:
  // Counts a write as in flight for as long as it lives.
  using Permit = std::shared_ptr<const void>;
  struct Write {
    std::shared_ptr<rpc::UnaryCall> call;
    quota::Puts puts;
    std::size_t request_bytes = 0;
    std::function<void(Permit)> propose;
  };
  struct Counts {
    std::uint64_t refused = 0;
    std::uint64_t delayed = 0;
    std::uint64_t compactions = 0;
  };

  bool enabled() const { return enabled_.load(std::memory_order_relaxed); }
  void Submit(const State& state, const auth::Caller& caller, Write write);
  // Reads the quotas if their key has changed.
  void Refresh(const State& state);
  // Call once a second. Refreshes, and compacts if old revisions crowd the database.
  void Tick(const State& state);
  void DropWaiting() { waiting_.clear(); }

  const PrefixQuotas& settings() const { return settings_; }
  const std::string& problem() const { return problem_; }  // why the key's value is ignored
  const Counts& counts() const { return counts_; }

 private:
  struct InFlight {
    std::atomic<std::uint64_t> bytes{0};
    std::atomic<std::uint64_t> growth{0};
  };
  class Charge;
  struct Pending {
    Write write;
    budget::ReservationPtr memory = nullptr;  // once it has had to wait
    bool has_read = false;                    // a linearizable read has finished since it arrived
    bool is_delayed = false;
  };
  enum class Next : std::uint8_t { kNothing, kRead, kWait };

  void Count(const State& state);
  void Advance(const State& state, std::shared_ptr<Pending> pending);
  // Proposes or refuses the write, or returns what must happen first.
  Next Decide(const State& state, const Pending& pending);
  quota::Tenant TenantOf(const State& state, std::string_view segment) const;
  Permit MakePermit(const quota::WriteCosts& costs);
  void ScheduleRetry(const State& state);

  std::atomic<bool> enabled_{false};
  Revision settings_revision_;
  PrefixQuotas settings_;
  std::string problem_;
  bool counting_ = false;
  std::map<std::string, std::uint64_t, std::less<>> baselines_;
  std::map<std::string, std::shared_ptr<InFlight>, std::less<>> in_flight_;
  std::list<std::shared_ptr<Pending>> waiting_;
  bool awaits_compaction_ = false;  // a write has done so since the last Tick
  quota::EarlyCompaction compaction_;
  Counts counts_;
};

}  // namespace quorate::server::api
