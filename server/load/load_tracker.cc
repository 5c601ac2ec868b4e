#include "server/load/load_tracker.h"

#include <algorithm>
#include <map>
#include <string>

#include "server/load/key_prefix.h"

namespace quorate::server::load {
namespace {

using Sums = std::map<std::string, Activity>;
using ActivityList = google::protobuf::RepeatedPtrField<quoratepb::Activity>;

double SecondsOf(std::chrono::nanoseconds duration) {
  return std::chrono::duration<double>(duration).count();
}

void CopyActivity(const Activity& activity, quoratepb::Activity& out) {
  out.set_reads(activity.reads);
  out.set_writes(activity.writes);
  out.set_read_bytes(activity.read_bytes);
  out.set_written_bytes(activity.written_bytes);
}

void ListBusiest(const Sums& sums, std::size_t limit, ActivityList& out) {
  using Measure = std::uint64_t (*)(const Activity&);
  constexpr std::array<Measure, 3> kMeasures = {
      [](const Activity& one) { return one.writes; }, [](const Activity& one) { return one.reads; },
      [](const Activity& one) { return one.read_bytes + one.written_bytes; }};
  std::vector<const Sums::value_type*> rows;
  rows.reserve(sums.size());
  for (const Sums::value_type& row : sums) rows.push_back(&row);
  Sums busiest;
  for (const Measure measure : kMeasures) {
    const auto end = rows.begin() + static_cast<std::ptrdiff_t>(std::min(limit, rows.size()));
    std::ranges::partial_sort(rows, end, std::greater(),
                              [measure](const auto* row) { return measure(row->second); });
    std::for_each(rows.begin(), end, [&busiest](const auto* row) { busiest.insert(*row); });
  }
  for (const auto& [name, activity] : busiest) {
    quoratepb::Activity& row = *out.Add();
    row.set_name(name);
    CopyActivity(activity, row);
  }
}

}  // namespace

void LoadTracker::Period::Clear() {
  for (HeavyHitters* table : {&keys, &prefixes, &users, &clients}) table->Clear();
  total = {};
}

void LoadTracker::Advance(Instant now) {
  if (now - period_began_ >= kPeriod) {
    const auto passed = (now - period_began_) / kPeriod;
    period_began_ += passed * kPeriod;
    std::swap(periods_[0], periods_[1]);
    periods_[0].Clear();
    if (passed > 1) periods_[1].Clear();
  }
  if (now - slow_period_began_ >= kSlowPeriod) {
    const auto passed = (now - slow_period_began_) / kSlowPeriod;
    slow_period_began_ += passed * kSlowPeriod;
    slow_[1] = std::exchange(slow_[0], {});
    if (passed > 1) slow_[1].clear();
    slow_threshold_nanoseconds_ = 0;
  }
}

void LoadTracker::Record(Instant now, const Origin& origin, const Activity& activity,
                         std::span<const KeyAccess> keys) {
  const MutexLock lock(mutex_);
  Advance(now);
  Period& period = periods_[0];
  period.total += activity;
  period.users.Add(origin.user.substr(0, kNameBytesMax), activity);
  period.clients.Add(origin.address.substr(0, origin.address.rfind(':')), activity);
  for (const KeyAccess& access : keys) {
    std::string range;
    std::string_view name = access.key.substr(0, kNameBytesMax);
    if (!access.range_end.empty()) name = range = NameOfRange(access.key, access.range_end);
    period.keys.Add(name, access.activity);
    // The first segment counts too, because each of its prefixes may be too quiet to be noticed.
    const std::string_view segment = FirstSegmentOf(name);
    const std::string_view prefix = PrefixOf(name);
    period.prefixes.Add(prefix, access.activity);
    if (segment != prefix && !IsKubernetesRoot(segment)) {
      period.prefixes.Add(segment, access.activity);
    }
  }
}

void LoadTracker::RecordSlow(Instant now, quoratepb::SlowRequest request) {
  const MutexLock lock(mutex_);
  Advance(now);
  SlowRequests& slowest = slow_[0];
  const auto place = std::ranges::find_if(
      slowest, [&](const auto& other) { return other.second.seconds() < request.seconds(); });
  slowest.emplace(place, now, std::move(request));
  if (slowest.size() < kSlowRequestsMax) return;
  slowest.resize(kSlowRequestsMax);
  slow_threshold_nanoseconds_ = static_cast<std::int64_t>(slowest.back().second.seconds() * 1e9);
}

quoratepb::LoadResponse LoadTracker::Report(Instant now, std::size_t limit) {
  quoratepb::LoadResponse report;
  std::array<Sums, 4> sums;
  Activity total;
  SlowRequests slowest;
  {
    const MutexLock lock(mutex_);
    Advance(now);
    report.set_window_seconds(SecondsOf(now - std::max(started_, period_began_ - kPeriod)));
    for (const Period& period : periods_) {
      total += period.total;
      period.keys.AddTo(sums[0]);
      period.prefixes.AddTo(sums[1]);
      period.users.AddTo(sums[2]);
      period.clients.AddTo(sums[3]);
    }
    for (const SlowRequests& some : slow_) slowest.insert(slowest.end(), some.begin(), some.end());
  }
  CopyActivity(total, *report.mutable_total());
  ListBusiest(sums[0], limit, *report.mutable_keys());
  ListBusiest(sums[1], limit, *report.mutable_prefixes());
  ListBusiest(sums[2], limit, *report.mutable_users());
  ListBusiest(sums[3], limit, *report.mutable_clients());
  std::ranges::sort(slowest, std::greater(), [](const auto& one) { return one.second.seconds(); });
  slowest.resize(std::min(limit, slowest.size()));
  for (auto& [ended, request] : slowest) {
    request.set_seconds_ago(SecondsOf(now - ended));
    *report.add_slow_requests() = std::move(request);
  }
  return report;
}

}  // namespace quorate::server::load
