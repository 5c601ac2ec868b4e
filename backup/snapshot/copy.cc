#include "backup/snapshot/copy.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "backup/contract/contract.h"
#include "backup/contract/failure.h"
#include "backup/snapshot/keep_marker.h"
#include "backup/snapshot/timeline.h"
#include "foundation/base/bytes.h"
#include "foundation/base/digest.h"

namespace quorate::backup::snapshot {
namespace {

// Whether the store has the object with the size and the SHA-256 of the manifest. `sink` gets the
// bytes. Errors: the store's own, without kNotFound.
Result<bool> Matches(objectstore::ObjectStore& store, const std::string& key,
                     const Manifest& manifest, const objectstore::Sink& sink) {
  Sha256 hash;
  std::uint64_t size = 0;
  const Status read = store.Read(key, 0, [&](std::string_view bytes) -> Status {
    hash.Update(bytes);
    size += bytes.size();
    return sink(bytes);
  });
  if (!read.ok() && read.error().code == Code::kNotFound) return false;
  if (!read.ok()) return read.error();
  return size == manifest.stored_bytes && ToHex(hash.Finish()) == manifest.sha256;
}

// Reads the object only if its size is right.
Result<bool> Has(objectstore::ObjectStore& store, const std::string& key, const Manifest& manifest,
                 codec::RateLimiter& limiter) {
  const auto info = store.Head(key);
  if (!info.ok() && info.error().code != Code::kNotFound) return info.error();
  if (!info.ok() || info->size != manifest.stored_bytes) return false;
  return Matches(store, key, manifest, [&](std::string_view) { return limiter.Acquire(0); });
}

Status Send(objectstore::ObjectStore& from, const Entry& entry, const std::string& key,
            objectstore::ObjectStore& to, codec::RateLimiter& limiter, const Watcher& watcher) {
  auto upload = TRY(to.BeginUpload(key));
  std::uint64_t done = 0;
  const auto send = [&](std::string_view bytes) -> Status {
    TRY(limiter.Acquire(bytes.size()));
    done += bytes.size();
    watcher(done, entry.manifest.stored_bytes);
    return upload->Write(bytes);
  };
  const bool good = TRY(Matches(from, key, entry.manifest, send));
  if (!good) {
    return failure::Damaged(
        "backup " + from.AddressOf(entry.location) +
        " is damaged: its snapshot does not match its manifest; it was not copied");
  }
  TRY(upload->Finish());
  if (TRY(Has(to, key, entry.manifest, limiter))) return {};
  return Error{Code::kDataLoss, to.AddressOf(key) + " differs from the data that was uploaded"};
}

// Whether the destination already has the copy. Deletes the manifest of an incomplete copy, so that
// it is not mistaken for a backup. An intact backup that differs is left alone, because it may be
// the source that was modified.
Result<bool> IsComplete(objectstore::ObjectStore& to, const std::string& location,
                        const std::string& manifest) {
  const std::string description = location + "/" + std::string(kManifestName);
  const auto there = objectstore::GetComplete(to, description, kManifestBytesMax);
  if (!there.ok() && there.error().code == Code::kNotFound) return false;
  if (!there.ok()) return there.error();
  const auto info = to.Head(location + "/" + std::string(kSnapshotName));
  if (!info.ok() && info.error().code != Code::kNotFound) return info.error();
  const auto parsed = ParseManifest(*there);
  if (parsed.ok() && info.ok() && info->size == parsed->stored_bytes) {
    if (*there == manifest) return true;
    return failure::Damaged(to.AddressOf(location) +
                            " already exists and differs from the source backup: one of "
                            "the two was modified. Verify both; nothing was copied");
  }
  TRY(to.Delete(description));
  return false;
}

}  // namespace

Result<Copied> Copy(objectstore::ObjectStore& from, const Entry& entry,
                    objectstore::ObjectStore& to, codec::RateLimiter& limiter,
                    const Watcher& watcher) {
  const std::string key = entry.location + "/" + std::string(kSnapshotName);
  const std::string description = entry.location + "/" + std::string(kManifestName);
  const std::string manifest = TRY(objectstore::GetComplete(from, description, kManifestBytesMax));
  TRY(CopyRecords(from, FolderAbove(entry.location), to));
  if (entry.manifest.owner) TRY(CopyKeepMarker(from, entry.location, to));
  if (TRY(IsComplete(to, entry.location, manifest))) return Copied::kWasComplete;
  const bool had = TRY(Has(to, key, entry.manifest, limiter));
  if (!had) TRY(Send(from, entry, key, to, limiter, watcher));
  TRY(PutManifest(to, description, manifest));
  // DeleteIncompleteBackups may have deleted the existing snapshot as abandoned.
  const auto left = to.Head(key);
  if (!left.ok() && left.error().code == Code::kNotFound) {
    TRY(to.Delete(description));
    return Error{Code::kUnavailable,
                 to.AddressOf(key) + " was deleted during the copy; run the copy again"};
  }
  return had ? Copied::kFinished : Copied::kSent;
}

objectstore::Environment EnvironmentOfCopies(objectstore::Environment environment) {
  // Each entry lists one provider's credentials. They are hidden together, because some take
  // precedence over others.
  static const std::vector<std::vector<std::string>> kCredentials = {
      {backup_contract::kAwsAccessKeyIdVariable, backup_contract::kAwsSecretAccessKeyVariable,
       backup_contract::kAwsSessionTokenVariable, "AWS_PROFILE", "AWS_DEFAULT_PROFILE",
       "AWS_ROLE_ARN", "AWS_WEB_IDENTITY_TOKEN_FILE"},
      {backup_contract::kAzureStorageKeyVariable, backup_contract::kAzureStorageSasTokenVariable,
       backup_contract::kAzureTenantIdVariable, backup_contract::kAzureClientIdVariable,
       backup_contract::kAzureFederatedTokenFileVariable}};
  return [environment = std::move(environment)](const std::string& name) {
    const auto own = [&](const std::string& other) {
      return environment(backup_contract::kToVariablePrefix + other);
    };
    const auto is_own = [&](const std::string& other) { return !own(other).value_or("").empty(); };
    const bool hidden = std::ranges::any_of(kCredentials, [&](const auto& credentials) {
      return std::ranges::find(credentials, name) != credentials.end() &&
             std::ranges::any_of(credentials, is_own);
    });
    const auto value = own(name);
    return value.has_value() || hidden ? value : environment(name);
  };
}

}  // namespace quorate::backup::snapshot
