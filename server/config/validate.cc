#include "server/config/validate.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <optional>
#include <type_traits>

#include "foundation/base/strings.h"
#include "foundation/net/resolver.h"
#include "server/config/flag_values.h"
#include "server/config/log_rotation.h"
#include "server/config/tls.h"

namespace quorate::server::config {
namespace {

Status CheckTimes(const Options& options) {
  const auto heartbeat = options.heartbeat_interval.count();
  const auto election = options.election_timeout.count();
  if (heartbeat == 0) return BadFlag("--heartbeat-interval must be >0 (set to 0ms)");
  if (election == 0) return BadFlag("--election-timeout must be >0 (set to 0ms)");
  if (5 * heartbeat > election) {
    return BadFlag("--election-timeout[" + std::to_string(election) +
                   "ms] should be at least as 5 times as --heartbeat-interval[" +
                   std::to_string(heartbeat) + "ms]");
  }
  if (election > 50000) {
    return BadFlag("--election-timeout[" + std::to_string(election) +
                   "ms] is too long, and should be set less than 50000ms");
  }
  return {};
}

// As in etcd: 0 means the default, and an interval below the minimum becomes the minimum.
void FillZeros(Options& options) {
  const Options defaults;
  const auto fill = [&](auto member) {
    if (options.*member == std::remove_reference_t<decltype(options.*member)>{}) {
      options.*member = defaults.*member;
    }
  };
  fill(&Options::snapshot_count);
  fill(&Options::snapshot_catchup_entries);
  fill(&Options::compaction_batch_limit);
  fill(&Options::warning_apply_duration);
  fill(&Options::warning_unary_request_duration);
  fill(&Options::compaction_sleep_interval);
  fill(&Options::watch_progress_notify_interval);
  options.watch_progress_notify_interval = std::max<std::chrono::nanoseconds>(
      options.watch_progress_notify_interval, std::chrono::milliseconds(100));
}

// The host of scheme://host:port, without brackets.
std::string_view HostOf(std::string_view url) {
  const std::size_t scheme = url.find("://");
  if (scheme != std::string_view::npos) url.remove_prefix(scheme + 3);
  url = url.substr(0, url.rfind(':'));
  if (url.starts_with("[") && url.ends_with("]")) url = url.substr(1, url.size() - 2);
  return url;
}

bool MayListenOn(std::string_view host) {
  return host.empty() || host == "localhost" || net::IsAddress(std::string(host));
}

Status CheckListeners(const std::vector<std::string>& urls, const char* flag) {
  for (const std::string& url : urls) {
    if (url.starts_with("unix://") || url.starts_with("unixs://")) continue;
    if (!url.starts_with("http://") && !url.starts_with("https://")) {
      return BadFlag(std::string("--") + flag +
                     ": URL scheme must be http, https, unix, or unixs: " + url);
    }
    if (!MayListenOn(HostOf(url))) {
      return BadFlag(std::string("--") + flag + ": expected IP in URL for binding (" + url + ")");
    }
  }
  return {};
}

// gRPC and HTTP have different ports with --listen-client-http-urls.
Status CheckSplit(const Options& options) {
  const auto address = [](const std::string& url) { return url.substr(url.find("://")); };
  for (const std::string& http : options.listen_client_http_urls) {
    for (const std::string& grpc : options.listen_client_urls) {
      if (address(http) != address(grpc)) continue;
      return BadFlag(
          "cannot bind both --listen-client-urls and --listen-client-http-urls on the same url " +
          http);
    }
  }
  return {};
}

Status CheckCounts(const Options& options) {
  if (options.max_request_bytes == 0) return BadFlag("--max-request-bytes must be >0");
  if (options.max_request_bytes > (std::uint64_t{1} << 30U)) {
    return BadFlag("--max-request-bytes must be at most 1073741824");
  }
  if (options.name.empty()) return BadFlag("--name must not be empty");
  return {};
}

// Accepts decimal digits alone: 010 means ten hours, not eight.
std::optional<std::uint64_t> DecimalOf(const std::string& text) {
  std::uint64_t number = 0;
  const char* const end = text.data() + text.size();
  const auto parsed = std::from_chars(text.data(), end, number);
  if (parsed.ec != std::errc{} || parsed.ptr != end) return std::nullopt;
  return number;
}

// A bare number means hours in mode periodic, and revisions in mode revision.
Status CompleteAutoCompaction(Options& options) {
  const std::string mode = options.auto_compaction_mode;
  if (mode != "periodic" && mode != "revision") {
    return BadFlag("--auto-compaction-mode=" + mode + ": expected periodic or revision");
  }
  if (options.auto_compaction_retention.empty()) options.auto_compaction_retention = "0";
  const std::string& retention = options.auto_compaction_retention;
  const auto number = DecimalOf(retention);
  if (number && mode == "revision") {
    if (*number > static_cast<std::uint64_t>(INT64_MAX)) {
      return BadFlag("--auto-compaction-retention=" + retention + " is too large");
    }
    options.auto_compaction_revisions = static_cast<std::int64_t>(*number);
    return {};
  }
  if (number) {
    constexpr std::uint64_t kHoursMax = 2'000'000;
    if (*number > kHoursMax)
      return BadFlag("--auto-compaction-retention=" + retention + " is too long");
    options.auto_compaction_period = std::chrono::hours(*number);
    return {};
  }
  const auto period = ParseDuration(retention);
  if (!period.ok()) {
    return BadFlag("--auto-compaction-retention=" + retention + ": " + period.error().message);
  }
  if (mode == "revision") {
    // etcd accepts this and takes the number of nanoseconds for revisions, so that it never
    // compacts.
    options.warnings.push_back("--auto-compaction-retention=" + retention +
                               " is not a number of revisions, so nothing is compacted; set a "
                               "number, or --auto-compaction-mode=periodic");
    return {};
  }
  options.auto_compaction_period = std::max(*period, std::chrono::nanoseconds(0));
  return {};
}

// There is one way to find the first members.
Status CheckDiscovery(Options& options) {
  discovery::Options& discovery = options.discovery;
  if (discovery.fall_back_to_proxy) {
    return BadFlag(
        "v2 proxy is deprecated, and --discovery-fallback can't be configured as \"proxy\"");
  }
  const std::array<bool, 4> ways = {!options.initial_cluster.empty(), !discovery.url.empty(),
                                    !discovery.endpoints.empty(), !discovery.domain.empty()};
  if (std::count(ways.begin(), ways.end(), true) > 1) {
    return BadFlag(
        "multiple discovery or bootstrap flags are set. Choose one of \"initial-cluster\", "
        "\"discovery\", \"discovery-endpoints\" or \"discovery-srv\"");
  }
  const bool has_v3 = !discovery.endpoints.empty() || !discovery.token.empty() ||
                      !discovery.cert_file.empty() || !discovery.key_file.empty() ||
                      !discovery.trusted_ca_file.empty() || !discovery.user.empty() ||
                      !discovery.password.empty();
  if (!discovery.proxy.empty() && has_v3) {
    return BadFlag(
        "both v2 discovery settings (discovery, discovery-proxy) and v3 discovery settings "
        "(discovery-token, discovery-endpoints, discovery-cert, discovery-key, discovery-cacert, "
        "discovery-user, discovery-password) are set");
  }
  if (discovery.token.empty() != discovery.endpoints.empty()) {
    return BadFlag("both --discovery-token and --discovery-endpoints must be set");
  }
  for (const std::string& endpoint : discovery.endpoints) {
    if (endpoint.find_first_not_of(" \t\r\n") == std::string::npos) {
      return BadFlag("--discovery-endpoints must not contain empty endpoints");
    }
  }
  const discovery::Options defaults;
  if (discovery.dial_timeout.count() == 0) discovery.dial_timeout = defaults.dial_timeout;
  if (discovery.request_timeout.count() == 0) discovery.request_timeout = defaults.request_timeout;
  if (!discovery.service_name.empty() && discovery.domain.empty() &&
      options.initial_cluster.empty() && options.refused_when_new.empty()) {
    options.refused_when_new = "--discovery-srv-name is set without --discovery-srv";
  }
  return {};
}

constexpr const char* kDefaultPeerUrl = "http://localhost:2380";
constexpr const char* kDefaultClientUrl = "http://localhost:2379";

// Other machines cannot reach localhost, but they are expected to reach a member that listens on
// 0.0.0.0. If --initial-cluster contains the localhost URL, the user wants it, so the peer URL
// stays.
void AdvertiseHost(Options& options, const std::string& host) {
  if (host.empty()) return;
  const std::string bracketed = host.find(':') == std::string::npos ? host : "[" + host + "]";
  const auto replace = [&](std::vector<std::string>& advertised, const char* by_default,
                           const std::string& listens) {
    if (advertised != std::vector<std::string>{by_default} || HostOf(listens) != "0.0.0.0") return;
    advertised = {(IsTlsUrl(listens) ? "https://" : "http://") + bracketed +
                  listens.substr(listens.rfind(':'))};
    options.warnings.push_back("listening on 0.0.0.0: " + advertised.front() +
                               " is advertised, the address of the default route");
  };
  if (options.initial_cluster.find(kDefaultPeerUrl) == std::string::npos) {
    replace(options.initial_advertise_peer_urls, kDefaultPeerUrl, options.listen_peer_urls.front());
  }
  replace(options.advertise_client_urls, kDefaultClientUrl, options.listen_client_urls.front());
}

// "x/" and "x" are the same folder, but the code appends to these paths: "x/.tmp" is not "x.tmp".
void DropSlashes(std::string& path) {
  while (path.size() > 1 && path.ends_with('/')) path.pop_back();
}

void FillPaths(Options& options) {
  DropSlashes(options.data_dir);
  DropSlashes(options.wal_dir);
  if (options.data_dir.empty()) options.data_dir = options.name + ".etcd";
  if (options.wal_dir.empty()) options.wal_dir = options.data_dir + "/member/wal";
}

}  // namespace

Status Complete(Options& options, const std::string& default_host) {
  TRY(CheckTimes(options));
  FillZeros(options);
  TRY(CheckCounts(options));
  TRY(CompleteAutoCompaction(options));
  if (options.rotate_log) options.log_rotation = TRY(ParseLogRotation(options));
  if (!options.lease_checkpoints &&
      std::ranges::count(options.set_flags, "quorate-lease-checkpoint-interval") > 0) {
    options.warnings.emplace_back(
        "--quorate-lease-checkpoint-interval has no effect without --enable-lease-checkpoint");
  }
  if (options.listen_peer_urls.empty()) return BadFlag("--listen-peer-urls must not be empty");
  if (options.listen_client_urls.empty()) return BadFlag("--listen-client-urls must not be empty");
  TRY(CheckListeners(options.listen_peer_urls, "listen-peer-urls"));
  TRY(CheckListeners(options.listen_client_urls, "listen-client-urls"));
  TRY(CheckListeners(options.listen_client_http_urls, "listen-client-http-urls"));
  TRY(CheckListeners(options.listen_metrics_urls, "listen-metrics-urls"));
  TRY(CheckTls(options));
  TRY(CheckSplit(options));
  TRY(CheckDiscovery(options));
  if (!options.from_file && options.IsSet("listen-client-urls") &&
      !options.IsSet("advertise-client-urls")) {
    return BadFlag(
        "--advertise-client-urls is required when --listen-client-urls is set explicitly");
  }
  if (options.quota_backend_bytes > (std::int64_t{32} << 30U)) {
    options.warnings.push_back("quota exceeds the recommended maximum of 32 GiB");
  }
  AdvertiseHost(options, default_host);
  std::sort(options.initial_advertise_peer_urls.begin(), options.initial_advertise_peer_urls.end());
  FillPaths(options);
  if (options.discovery.enabled()) return {};
  if (options.initial_cluster.empty()) {
    for (const std::string& url : options.initial_advertise_peer_urls) {
      options.initial_cluster +=
          (options.initial_cluster.empty() ? "" : ",") + options.name + "=" + url;
    }
  }
  if (options.initial_cluster.empty()) {
    return BadFlag("initial cluster unset and no discovery URL found; set --initial-cluster to " +
                   options.name + "=" + strings::Join(options.initial_advertise_peer_urls, ","));
  }
  return {};
}

}  // namespace quorate::server::config
