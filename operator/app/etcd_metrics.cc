#include "operator/app/etcd_metrics.h"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <string>

#include "foundation/base/bytes.h"

namespace quorate::op::app {
namespace {

// Empty if no line starts with `prefix`.
std::string_view TextAfterLinePrefix(std::string_view text, const std::string& prefix) {
  const std::string begin = "\n" + prefix;
  const std::size_t found = text.find(begin);
  return text.substr(found == std::string_view::npos ? text.size() : found + begin.size());
}

// The label in 'etcd_server_id{server_id="8e9e05c52164694d"} 1'; "": there is no such line.
std::string LabelOf(std::string_view text, std::string_view series) {
  text = TextAfterLinePrefix(text, std::string(series) + "=\"");
  return std::string(text.substr(0, text.find('"')));
}

// Large values have an exponent, as in 2.000000008e+09.
std::int64_t RevisionInMetrics(std::string_view text) {
  constexpr double kRevisionMax = 9e18;
  text = TextAfterLinePrefix(text, "etcd_debugging_mvcc_current_revision ");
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
