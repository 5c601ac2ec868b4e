#include <cstdlib>
#include <memory>
#include <ostream>
#include <utility>

#include "backup/contract/contract.h"
#include "backup/contract/failure.h"
#include "backup/objectstore/check_store.h"
#include "ctl/backup_commands/backup_run.h"

namespace quorate::ctl::backup_commands {
namespace {

cli::Exit CheckStore(cli::Session& session, const BackupFlags& flags) {
  BackupRun run(session, flags);
  const auto store = run.OpenStore();
  if (!store.ok()) return run.Failed(store.error());
  const std::string name =
      flags.words.empty() ? backup::objectstore::MakeCheckName() : flags.words[0];
  if (const Status valid = backup::objectstore::CheckKey(name); !valid.ok()) {
    return run.Failed(backup::failure::Attribute(valid.error(), backup::failure::ArgumentReason));
  }
  const auto findings = backup::objectstore::CheckStore(**store, name);
  if (!findings.ok()) return run.Failed(findings.error());
  session.out() << "Objects can be written, read and listed at " << flags.store.store << "\n";
  std::vector<std::pair<std::string, std::string>> more;
  if (findings->delete_error.empty()) {
    session.out() << "Objects can be deleted\n";
  } else {
    session.out() << "Backups can be saved, but not deleted: " << findings->delete_error << "\n";
    more.emplace_back(backup_contract::kKeepsAllField, findings->delete_error);
  }
  if (findings->clock_ahead) {
    const auto ahead = findings->clock_ahead->count();
    session.out() << "The store's clock is " << std::abs(ahead) << " s "
                  << (ahead < 0 ? "behind" : "ahead of") << " this machine's\n";
    more.emplace_back(backup_contract::kClockAheadSecondsField, std::to_string(ahead));
  }
  if (!flags.encryption_key.empty()) {
    const auto key = run.NewKey();
    if (!key.ok()) return run.Failed(key.error());
    session.out() << "Key " << flags.encryption_key << " can encrypt backups\n";
  }
  return run.Done(backup::snapshot::SuccessReport("", {}, more));
}

}  // namespace

cli::Command CheckStoreCommand(const std::shared_ptr<BackupFlags>& flags) {
  cli::Command check{.name = backup_contract::kCheckCommand,
                     .arguments = "[object]",
                     .summary = "Checks that a backup store is usable",
                     .words = &flags->words};
  check.details =
      "Writes, reads, lists and deletes a small object, by default quorate-check-RANDOM, and\n"
      "compares the store's clock with this machine's. Nothing else in the store is touched. It\n"
      "also reads the key that --encryption-key names.";
  check.run = [flags](cli::Session& s) { return CheckStore(s, *flags); };
  return check;
}

std::vector<cli::Flag> MoreStoreFlags(backup::objectstore::StoreFlags& flags) {
  return {
      {.name = backup_contract::kS3AddressingFlag,
       .target = &flags.s3_addressing,
       .help = "S3 addressing style: auto, path or virtual (auto)",
       .choices = {"auto", "path", "virtual"}},
      {backup_contract::kS3FipsFlag, &flags.s3_fips,
       "use AWS's endpoints with FIPS 140 cryptography"},
      {backup_contract::kS3DualstackFlag, &flags.s3_dual_stack, "use AWS's endpoints with IPv6"},
      {.name = backup_contract::kS3SseFlag,
       .target = &flags.s3_encryption,
       .help = "S3 server-side encryption (default: the bucket's setting)",
       .choices = {"AES256", "aws:kms", "aws:kms:dsse"}},
      {backup_contract::kS3SseKmsKeyIdFlag, &flags.s3_kms_key,
       "KMS key for aws:kms (default: the AWS managed key)"},
      {backup_contract::kGcsEndpointFlag, &flags.gcs_endpoint,
       "Cloud Storage endpoint, https://HOST[:PORT] (default: Google's)"},
      {backup_contract::kAzureEndpointFlag, &flags.azure_endpoint,
       "Blob Storage endpoint, https://HOST[:PORT][/PATH] (default: Azure's)"},
      {backup_contract::kInstanceMetadataFlag, &flags.instance_metadata,
       "allow credentials from the cloud's instance metadata service"},
  };
}

}  // namespace quorate::ctl::backup_commands
