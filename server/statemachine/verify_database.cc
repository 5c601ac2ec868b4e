#include "server/statemachine/verify_database.h"

namespace quorate::server::statemachine {

Status VerifyDatabase(const storage::Reader& database) {
  for (const storage::Family family : storage::kFamilies) {
    const auto cursor = database.Scan(family, "", "");
    while (cursor->Valid()) cursor->Next();
    TRY(cursor->status());
  }
  return {};
}

}  // namespace quorate::server::statemachine
