// The pages of a member that the operator reads: /quorate/status, and the metrics of etcd.
#include <algorithm>

#include "foundation/base/check.h"
#include "operator/app/etcd_metrics.h"
#include "operator/app/status_page.h"
#include "tests/fuzz/feed.h"
#include "tests/fuzz/target.h"

namespace quorate::op::app {
namespace {

void ReadStatus(std::string_view text) {
  const MemberReport report = ReadStatusPage(text);
  CHECK(report.version == report.server.version);
  CHECK(std::ranges::is_sorted(report.certificates.client_cas));
}

FUZZ_TARGET(member_pages) {
  fuzz::Feed feed(input);
  const std::uint8_t choice = feed.Byte();
  if (choice == 'n') return ReadStatus(R"({"tls":)" + feed.Nested() + "}");
  if (choice != 'm') return ReadStatus(feed.Rest());
  CHECK(ReadEtcdMetrics(feed.Rest()).server.revision >= 0);
}

}  // namespace
}  // namespace quorate::op::app
