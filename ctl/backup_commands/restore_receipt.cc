#include "ctl/backup_commands/restore_receipt.h"

#include <nlohmann/json.hpp>
#include <ostream>

#include "backup/contract/contract.h"
#include "backup/snapshot/archive_time.h"
#include "foundation/base/json_field.h"
#include "foundation/base/json_text.h"

namespace quorate::ctl::backup_commands {
namespace {

constexpr std::uint64_t kReceiptBytesMax = 4096;

Result<std::string> WarnUnlessUnavailable(cli::Session& session, const Error& error) {
  if (error.code == Code::kUnavailable || error.code == Code::kDeadlineExceeded) return error;
  session.err() << "warning: this restore cannot be recorded in the backup store: " << error.message
                << "\n";
  return std::string();
}

// The time of another object's receipt; "": there is none.
Result<std::string> ExchangeRestoreReceipt(cli::Session& session,
                                           backup::objectstore::ObjectStore& store) {
  const auto& environment = session.doors().environment;
  const auto key = environment(backup_contract::kRestoreReceiptVariable);
  const auto uid = environment(backup_contract::kRestoreUidVariable);
  if (!key || !uid) return std::string();
  TRY(backup::objectstore::CheckKey(*key));
  const auto stored = backup::objectstore::Get(store, *key, kReceiptBytesMax);
  if (stored.ok()) {
    const nlohmann::json receipt = ParseJson(*stored);
    if (StringField(receipt, "uid") == *uid) return std::string();
    const std::string time = StringField(receipt, "time");
    return time.empty() ? "an unknown time" : time;
  }
  if (stored.error().code != Code::kNotFound) return WarnUnlessUnavailable(session, stored.error());
  if (!environment(backup_contract::kRestoreApprovedVariable)) return std::string();
  const auto now = std::chrono::floor<std::chrono::seconds>(session.clock().WallNow());
  const nlohmann::json receipt = {{"uid", *uid}, {"time", backup::snapshot::ToText(now)}};
  const Status written = store.Put(*key, DumpJson(receipt));
  if (!written.ok()) return WarnUnlessUnavailable(session, written.error());
  return std::string();
}

}  // namespace

cli::Exit DoneWithReceipt(BackupRun& run, cli::Session& session,
                          backup::objectstore::ObjectStore& store, const std::string& report) {
  const auto restored_at = ExchangeRestoreReceipt(session, store);
  if (!restored_at.ok()) return run.Failed(restored_at.error());
  if (restored_at->empty()) return run.Done(report);
  auto json = ParseOrderedJson(report);
  if (!json.ok()) return run.Failed(json.error());
  (*json)[backup_contract::kRestoredAtField] = *restored_at;
  return run.Done(DumpJson(*json) + "\n");
}

}  // namespace quorate::ctl::backup_commands
