#include "server/api/admission/quota_enforcer.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "foundation/base/etcd_errors.h"
#include "foundation/base/log.h"
#include "foundation/base/strings.h"
#include "server/api/admission/space.h"
#include "server/api/context.h"

namespace quorate::server::api {
namespace {

constexpr auto kQuotaRetry = std::chrono::milliseconds(20);
constexpr std::size_t kMeteredRowsPerTurn = 4000;

Result<std::string> ReadQuotasKey(mvcc::Store& store) {
  const std::optional<std::string> record = TRY(store.Get(kQuotasKey, Revision{0}));
  if (!record) return std::string();
  return std::string(TRY(store.DecodeStored(*record)).value);
}

// Without a quota for the database, its old revisions alone get the default one.
std::uint64_t FreeDatabaseBytes(const State& state) {
  const bool has_limit = state.quota().limit() > 0;
  const auto limit =
      static_cast<std::uint64_t>(has_limit ? state.quota().limit() : apply::kQuotaDefault);
  return limit -
         std::min(limit, has_limit ? state.quota().used() : state.store->meter()->old_bytes());
}

Error QuotaExceeded(std::string_view segment, const quota::Tenant& tenant,
                    const quota::WriteCost& cost) {
  return {Code::kResourceExhausted,
          "quorate: quota exceeded for prefix " + strings::Printable(segment) + ": it uses " +
              std::to_string(tenant.usage.live_bytes) + " of " + std::to_string(tenant.limit) +
              " bytes, and this write needs " + std::to_string(cost.growth) +
              " more; delete keys, or ask for a larger quota"};
}

}  // namespace

class QuotaEnforcer::Charge {
 public:
  Charge(std::shared_ptr<InFlight> total, const quota::WriteCost& cost)
      : total_(std::move(total)), cost_(cost) {
    total_->bytes += cost_.bytes;
    total_->growth += cost_.growth;
  }
  ~Charge() {
    total_->bytes -= cost_.bytes;
    total_->growth -= cost_.growth;
  }
  Charge(const Charge&) = delete;
  Charge& operator=(const Charge&) = delete;

 private:
  const std::shared_ptr<InFlight> total_;
  const quota::WriteCost cost_;
};

void QuotaEnforcer::Submit(const State& state, const auth::Caller& caller, Write write) {
  // Every member refuses such an entry, and its caller must neither learn nor use a tenant's quota.
  for (const auto& [key, size] : write.puts) {
    const Status allowed =
        state.auth_store().CheckAccess(caller, auth::Access::kWrite, KeyRange::FromEtcd(key, ""));
    if (!allowed.ok()) return write.propose(nullptr);
  }
  Refresh(state);
  Advance(state, std::make_shared<Pending>(Pending{std::move(write)}));
}

void QuotaEnforcer::Advance(const State& state, std::shared_ptr<Pending> pending) {
  const Next next = Decide(state, *pending);
  if (next == Next::kNothing) return;
  if (pending->memory == nullptr) {
    const Write& write = pending->write;
    const budget::Flow flow =
        std::hash<std::string_view>()(FirstSegmentOf(write.puts.begin()->first));
    // A prefix gets its half of the pool even if it has only one connection.
    const budget::Client client{flow, std::hash<const void*>()(write.call.get())};
    pending->memory = state.memory.delayed_writes->TryReserve(client, write.request_bytes);
    if (pending->memory == nullptr) return write.call->Fail(errors::TooManyRequests());
  }
  if (next == Next::kWait) {
    if (!std::exchange(pending->is_delayed, true)) ++counts_.delayed;
    if (waiting_.empty()) ScheduleRetry(state);
    return waiting_.push_back(std::move(pending));
  }
  state.node->Read(node::Consistency::kLinearizable, [this, &state, pending](const Status& read) {
    if (!read.ok()) return pending->write.call->Fail(read.error());
    pending->has_read = true;
    Refresh(state);
    Advance(state, pending);
  });
}

void QuotaEnforcer::ScheduleRetry(const State& state) {
  state.environment->After(kQuotaRetry, [this, &state] {
    for (auto& pending : std::exchange(waiting_, {})) Advance(state, std::move(pending));
  });
}

QuotaEnforcer::Next QuotaEnforcer::Decide(const State& state, const Pending& pending) {
  const Write& write = pending.write;
  if (write.call->cancelled()) return Next::kNothing;
  quota::WriteCosts costs = quota::CostsOf(write.puts, *state.store);
  std::erase_if(costs, [this](const auto& cost) { return settings_.LimitOf(cost.first) == 0; });
  quota::Admission admission = quota::Admission::kPropose;
  for (const auto& [segment, cost] : costs) {
    if (state.store->meter() == nullptr) return Next::kWait;
    const quota::Tenant tenant = TenantOf(state, segment);
    const quota::Database database{FreeDatabaseBytes(state),
                                   state.cluster->roster()->members.size(),
                                   state.limits.request_bytes_max};
    admission = std::max(admission, quota::Admit(cost, tenant, database));
    if (admission != quota::Admission::kRefuse) continue;
    if (!pending.has_read) return Next::kRead;
    ++counts_.refused;
    write.call->Fail(QuotaExceeded(segment, tenant, cost));
    return Next::kNothing;
  }
  if (admission == quota::Admission::kWaitForCompaction) awaits_compaction_ = true;
  if (admission == quota::Admission::kPropose) write.propose(MakePermit(costs));
  return admission == quota::Admission::kPropose ? Next::kNothing : Next::kWait;
}

quota::Tenant QuotaEnforcer::TenantOf(const State& state, std::string_view segment) const {
  quota::Tenant tenant{.limit = settings_.LimitOf(segment),
                       .usage = state.store->meter()->Of(segment)};
  if (const auto found = baselines_.find(segment); found != baselines_.end())
    tenant.baseline = found->second;
  if (const auto found = in_flight_.find(segment); found != in_flight_.end()) {
    tenant.in_flight = {.bytes = found->second->bytes, .growth = found->second->growth};
  }
  return tenant;
}

QuotaEnforcer::Permit QuotaEnforcer::MakePermit(const quota::WriteCosts& costs) {
  auto charges = std::make_shared<std::list<Charge>>();
  for (const auto& [segment, cost] : costs) {
    std::shared_ptr<InFlight>& total = in_flight_[std::string(segment)];
    if (total == nullptr) total = std::make_shared<InFlight>();
    charges->emplace_back(total, cost);
  }
  return charges;
}

void QuotaEnforcer::Refresh(const State& state) {
  const auto latest = state.store->StateOf(kQuotasKey, state.store->revision());
  const Revision revision = latest ? latest->stamp.main() : Revision{};
  const bool has_changed = revision != settings_revision_;
  if (has_changed) {
    const Result<std::string> text = ReadQuotasKey(*state.store);
    if (!text.ok()) return;  // the next call tries again
    const Result<PrefixQuotas> parsed = ParseQuotas(*text);
    settings_revision_ = revision;
    settings_ = parsed.ok() ? *parsed : PrefixQuotas();
    problem_ = parsed.ok() ? ""
                           : "no quota is enforced, because the key " + std::string(kQuotasKey) +
                                 " is invalid: " + parsed.error().message;
    if (!parsed.ok()) log::Warn("cannot read the quotas", {{"error", problem_}});
    enabled_ = !settings_.empty();
  }
  if (!counting_ && (has_changed || state.store->meter() == nullptr)) Count(state);
}

void QuotaEnforcer::Count(const State& state) {
  counting_ = enabled() && !state.store->MeterStep(kMeteredRowsPerTurn);
  if (counting_) return state.OnLoop([this](const State& later) { Count(later); });
  baselines_.clear();
  if (!enabled()) return state.store->StopMeter();
  for (const auto& [segment, usage] : state.store->meter()->segments()) {
    const std::uint64_t limit = settings_.LimitOf(segment);
    if (limit != 0 && usage.live_bytes > limit) baselines_[segment] = usage.live_bytes;
  }
}

void QuotaEnforcer::Tick(const State& state) {
  Refresh(state);
  std::erase_if(in_flight_, [](const auto& total) { return total.second->bytes == 0; });
  const mvcc::Store& store = *state.store;
  if (state.limits.read_only || state.IsClosedToWrites()) return;
  // Revisions are sampled without quotas too, so that the first quota knows the history's age.
  quota::EarlyCompaction::Facts facts{
      .revision = store.revision(),
      .compact_revision = store.compact_revision(),
      .compacting = store.finished_compact_revision() < store.compact_revision()};
  if (store.meter() != nullptr) {
    for (auto& [segment, bytes] : baselines_)
      bytes = std::min(bytes, store.meter()->Of(segment).live_bytes);
    facts.is_crowded = state.node->leader() == state.identity.member &&
                       store.meter()->old_bytes() > FreeDatabaseBytes(state);
    facts.writes_wait = std::exchange(awaits_compaction_, false);
  }
  const auto at = compaction_.Tick(state.clock->Now(), facts);
  if (!at) return;
  ++counts_.compactions;
  log::Info("compacting early, because old revisions fill the database", {{"revision", *at}});
  ProposeCompaction(state, *at, [](const Result<std::string>& /*answer*/) {});
}

}  // namespace quorate::server::api
