// What people type for quoratectl: transactions, numbers, durations, quoted texts, endpoints.
#include <sstream>

#include "ctl/cli/numbers.h"
#include "ctl/etcd_commands/txn_text.h"
#include "ctl/output/text.h"
#include "foundation/base/check.h"
#include "foundation/base/duration.h"
#include "foundation/base/strings.h"
#include "foundation/etcdclient/endpoint.h"
#include "tests/fuzz/feed.h"
#include "tests/fuzz/target.h"

namespace quorate::ctl::etcd_commands {
namespace {

void Transaction(std::string_view text) {
  std::istringstream in{std::string(text)};
  TextLines lines(in);
  const auto compares = ReadBlock(lines, TxnBlock::kCompares);
  if (!compares.ok()) return;
  for (const std::string& line : *compares) (void)ParseCompare(line);
  for (auto block = ReadBlock(lines, TxnBlock::kSuccess); block.ok();
       block = ReadBlock(lines, TxnBlock::kSuccess)) {
    for (const std::string& line : *block) {
      const auto words = SplitWords(line);
      if (!words.ok()) continue;
      for (const std::string& word : *words) CHECK(word.size() <= 4 * line.size());
    }
  }
}

void Values(const std::string& text) {
  CHECK(output::Unquote(output::Quote(text)) == text);
  (void)output::Unquote(text);
  (void)cli::ParseInt(text, 16);
  (void)cli::ParseUint(text, 10);
  std::string joined;
  for (const std::string& part : strings::Split(text, ',')) joined += part + ",";
  CHECK(joined.empty() || joined.substr(0, joined.size() - 1) == text);
  if (const auto endpoint = etcdclient::ParseEndpoint(text, true); endpoint.ok()) {
    CHECK(!endpoint->target.empty());
  }
  if (const auto duration = quorate::ParseDuration(text); duration.ok()) {
    CHECK(*quorate::ParseDuration(FormatDuration(*duration)) == *duration);
  }
}

FUZZ_TARGET(ctl_text) {
  fuzz::Feed feed(input);
  if (feed.Flag()) return Transaction(feed.Rest());
  Values(std::string(feed.Rest()));
}

}  // namespace
}  // namespace quorate::ctl::etcd_commands
