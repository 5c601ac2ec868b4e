#include "ctl/output/print_top.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "ctl/output/text.h"
#include "foundation/base/prefix_quotas.h"
#include "foundation/base/strings.h"
#include "foundation/base/utf8.h"

namespace quorate::ctl::output {
namespace {

// The last column is the name, which is aligned left and may be cut off. The others are aligned
// right.
struct TopTable {
  std::vector<std::vector<std::string>> rows;  // the headings first
  std::size_t shown = 0;                       // of the rows below the headings
};

// One decimal below 10, and none from there on.
std::string ShortNumber(double number) {
  if (number == 0 || number >= 9.95) return std::to_string(std::llround(number));
  const long long tenths = std::max(std::llround(number * 10), 1LL);
  return std::to_string(tenths / 10) + "." + std::to_string(tenths % 10);
}

std::string ShortDuration(double seconds) {
  if (seconds < 1) return ShortNumber(seconds * 1000) + " ms";
  return seconds < 100 ? ShortNumber(seconds) + " s" : ShortNumber(seconds / 60) + " min";
}

std::string BytesOfRate(double bytes) {
  return FormatBytes(static_cast<std::uint64_t>(std::llround(bytes)));
}

std::string NameOrNone(std::string_view name) {
  return name.empty() ? "(none)" : strings::Printable(name);
}

std::string Origin(const std::string& user, const std::string& client) {
  return (user.empty() ? "" : strings::Printable(user) + "@") + client;
}

TopTable SizeTable(const quoratepb::KeySpaceResponse& key_space) {
  TopTable table{{{"SIZE", "SHARE", "KEYS", "OLD REVISIONS", "OLD SIZE", "PREFIX"}}};
  const auto add = [&](const quoratepb::PrefixUsage& usage, const std::string& name) {
    const double share = 100 * static_cast<double>(usage.bytes()) /
                         static_cast<double>(std::max<std::uint64_t>(key_space.total().bytes(), 1));
    table.rows.push_back({FormatBytes(usage.bytes()), std::to_string(std::llround(share)) + "%",
                          std::to_string(usage.keys()), std::to_string(usage.old_revisions()),
                          FormatBytes(usage.old_bytes()), name});
  };
  for (const quoratepb::PrefixUsage& usage : key_space.prefixes()) {
    const std::string& resource = usage.resource();
    add(usage, NameOrNone(usage.prefix()) +
                   (resource.empty() ? "" : " (" + strings::Printable(resource) + ")"));
  }
  if (key_space.other().bytes() > 0) add(key_space.other(), "(other)");
  return table;
}

std::string LimitOrNone(std::uint64_t bytes) {
  return bytes == 0 ? "none" : FormatBytes(bytes);
}

TopTable QuotasTable(const quoratepb::QuotasResponse& quotas) {
  TopTable table{{{"USED", "QUOTA", "FULL", "KEYS", "OLD SIZE", "PREFIX"}}};
  for (const quoratepb::QuotaUsage& usage : quotas.prefixes()) {
    const std::uint64_t limit = usage.limit_bytes();
    table.rows.push_back({FormatBytes(usage.used_bytes()), LimitOrNone(limit),
                          limit == 0 ? "-" : std::to_string(100 * usage.used_bytes() / limit) + "%",
                          std::to_string(usage.keys()), FormatBytes(usage.old_bytes()),
                          NameOrNone(usage.prefix())});
  }
  return table;
}

TopTable RatesTable(const char* heading, const std::vector<Rates>& rows) {
  TopTable table{{{"WRITES/S", "READS/S", "WRITTEN/S", "READ/S", heading}}};
  for (const Rates& rates : rows) {
    table.rows.push_back({ShortNumber(rates.writes), ShortNumber(rates.reads),
                          BytesOfRate(rates.written_bytes), BytesOfRate(rates.read_bytes),
                          NameOrNone(rates.name)});
  }
  return table;
}

TopTable SlowTable(const MergedLoad& load) {
  TopTable table{{{"TOOK", "AGO", "RESPONSE", "FROM", "SLOWEST REQUEST"}}};
  for (const quoratepb::SlowRequest& slow : load.slow_requests) {
    const std::string error =
        slow.error().empty() ? "" : " (" + strings::Printable(slow.error()) + ")";
    table.rows.push_back(
        {ShortDuration(slow.seconds()), ShortDuration(slow.seconds_ago()),
         FormatBytes(slow.response_bytes()), Origin(slow.user(), slow.client()),
         slow.method() + error + (slow.request().empty() ? "" : " ") + slow.request()});
  }
  return table;
}

TopTable WatchersTable(const MergedLoad& load) {
  TopTable table{{{"REVISIONS BEHIND", "STATE", "FROM", "LAGGING WATCHER"}}};
  for (const quoratepb::LaggingWatcher& watcher : load.lagging_watchers) {
    table.rows.push_back({std::to_string(watcher.revisions_behind()),
                          watcher.blocked() ? "not reading" : "catching up",
                          Origin(watcher.user(), watcher.client()), NameOrNone(watcher.key())});
  }
  return table;
}

std::vector<std::string> Summary(const TopReport& report, const MergedLoad& load,
                                 const TopOptions& options) {
  const bool only_size = options.sections.size() == 1 && options.Shows("size");
  std::vector<std::string> lines;
  if (report.key_space) {
    const quoratepb::PrefixUsage& total = report.key_space->total();
    lines.push_back("Revision " + std::to_string(report.key_space->revision()) + ": " +
                    std::to_string(total.keys()) + " keys in " + FormatBytes(total.bytes()) +
                    ", of which " + FormatBytes(total.old_bytes()) + " are old revisions");
  }
  const bool shows_load = !report.members.empty() && !only_size;
  if (shows_load) {
    lines.push_back("Last " + ShortDuration(load.window_seconds) + ": " +
                    ShortNumber(load.total.writes) + " writes/s, " + ShortNumber(load.total.reads) +
                    " reads/s; " + std::to_string(load.lagging_watcher_count) + " of " +
                    std::to_string(load.watcher_count) + " watchers lag");
  }
  if (shows_load && report.members.size() < load.cluster_size) {
    lines.push_back("This is the load of " + std::to_string(report.members.size()) + " of " +
                    std::to_string(load.cluster_size) + " members" +
                    (options.asks_all_members ? "" : "; use --cluster for all"));
  }
  for (const std::string& error : report.errors) lines.push_back(strings::Printable(error));
  return lines;
}

// Deals the rows of the screen out to the tables in turn.
void FitTables(std::vector<TopTable>& tables, std::size_t free_rows) {
  for (bool dealt = true; dealt;) {
    dealt = false;
    for (TopTable& table : tables) {
      const std::size_t needed = table.shown == 0 ? 3 : 1;  // a blank line and the headings, too
      if (table.shown + 1 == table.rows.size() || free_rows < needed) continue;
      free_rows -= needed;
      ++table.shown;
      dealt = true;
    }
  }
}

void AppendTable(const TopTable& table, std::vector<std::string>& lines) {
  if (table.shown == 0) return;
  std::vector<std::size_t> widths(table.rows.front().size() - 1);
  for (std::size_t row = 0; row <= table.shown; ++row) {
    for (std::size_t i = 0; i < widths.size(); ++i) {
      widths[i] = std::max({widths[i], table.rows[row][i].size(), std::size_t{8}});
    }
  }
  lines.emplace_back();
  for (std::size_t row = 0; row <= table.shown; ++row) {
    const std::vector<std::string>& cells = table.rows[row];
    std::string& line = lines.emplace_back();
    for (std::size_t i = 0; i < widths.size(); ++i) {
      line += std::string(widths[i] - cells[i].size(), ' ') + cells[i] + "  ";
    }
    line += cells.back();
  }
}

std::string_view FirstCharacters(std::string_view line, std::size_t count) {
  std::size_t end = 0;
  for (; end < line.size() && count > 0; --count) {
    end += std::max<std::size_t>(CharacterLength(line.substr(end)), 1);
  }
  return line.substr(0, end);
}

}  // namespace

Result<std::string> PrintTop(const Style& style, const TopReport& report,
                             const TopOptions& options) {
  if (style.format == Format::kJson) return PrintTopJson(report, options);
  if (style.format != Format::kSimple && style.format != Format::kTable) {
    return NotSupported(style.format);
  }
  const MergedLoad load = MergeLoad(report.members, options);
  std::vector<TopTable> tables;
  if (report.key_space) tables.push_back(SizeTable(*report.key_space));
  if (options.Shows("quotas")) tables.push_back(QuotasTable(load.quotas));
  if (options.Shows("prefixes")) tables.push_back(RatesTable("HOT PREFIX", load.prefixes));
  if (options.Shows("keys")) tables.push_back(RatesTable("HOT KEY", load.keys));
  if (options.Shows("users")) tables.push_back(RatesTable("USER", load.users));
  if (options.Shows("clients")) tables.push_back(RatesTable("CLIENT", load.clients));
  if (options.Shows("slow")) tables.push_back(SlowTable(load));
  if (options.Shows("watchers")) tables.push_back(WatchersTable(load));
  std::vector<std::string> lines = Summary(report, load, options);
  const Screen screen = options.screen.value_or(Screen{SIZE_MAX, SIZE_MAX});
  FitTables(tables, screen.rows - std::min(screen.rows, lines.size() + 1));
  for (const TopTable& table : tables) AppendTable(table, lines);
  std::string text;
  for (const std::string& line : lines) text.append(FirstCharacters(line, screen.columns)) += '\n';
  return text;
}

Result<std::string> PrintQuotas(const Style& style, const quoratepb::QuotasResponse& quotas) {
  const std::uint64_t default_bytes = TRY(ParseQuotas(quotas.settings())).default_bytes;
  if (style.format == Format::kJson) return PrintQuotasJson(default_bytes, quotas);
  if (style.format != Format::kSimple && style.format != Format::kTable)
    return NotSupported(style.format);
  std::vector<std::string> lines = {"Default quota: " + LimitOrNone(default_bytes)};
  TopTable table = QuotasTable(quotas);
  table.shown = table.rows.size() - 1;
  AppendTable(table, lines);
  return strings::Join(lines, "\n") + "\n";
}

}  // namespace quorate::ctl::output
