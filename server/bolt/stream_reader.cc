#include "server/bolt/stream_reader.h"

#include "server/bolt/format.h"

namespace quorate::server::bolt {

StreamReader::StreamReader(Visit visit)
    : visit_(std::move(visit)), pages_([this](std::uint64_t id, std::string_view page) {
        return IsLeafAt(id, page) ? ReadLeaf(page, /*is_inline=*/false) : Status();
      }) {}

Status StreamReader::ReadLeaf(std::string_view page, bool is_inline) {
  const std::vector<LeafElement> elements = TRY(ParseLeaf(page));
  for (const LeafElement& element : elements) {
    if (!element.is_bucket) {
      visit_(element.key, element.value);
    } else if (is_inline) {
      return Error{Code::kDataLoss, "invalid database: nested bucket"};
    } else if (element.value.size() > kBucketHeaderBytes) {
      TRY(ReadLeaf(element.value.substr(kBucketHeaderBytes), /*is_inline=*/true));
    }
  }
  return {};
}

}  // namespace quorate::server::bolt
