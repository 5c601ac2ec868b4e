#include "server/statemachine/verify_database.h"

#include "server/mvcc/history_cursor.h"

namespace quorate::server::statemachine {

Status VerifyDatabase(const storage::Reader& database) {
  for (const storage::Family family : storage::kFamilies) {
    const auto cursor = TRY(mvcc::ScanChecked(database, family));
    while (cursor->Valid()) cursor->Next();
    TRY(cursor->status());
  }
  return {};
}

}  // namespace quorate::server::statemachine
