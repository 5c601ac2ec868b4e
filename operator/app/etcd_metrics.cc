#include "operator/app/etcd_metrics.h"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <string>

#include "foundation/base/bytes.h"

namespace quorate::op::app {
namespace {

// The label in 'etcd_server_id{server_id="8e9e05c52164694d"} 1'; "": there is no such line.
std::string LabelOf(std::string_view text, std::string_view series) {
  const std::string begin = "\n" + std::string(series) + "=\"";
  const std::size_t found = text.find(begin);
  if (found == std::string_view::npos) return "";
  text.remove_prefix(found + begin.size());
  return std::string(text.substr(0, text.find('"')));
}

// Large values have an exponent, as in 2.000000008e+09.
std::int64_t RevisionInMetrics(std::string_view text) {
  constexpr std::string_view kSeries = "\netcd_debugging_mvcc_current_revision ";
  constexpr double kRevisionMax = 9e18;
  const std::size_t found = text.find(kSeries);
  if (found == std::string_view::npos) return 0;
  text.remove_prefix(found + kSeries.size());
  double revision = 0;
  std::from_chars(text.data(), text.data() + text.size(), revision);
  return revision > 0 && revision < kRevisionMax ? static_cast<std::int64_t>(revision) : 0;
}

}  // namespace

MemberReport ReadEtcdMetrics(std::string_view text) {
  MemberReport answer;
  answer.version = LabelOf(text, "etcd_server_version{server_version");
  answer.server.version = answer.version;
  answer.server.id = MemberId{ParseHex(LabelOf(text, "etcd_server_id{server_id")).value_or(0)};
  answer.server.learner = text.find("\netcd_server_is_learner 1") != std::string_view::npos;
  answer.server.revision = RevisionInMetrics(text);
  // Without a leader it sends messages only to voters. etcd_network_known_peers has learners too.
  const std::string failures = "etcd_network_peer_sent_failures_total{To";
  for (std::size_t at = text.find("\n" + failures); at != std::string_view::npos;
       at = text.find("\n" + failures, at + 1)) {
    const auto id = ParseHex(LabelOf(text.substr(at), failures));
    if (id) answer.voters.emplace(ToHex(*id), "");
  }
  return answer;
}

}  // namespace quorate::op::app
