#include "operator/app/etcd_metrics.h"

#include <algorithm>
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

}  // namespace

MemberReport ReadEtcdMetrics(std::string_view text) {
  MemberReport answer;
  answer.version = LabelOf(text, "etcd_server_version{server_version");
  answer.server.version = answer.version;
  answer.server.id = MemberId{ParseHex(LabelOf(text, "etcd_server_id{server_id")).value_or(0)};
  answer.server.learner = text.find("\netcd_server_is_learner 1") != std::string_view::npos;
  return answer;
}

}  // namespace quorate::op::app
