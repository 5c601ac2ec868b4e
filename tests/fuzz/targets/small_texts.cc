// Short texts that clients, members and buckets supply: prefix quotas, quantities, times, gRPC's
// timeouts and percent-encoding. What is read can be written and read again.
#include "foundation/base/check.h"
#include "foundation/base/prefix_quotas.h"
#include "foundation/base/quantity.h"
#include "foundation/base/rfc3339.h"
#include "foundation/base/text_codec.h"
#include "server/rpc/grpc_wire.h"
#include "tests/fuzz/feed.h"
#include "tests/fuzz/target.h"

namespace quorate {
namespace {

void ReadQuotas(std::string_view text) {
  const auto quotas = ParseQuotas(text);
  if (!quotas.ok()) return;
  for (const auto& [prefix, bytes] : quotas->prefixes) {
    CHECK(quotas->LimitOf(FirstSegmentOf(prefix + "key")) == bytes);
  }
  const auto again = ParseQuotas(FormatQuotas(*quotas));
  CHECK(again.ok() && *again == *quotas);
}

void ReadTime(std::string_view text) {
  using std::chrono::sys_days;
  using std::chrono::year;
  const auto time = ParseRfc3339(text);
  if (!time) return;
  const std::string formatted = FormatRfc3339(*time, 6);
  // An offset can move a time out of the years that have four digits.
  if (*time < sys_days(year(1) / 1 / 1) || *time >= sys_days(year(10000) / 1 / 1)) return;
  CHECK(ParseRfc3339(formatted) == time);
}

FUZZ_TARGET(small_texts) {
  fuzz::Feed feed(input);
  if (feed.Byte() == 'n') return ReadQuotas(feed.Nested());
  const std::string_view text = feed.Rest();
  ReadQuotas(text);
  ReadTime(text);
  if (const auto quantity = ParseQuantity(text)) CHECK(*quantity >= 0 && *quantity < 0x1p62L);
  if (const auto timeout = server::rpc::ParseTimeout(text)) {
    CHECK(timeout->count() >= 0 && *timeout <= std::chrono::years(11));
  }
  CHECK(PercentDecode(text).size() <= text.size());
  CHECK(PercentDecode(PercentEncode(text)) == text);
  CHECK(PercentDecode(server::rpc::PercentEncode(text)) == text);
}

}  // namespace
}  // namespace quorate
