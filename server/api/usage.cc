#include "server/api/usage.h"

namespace quorate::server::api {
namespace {

constexpr const char* kOther = "other";

// How many bytes the first character of the text has; 0: it is not valid UTF-8.
std::size_t CharacterBytes(std::string_view text) {
  const auto at = [text](std::size_t i) { return static_cast<unsigned char>(text[i]); };
  const unsigned char first = at(0);
  if (first < 0x80) return 1;
  const std::size_t size = first >= 0xF0 ? 4 : first >= 0xE0 ? 3 : 2;
  if (first < 0xC2 || first > 0xF4 || text.size() < size) return 0;
  // The range of valid second bytes: it excludes overlong forms, surrogates, and all after
  // U+10FFFF.
  const unsigned char low = first == 0xE0 ? 0xA0 : first == 0xF0 ? 0x90 : 0x80;
  const unsigned char high = first == 0xED ? 0x9F : first == 0xF4 ? 0x8F : 0xBF;
  if (at(1) < low || at(1) > high) return 0;
  for (std::size_t i = 2; i < size; ++i) {
    if ((at(i) & 0xC0U) != 0x80U) return 0;
  }
  return size;
}

bool IsUtf8(std::string_view text) {
  while (!text.empty()) {
    const std::size_t size = CharacterBytes(text);
    if (size == 0) return false;
    text.remove_prefix(size);
  }
  return true;
}

}  // namespace

bool ClientVersions::Count(std::string_view version, Type type) {
  Entry* entry = Find(version, used_.load(std::memory_order_acquire));
  if (entry == nullptr) {
    if (!IsUtf8(version)) return false;
    entry = &Add(version);
  }
  entry->calls[static_cast<std::size_t>(type)].fetch_add(1, std::memory_order_relaxed);
  return true;
}

ClientVersions::Entry* ClientVersions::Find(std::string_view version, std::size_t used) {
  for (std::size_t i = 0; i < used; ++i) {
    if (entries_[i].version == version) return &entries_[i];
  }
  return nullptr;
}

ClientVersions::Entry& ClientVersions::Add(std::string_view version) {
  MutexLock lock(adding_);
  const std::size_t used = used_.load(std::memory_order_relaxed);
  if (version.size() > kNameBytesMax || used + 1 >= kNames) version = kOther;
  if (Entry* entry = Find(version, used)) return *entry;
  Entry& entry = entries_[used];
  entry.version = version;
  used_.store(used + 1, std::memory_order_release);
  return entry;
}

void ClientVersions::ForEach(
    const std::function<void(const std::string&, Type, std::uint64_t)>& visit) const {
  const std::size_t used = used_.load(std::memory_order_acquire);
  for (std::size_t i = 0; i < used; ++i) {
    for (const Type type : {Type::kUnary, Type::kStream}) {
      const std::uint64_t calls = entries_[i].calls[static_cast<std::size_t>(type)].load();
      if (calls > 0) visit(entries_[i].version, type, calls);
    }
  }
}

}  // namespace quorate::server::api
