#include "server/storage/backend.h"

#include "foundation/base/bytes.h"

namespace quorate::server::storage {

Status Reader::ReadMany(Family family, std::span<const std::string_view> keys,
                        const VisitValue& visit) const {
  std::string value;
  for (const std::string_view key : keys) {
    if (!TRY(Get(family, key, &value))) return MissingRow(key);
    TRY(visit(value));
  }
  return {};
}

Error MissingRow(std::string_view key) {
  return Error{Code::kDataLoss, "storage row " + ToHex(key) + " is missing"};
}

}  // namespace quorate::server::storage
