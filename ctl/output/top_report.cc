#include "ctl/output/top_report.h"

#include <algorithm>
#include <functional>
#include <map>

namespace quorate::ctl::output {
namespace {

using ActivityList = google::protobuf::RepeatedPtrField<quoratepb::Activity>;
using ListOfMember = const ActivityList& (quoratepb::LoadResponse::*)() const;

void AddRates(const quoratepb::Activity& activity, double window_seconds, Rates& rates) {
  const double seconds = std::max(window_seconds, 1.0);  // the member has just started
  rates.reads += static_cast<double>(activity.reads()) / seconds;
  rates.writes += static_cast<double>(activity.writes()) / seconds;
  rates.read_bytes += static_cast<double>(activity.read_bytes()) / seconds;
  rates.written_bytes += static_cast<double>(activity.written_bytes()) / seconds;
}

std::pair<double, double> RankOf(const Rates& rates, std::string_view order) {
  const double requests = rates.reads + rates.writes;
  const double bytes = rates.read_bytes + rates.written_bytes;
  if (order == "bytes") return {bytes, requests};
  if (order == "requests") return {requests, bytes};
  return {order == "writes" ? rates.writes : rates.reads, bytes};
}

template <typename Row, typename Rank>
void KeepHighest(std::vector<Row>& rows, std::size_t limit, Rank rank) {
  std::ranges::stable_sort(rows, std::greater(), rank);
  rows.resize(std::min(limit, rows.size()));
}

std::vector<Rates> MergeRates(const std::vector<quoratepb::LoadResponse>& members,
                              ListOfMember list, std::string_view prefix,
                              const TopOptions& options) {
  std::map<std::string, Rates> sums;
  for (const quoratepb::LoadResponse& member : members) {
    for (const quoratepb::Activity& activity : (member.*list)()) {
      if (!activity.name().starts_with(prefix)) continue;
      AddRates(activity, member.window_seconds(), sums[activity.name()]);
    }
  }
  std::vector<Rates> rows;
  for (auto& [name, rates] : sums) {
    rates.name = name;
    rows.push_back(rates);
  }
  KeepHighest(rows, options.limit,
              [&](const Rates& rates) { return RankOf(rates, options.order); });
  return rows;
}

quoratepb::QuotasResponse SelectQuotas(const quoratepb::QuotasResponse& all,
                                       const TopOptions& options) {
  quoratepb::QuotasResponse selected;
  for (const quoratepb::QuotaUsage& usage : all.prefixes()) {
    if (static_cast<std::size_t>(selected.prefixes_size()) == options.limit) break;
    if (usage.prefix().starts_with(options.prefix) || options.prefix.starts_with(usage.prefix()))
      *selected.add_prefixes() = usage;
  }
  return selected;
}

}  // namespace

MergedLoad MergeLoad(const std::vector<quoratepb::LoadResponse>& members,
                     const TopOptions& options) {
  using quoratepb::LoadResponse;
  MergedLoad load;
  if (!members.empty()) load.quotas = SelectQuotas(members.front().quotas(), options);
  load.prefixes = MergeRates(members, &LoadResponse::prefixes, options.prefix, options);
  load.keys = MergeRates(members, &LoadResponse::keys, options.prefix, options);
  load.users = MergeRates(members, &LoadResponse::users, "", options);
  load.clients = MergeRates(members, &LoadResponse::clients, "", options);
  for (const LoadResponse& member : members) {
    AddRates(member.total(), member.window_seconds(), load.total);
    std::ranges::copy(member.slow_requests(), std::back_inserter(load.slow_requests));
    std::ranges::copy(member.lagging_watchers(), std::back_inserter(load.lagging_watchers));
    load.window_seconds = std::max(load.window_seconds, member.window_seconds());
    load.cluster_size = std::max(load.cluster_size, member.cluster_size());
    load.watcher_count += member.watcher_count();
    load.lagging_watcher_count += member.lagging_watcher_count();
  }
  KeepHighest(load.slow_requests, options.limit, &quoratepb::SlowRequest::seconds);
  KeepHighest(load.lagging_watchers, options.limit, &quoratepb::LaggingWatcher::revisions_behind);
  return load;
}

}  // namespace quorate::ctl::output
