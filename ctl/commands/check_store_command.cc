#include <cstdlib>
#include <memory>
#include <ostream>
#include <utility>

#include "commands/backup_run.h"
#include "objectstore/check_store.h"

namespace quorate::commands {
namespace {

Exit CheckStore(Session& session, const BackupFlags& flags) {
  BackupRun run(session, flags);
  const auto store = run.OpenStore();
  if (!store.ok()) return run.Failed(store.error());
  const std::string name = flags.words.empty() ? objectstore::MakeCheckName() : flags.words[0];
  if (const Status valid = objectstore::CheckKey(name); !valid.ok()) {
    return run.Failed(valid.error());
  }
  run.stage = backup::Stage::kStore;
  const auto findings = objectstore::CheckStore(**store, name);
  if (!findings.ok()) return run.Failed(findings.error());
  session.out() << "Objects can be written, read and listed at " << flags.store.store << "\n";
  std::vector<std::pair<std::string, std::string>> more;
  if (findings->keeps_all.empty()) {
    session.out() << "Objects can be deleted\n";
  } else {
    session.out() << "Backups can be saved, but not deleted: " << findings->keeps_all << "\n";
    more.emplace_back("keepsAll", findings->keeps_all);
  }
  if (findings->clock_ahead) {
    const auto ahead = findings->clock_ahead->count();
    session.out() << "The store's clock is " << std::abs(ahead) << " s "
                  << (ahead < 0 ? "behind" : "ahead of") << " this machine's\n";
    more.emplace_back("clockAheadSeconds", std::to_string(ahead));
  }
  if (!flags.encryption_key.empty()) {
    run.stage = backup::Stage::kArguments;
    const auto key = run.NewKey();
    if (!key.ok()) return run.Failed(key.error());
    session.out() << "Key " << flags.encryption_key << " can encrypt backups\n";
  }
  return run.Done(backup::SuccessReport("", {}, more));
}

}  // namespace

Command CheckStoreCommand(const std::shared_ptr<BackupFlags>& flags) {
  Command check{.name = "check",
                .takes = "[object]",
                .summary = "Checks that a store can take backups",
                .words = &flags->words};
  check.details =
      "Writes, reads, lists and deletes a small object, by default quorate-check-RANDOM, and\n"
      "compares the store's clock with this machine's. Nothing else in the store is touched. It\n"
      "also reads the key that --encryption-key names.";
  check.run = [flags](Session& s) { return CheckStore(s, *flags); };
  return check;
}

std::vector<Flag> MoreStoreFlags(objectstore::StoreFlags& flags) {
  return {
      {.name = "s3-addressing",
       .target = &flags.s3_addressing,
       .help = "where the bucket's name stands (auto)",
       .choices = {"auto", "path", "virtual"}},
      {"s3-fips", &flags.s3_fips, "use AWS's endpoints with FIPS 140 cryptography"},
      {"s3-dualstack", &flags.s3_dual_stack, "use AWS's endpoints with IPv6"},
      {.name = "s3-sse",
       .target = &flags.s3_encryption,
       .help = "how the store encrypts objects (as the bucket says)",
       .choices = {"AES256", "aws:kms", "aws:kms:dsse"}},
      {"s3-sse-kms-key-id", &flags.s3_kms_key, "the key for aws:kms (AWS's own)"},
      {"gcs-endpoint", &flags.gcs_endpoint, "https://HOST[:PORT] (Google)"},
      {"azure-endpoint", &flags.azure_endpoint, "https://HOST[:PORT][/PATH] (Azure)"},
      {"instance-metadata", &flags.instance_metadata,
       "let the cloud's metadata service give credentials"},
  };
}

}  // namespace quorate::commands
