#include "backup/codec/keys.h"

#include <openssl/evp.h>

#include "backup/codec/hex_text.h"
#include "backup/codec/key_command.h"
#include "backup/contract/contract.h"
#include "backup/contract/failure.h"
#include "foundation/base/base64.h"

namespace quorate::backup::codec {
namespace {

constexpr std::uint64_t kKeyFileBytesMax = 1024;
constexpr std::size_t kBase64Characters = 44;

std::optional<std::string> KeyFromBase64(std::string_view text) {
  if (text.size() != kBase64Characters || !text.ends_with('=') || text[42] == '=') return {};
  return DecodeBase64(text);
}

std::optional<std::string> KeyIn(std::string_view content) {
  if (content.size() == kSealKeyBytes) return std::string(content);
  while (content.ends_with('\n') || content.ends_with('\r')) content.remove_suffix(1);
  if (content.size() == 2 * kSealKeyBytes) return FromHex(content);
  return KeyFromBase64(content);
}

Error NoKey(const std::string& what, std::uint64_t bytes) {
  return failure::BadArguments(
      what + " is not a key: it has " + std::to_string(bytes) +
      " bytes, but a key is 32 bytes, either raw or encoded in base64 or hex");
}

}  // namespace

Result<SealKey> Keys::Read(const std::string& name) const {
  if (name.empty() || name.starts_with('.') || name.find('/') != std::string::npos) {
    return failure::BadArguments("\"" + name + "\" is not a valid key name");
  }
  if (!source_.command.empty()) return ReadFromCommand(name);
  if (!source_.folder.empty())
    return failure::Attribute(ReadFromFolder(name), failure::ArgumentReason);
  return failure::KeyMissing(
      "key \"" + name +
      "\" is needed: pass a key directory with --encryption-keys, or a command that "
      "prints keys with --encryption-key-command");
}

Result<SealKey> Keys::ReadFromFolder(const std::string& name) const {
  const std::string path = io::JoinPath(source_.folder, name);
  const auto info = disk_.Stat(path);
  if (!info.ok() && info.error().code == Code::kNotFound) {
    return failure::KeyMissing("key \"" + name + "\" is not in " + source_.folder);
  }
  if (!info.ok()) return info.error();
  if (info->directory || info->size > kKeyFileBytesMax) return NoKey(path, info->size);
  auto key = KeyIn(TRY(io::ReadFile(disk_, path)));
  if (!key.has_value()) return NoKey(path, info->size);
  return SealKey{name, std::move(*key)};
}

Result<SealKey> Keys::ReadFromCommand(const std::string& name) const {
  const auto known = source_.answers->find(name);
  if (known != source_.answers->end()) return known->second;
  const std::string output = TRY(RunKeyCommand(source_.command, name, source_.timeout));
  auto key = KeyIn(output);
  if (!key.has_value()) {
    return NoKey("the output of --encryption-key-command for \"" + name + "\"", output.size());
  }
  return source_.answers->emplace(name, SealKey{name, std::move(*key)}).first->second;
}

std::optional<SealKey> Keys::SearchFolder(std::string_view id) const {
  if (source_.folder.empty()) return std::nullopt;
  const auto names = disk_.List(source_.folder);
  if (!names.ok()) return std::nullopt;
  for (const std::string& name : *names) {
    auto key = Read(name);
    if (key.ok() && key->Id() == id) return std::move(key).value();
  }
  return std::nullopt;
}

Result<SealKey> Keys::Find(const std::string& name, std::string_view id) const {
  auto named = Read(name);
  if (named.ok() && named->Id() == id) return named;
  if (auto found = SearchFolder(id)) return *std::move(found);
  if (!named.ok()) return named;
  const std::string source =
      source_.command.empty() ? "in " + source_.folder : "from --encryption-key-command";
  return failure::KeyMissing("key \"" + name + "\" " + source + " is a different key: its id is " +
                             named->Id() + ", but the required key has the id " + std::string(id));
}

Error NotEncrypted(const std::string& what) {
  return {Code::kUnauthenticated,
          what +
              " is not encrypted, although encryption keys are configured: it may have replaced an "
              "encrypted one. If it was stored without encryption, add --allow-unencrypted "
              "(spec.encryption.allowUnencrypted of an EtcdBackupStore)",
          backup_contract::kReasonNotEncrypted};
}

}  // namespace quorate::backup::codec
