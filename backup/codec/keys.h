// Keys: loads backup encryption keys from a directory or from a user-supplied command.
//
// In a directory, the file name is the key's name. The file contains 32 random bytes: raw, in
// base64, or as 64 hex digits. A newline may follow the text forms. A command prints a key in one
// of these forms (key_command.h). Old keys must stay available as long as a backup needs them.
//
// Anyone with write access to the store could replace an encrypted backup with a forged one. So if
// keys are configured, only data encrypted with one of them is restored, unless the user opts out.
//
// Errors: kFailedPrecondition if the key is missing, or a different key has its name;
//   kInvalidArgument if the file or output is not a key. Messages never contain a key.
// Ownership: borrows the disk.
// Thread: one at a time, including copies. Every call rereads the file; the command runs once per
//   key.
#pragma once

#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "backup/codec/seal.h"
#include "foundation/base/result.h"
#include "foundation/io/disk.h"

namespace quorate::backup::codec {

// KeySource: where keys come from. Without folder and command there are none.
struct KeySource {
  std::string folder{};                                         // --encryption-keys
  std::string command{};                                        // --encryption-key-command
  bool allow_unencrypted = false;                               // also restore unencrypted data
  std::chrono::milliseconds timeout = std::chrono::minutes(1);  // for the command
  // The keys that the command has returned, by name. Copies share this cache.
  std::shared_ptr<std::map<std::string, SealKey>> answers =
      std::make_shared<std::map<std::string, SealKey>>();

  bool given() const { return !folder.empty() || !command.empty(); }
};

class Keys {
 public:
  // REQUIRES: source does not have both folder and command.
  Keys(io::Disk& disk, KeySource source) : disk_(disk), source_(std::move(source)) {}
  // Reads keys from a directory; "": there are no keys.
  Keys(io::Disk& disk, std::string folder, bool allow_unencrypted = false)
      : Keys(disk, KeySource{.folder = std::move(folder), .allow_unencrypted = allow_unencrypted}) {
  }

  Result<SealKey> Read(const std::string& name) const;
  // Returns the key that a stored object names. `id` is that key's SealKey::Id(). In a directory, a
  // key with this ID is found under any name.
  Result<SealKey> Find(const std::string& name, std::string_view id) const;

  // Whether only encrypted backups may be restored.
  bool sealed_only() const { return source_.given() && !source_.allow_unencrypted; }

 private:
  Result<SealKey> ReadFromFolder(const std::string& name) const;
  Result<SealKey> ReadFromCommand(const std::string& name) const;
  std::optional<SealKey> SearchFolder(std::string_view id) const;

  io::Disk& disk_;
  KeySource source_;
};

// The kUnauthenticated error for unencrypted data where encryption is required. `what` is, for
// example, "backup s3://...".
Error NotEncrypted(const std::string& what);

}  // namespace quorate::backup::codec
