#include "server/api/usage.h"

#include "foundation/base/strings.h"

namespace quorate::server::api {
namespace {

constexpr const char* kOther = "other";

}  // namespace

bool ClientVersions::Count(std::string_view version, Type type) {
  Entry* entry = Find(version, used_.load(std::memory_order_acquire));
  if (entry == nullptr) {
    if (!strings::IsUtf8(version)) return false;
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
