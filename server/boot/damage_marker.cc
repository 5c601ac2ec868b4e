#include "server/boot/damage_marker.h"

#include "foundation/base/bytes.h"
#include "foundation/base/log.h"
#include "server/statemachine/verify_database.h"

namespace quorate::server::boot {

Error DescribeDamage(Error error) {
  if (error.code != Code::kDataLoss) return error;
  error.message = "this member's database is damaged: " + error.message +
                  "; remove this member and add it again with an empty data directory, or restore "
                  "a backup if no other member has the data";
  return error;
}

std::optional<guard::ExitReason> DamageMarker::RecordDamage(
    const storage::Backend& database) const {
  const Status health = database.health();
  if (health.ok() || health.error().code != Code::kDataLoss) return std::nullopt;
  const Status written = io::WriteFile(disk_, path_, AsBytes(health.error().message + "\n"));
  if (!written.ok())
    log::Warn("failed to mark the database as damaged", {{"error", written.error().message}});
  return guard::ExitReason{ExitCode::kDataUnusable, DescribeDamage(health.error()).message};
}

Status DamageMarker::VerifyIfMarked(const storage::Reader& database) const {
  if (!TRY(io::Exists(disk_, path_))) return {};
  log::Warn("verifying the whole database, because the last run found damage", {{"marker", path_}});
  const Status verified = statemachine::VerifyDatabase(database);
  if (!verified.ok()) return DescribeDamage(verified.error());
  log::Warn("the database is intact now; check this machine's disk and memory");
  return disk_.Remove(path_);
}

}  // namespace quorate::server::boot
