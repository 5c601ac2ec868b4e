// OpenStore: opens a store by the address that users write.
//
//   s3://bucket/prefix   gs://bucket/prefix   azure://account/container/prefix   dir:///path
#pragma once

#include <memory>
#include <string>

#include "backup/objectstore/aws_settings.h"
#include "backup/objectstore/object_store.h"
#include "foundation/base/result.h"
#include "foundation/io/disk.h"

namespace quorate::backup::objectstore {

struct StoreFlags {
  std::string store{};        // the address
  std::string s3_endpoint{};  // empty: from AWS's variables and files; else AWS itself
  std::string s3_region{};    // empty: from AWS's variables and files; else us-east-1
  std::string s3_ca{};  // a file; empty: from AWS's variables and files; else the system's CAs
  std::string s3_addressing{};  // "auto", "path" or "virtual"; empty: from AWS's files; else auto
  bool s3_fips = false;         // also on if AWS's variables or files say so
  bool s3_dual_stack = false;   // "
  std::string s3_encryption{};  // see S3Options::encryption
  std::string s3_kms_key{};
  std::string gcs_endpoint{};    // empty: Google's own
  std::string azure_endpoint{};  // of the account's blob service; empty: Azure's own
  // Whether the cloud's metadata service may be asked for credentials.
  bool instance_metadata = false;
  bool fails_fast = false;  // for a caller that keeps a cluster closed while it waits
};

// Applies fails_fast to the options of one kind of store.
template <typename Options>
void SetRetries(const StoreFlags& flags, Options& options) {
  if (!flags.fails_fast) return;
  options.attempts = 2;
  options.stall_seconds = 10;
  options.retry_window = std::chrono::seconds(5);
}

// Credentials are found where the provider's own tools find them (aws_settings.h, aws_identity.h,
// google_identity.h, open_azure.h). With QUORATE_S3_ANONYMOUS=true, none are used for S3. Nothing
// is sent. Errors: kInvalidArgument for a wrong flag or missing credentials.
Result<std::unique_ptr<ObjectStore>> OpenStore(const StoreFlags& flags, io::Disk& disk,
                                               const Environment& environment);

}  // namespace quorate::backup::objectstore
