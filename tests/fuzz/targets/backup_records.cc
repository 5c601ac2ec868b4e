// The small records of a bucket, and the reports about them that the operator reads. What is read
// can be written and read again, and any two positions can be compared.
#include "backup/contract/backup_owner.h"
#include "backup/contract/closing.h"
#include "backup/contract/contract.h"
#include "backup/contract/folder_origin.h"
#include "backup/contract/position.h"
#include "backup/contract/resolution.h"
#include "foundation/base/check.h"
#include "tests/fuzz/feed.h"
#include "tests/fuzz/target.h"

namespace quorate::backup_contract {
namespace {

template <typename Parse, typename Format>
void CheckRoundTrip(std::string_view text, const Parse& parse, const Format& format) {
  const auto record = parse(text);
  if (!record.ok()) return;
  const auto again = parse(format(*record));
  CHECK(again.ok() && *again == *record);
}

void ComparePositions(const Position& one, const Position& other) {
  CHECK(CountMissing(one, other) >= 0);
  CHECK((Compare(one, other) == Order::kSame) == (Compare(other, one) == Order::kSame));
  CHECK(ParsePosition(FormatPosition(one)).known() == one.known());
}

void ReadTimelines(std::string_view text, const Position& other) {
  CheckRoundTrip(text, ParseTimeline, FormatTimeline);
  CheckRoundTrip(text, ParseTimelines, FormatTimelines);
  const auto records = ParseTimelines(text);
  if (!records.ok() || records->empty()) return;
  const Position position = MakePosition(*records, records->front().id, "c1", other.revision());
  (void)Compare(position, other);
  CHECK(CountMissing(other, position) >= 0);
}

void ReadOrigin(std::string_view text, const Position& position) {
  (void)FormatFolderPositions(ParseFolderPositions(text));
  const auto origin = ParseFolderOrigin(text);
  if (!origin.ok()) return;
  CHECK(ParseFolderOrigin(FormatFolderOrigin(*origin)).ok());
  for (const FolderPosition& ancestor : origin->ancestors) {
    (void)Compare(*origin, WithEarlierSpans(position, origin->ancestors),
                  Copy{ancestor.folder, ancestor.position});
  }
  (void)Covers(origin->given_up, MakeCopy(*origin, position));
}

// A report leaves out what does not fit, so it need not come back the same.
void ReadReports(std::string_view text) {
  if (const auto resolution = ParseResolution(text); resolution.ok()) {
    CHECK(ParseResolution(FormatResolution(*resolution)).ok());
  }
  if (const auto found = ParseUntrackedReport(text)) {
    CHECK(ParseUntrackedReport(FormatUntrackedReport(*found)).has_value());
  }
}

FUZZ_TARGET(backup_records) {
  fuzz::Feed feed(input);
  const std::uint64_t choice = feed.Below(7);
  const bool nested = feed.Byte() == 'n';
  const Position position = ParsePosition(feed.Text());
  const std::string text = nested ? feed.Nested() : std::string(feed.Rest());
  switch (choice) {
    case 0:
      return ComparePositions(ParsePosition(text), position);
    case 1:
      return ReadTimelines(text, position);
    case 2:
      return ReadOrigin(text, position);
    case 3:
      return CheckRoundTrip(text, ParseClosing, FormatClosing);
    case 4:
      return CheckRoundTrip(text, ParseHandoverState, FormatHandoverState);
    case 5:
      return ReadReports(text);
    default:
      if (const auto owner = ParseOwner(text)) CHECK(ParseOwner(FormatOwner(*owner)) == owner);
  }
}

}  // namespace
}  // namespace quorate::backup_contract
