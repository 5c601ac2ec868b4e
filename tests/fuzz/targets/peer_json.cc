// Fuzzes the JSON requests and responses of the peer port, and the file in which a member records
// its peers.
#include "server/guard/peer_json.h"

#include "foundation/base/check.h"
#include "server/listeners/fitness_route.h"
#include "tests/fuzz/feed.h"
#include "tests/fuzz/target.h"
#include "tests/sim/disk.h"

namespace quorate::server::guard {
namespace {

void ReadClaim(std::string_view text) {
  const auto claim = ParseClaim(text);
  if (!claim.ok()) return;
  const auto again = ParseClaim(ToJson(*claim));
  CHECK(again.ok() && again->member == claim->member && again->last == claim->last);
  CHECK(again->incarnation == claim->incarnation && again->nonce == claim->nonce);
}

void ReadKnown(std::string_view text) {
  const auto known = ParseMemberRecord(text);
  if (!known.ok()) return;
  const auto again = ParseMemberRecord(ToJson(*known));
  CHECK(again.ok() && *again == *known);
}

void OpenFile(std::string_view text) {
  sim::Disk disk(1);
  CHECK(disk.MakeDirectories("m").ok());
  CHECK(io::WriteFile(disk, "m/r.json", AsBytes(text)).ok());
  const auto opened = IncarnationLog::Open(disk, "m/r.json");
  if (!opened.ok()) return;
  CHECK((*opened)->BeginIncarnation(7).ok());
  CHECK(IncarnationLog::Open(disk, "m/r.json").ok());
}

FUZZ_TARGET(peer_json) {
  fuzz::Feed feed(input);
  const std::uint64_t choice = feed.Below(8);
  const bool nested = feed.Flag();
  const std::string text =
      nested ? R"({"acknowledged":)" + feed.Nested() + "}" : std::string(feed.Rest());
  switch (choice) {
    case 0:
      (void)ParseHashKvRequest(text);
      (void)AsksForStoredRows(text);
      return;
    case 1:
      (void)ParseHashKvAnswer(text);
      return;
    case 2:
      (void)ParseStateRequest(text);
      return;
    case 3:
      (void)ParseStateAnswer(text);
      (void)ParseRollbackState(text);
      (void)listeners::ToPeerAnswer(http::HttpResponse{200, {}, text});
      return;
    case 4:
      (void)ParseDivergenceVerdict(text);
      return;
    case 5:
      return ReadClaim(text);
    case 6:
      return ReadKnown(text);
    default:
      return OpenFile(text);
  }
}

}  // namespace
}  // namespace quorate::server::guard
