#include <nlohmann/json.hpp>

#include "ctl/output/print_top.h"
#include "foundation/base/bytes.h"
#include "foundation/base/json_text.h"
#include "foundation/base/strings.h"

namespace quorate::ctl::output {
namespace {

using TopJson = nlohmann::ordered_json;

TopJson UsageJson(const quoratepb::PrefixUsage& usage) {
  return {{"bytes", usage.bytes()},
          {"keys", usage.keys()},
          {"oldRevisions", usage.old_revisions()},
          {"oldBytes", usage.old_bytes()}};
}

TopJson KeySpaceJson(const quoratepb::KeySpaceResponse& key_space) {
  TopJson prefixes = TopJson::array();
  for (const quoratepb::PrefixUsage& usage : key_space.prefixes()) {
    TopJson row = {{"prefix", strings::Printable(usage.prefix())}};
    if (!usage.resource().empty()) row["resource"] = strings::Printable(usage.resource());
    row.update(UsageJson(usage));
    prefixes.push_back(std::move(row));
  }
  return {{"revision", key_space.revision()},
          {"total", UsageJson(key_space.total())},
          {"prefixes", std::move(prefixes)},
          {"other", UsageJson(key_space.other())}};
}

TopJson QuotasJson(const quoratepb::QuotasResponse& quotas) {
  TopJson list = TopJson::array();
  for (const quoratepb::QuotaUsage& usage : quotas.prefixes()) {
    list.push_back({{"prefix", strings::Printable(usage.prefix())},
                    {"limitBytes", usage.limit_bytes()},
                    {"usedBytes", usage.used_bytes()},
                    {"keys", usage.keys()},
                    {"oldBytes", usage.old_bytes()}});
  }
  return list;
}

TopJson RatesJson(const Rates& rates) {
  return {{"writesPerSecond", rates.writes},
          {"readsPerSecond", rates.reads},
          {"writtenBytesPerSecond", rates.written_bytes},
          {"readBytesPerSecond", rates.read_bytes}};
}

TopJson NamedRatesJson(const std::vector<Rates>& rows) {
  TopJson list = TopJson::array();
  for (const Rates& rates : rows) {
    list.push_back({{"name", strings::Printable(rates.name)}});
    list.back().update(RatesJson(rates));
  }
  return list;
}

TopJson SlowRequestsJson(const MergedLoad& load) {
  TopJson list = TopJson::array();
  for (const quoratepb::SlowRequest& slow : load.slow_requests) {
    list.push_back({{"seconds", slow.seconds()},
                    {"secondsAgo", slow.seconds_ago()},
                    {"method", slow.method()},
                    {"request", slow.request()},
                    {"responseBytes", slow.response_bytes()},
                    {"user", strings::Printable(slow.user())},
                    {"client", slow.client()}});
    if (!slow.error().empty()) list.back()["error"] = strings::Printable(slow.error());
  }
  return list;
}

TopJson WatchersJson(const MergedLoad& load) {
  TopJson list = TopJson::array();
  for (const quoratepb::LaggingWatcher& watcher : load.lagging_watchers) {
    list.push_back({{"key", strings::Printable(watcher.key())},
                    {"revisionsBehind", watcher.revisions_behind()},
                    {"blocked", watcher.blocked()},
                    {"user", strings::Printable(watcher.user())},
                    {"client", watcher.client()}});
  }
  return {{"count", load.watcher_count},
          {"laggingCount", load.lagging_watcher_count},
          {"lagging", std::move(list)}};
}

}  // namespace

std::string PrintTopJson(const TopReport& report, const TopOptions& options) {
  TopJson json = TopJson::object();
  if (report.key_space) json["size"] = KeySpaceJson(*report.key_space);
  if (!report.members.empty()) {
    const MergedLoad load = MergeLoad(report.members, options);
    for (const quoratepb::LoadResponse& member : report.members) {
      json["members"].push_back(ToHex(member.member_id()));
    }
    json["clusterSize"] = load.cluster_size;
    json["windowSeconds"] = load.window_seconds;
    json["total"] = RatesJson(load.total);
    if (options.Shows("quotas") && !load.quotas.prefixes().empty())
      json["quotas"] = QuotasJson(load.quotas);
    if (options.Shows("prefixes")) json["prefixes"] = NamedRatesJson(load.prefixes);
    if (options.Shows("keys")) json["keys"] = NamedRatesJson(load.keys);
    if (options.Shows("users")) json["users"] = NamedRatesJson(load.users);
    if (options.Shows("clients")) json["clients"] = NamedRatesJson(load.clients);
    if (options.Shows("slow")) json["slow"] = SlowRequestsJson(load);
    if (options.Shows("watchers")) json["watchers"] = WatchersJson(load);
  }
  if (!report.errors.empty()) json["errors"] = report.errors;
  return DumpJson(json) + "\n";
}

std::string PrintQuotasJson(std::uint64_t default_bytes, const quoratepb::QuotasResponse& quotas) {
  return DumpJson(TopJson{{"defaultBytes", default_bytes}, {"quotas", QuotasJson(quotas)}}) + "\n";
}

}  // namespace quorate::ctl::output
