// Keys: the keys of encrypted backups, from a folder or from a program of the user.
//
// In a folder, the name of a file is the name of its key. The file contains 32 random bytes, or
// these bytes as base64 or as 64 hex digits; a line break may follow such a text. A program prints
// a key in one of these forms (key_command.h). Old keys stay there as long as a backup needs them.
//
// Whoever can write to a store could put a backup of his own in the place of an encrypted one. So
// with keys, only what one of them has sealed is restored, unless the user says otherwise.
//
// Errors: kFailedPrecondition when the key is not there, or another one has its name;
//   kInvalidArgument when the file or the output is not a key. The texts never contain a key.
// Ownership: borrows the disk.
// Thread: one at a time, also for copies. Every call reads the file again; the program is asked
//   once for each key.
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
  std::string folder{};            // --encryption-keys
  std::string command{};           // --encryption-key-command
  bool allow_unencrypted = false;  // what is not encrypted is restored too
  std::chrono::milliseconds patience = std::chrono::minutes(1);  // with the command
  // Answers of the command so far, by the names of the keys. Copies share them.
  std::shared_ptr<std::map<std::string, SealKey>> answers =
      std::make_shared<std::map<std::string, SealKey>>();

  bool given() const { return !folder.empty() || !command.empty(); }
};

class Keys {
 public:
  // REQUIRES: source does not have both folder and command.
  Keys(io::Disk& disk, KeySource source) : disk_(disk), source_(std::move(source)) {}
  // A folder; "": there are no keys.
  Keys(io::Disk& disk, std::string folder, bool allow_unencrypted = false)
      : Keys(disk, KeySource{.folder = std::move(folder), .allow_unencrypted = allow_unencrypted}) {
  }

  Result<SealKey> Read(const std::string& name) const;
  // The key that a stored object names. `id` is SealKey::Id() of that key. In a folder, a key with
  // this id is found under any name.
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

// The error kUnauthenticated for something that is not encrypted where only encrypted things are
// taken. what: "backup s3://...".
Error NotEncrypted(const std::string& what);

}  // namespace quorate::backup::codec
