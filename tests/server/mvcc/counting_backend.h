// CountingBackend: a backend in memory that counts the records that are read from it.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "server/storage/memory_backend.h"

namespace quorate::server::mvcc {

class CountingBackend final : public storage::MemoryBackend {
 public:
  using MemoryBackend::MemoryBackend;

  // ReadMany calls this for each of its rows.
  Result<bool> Get(storage::Family family, std::string_view key,
                   std::string* value) const override {
    const bool found = TRY(MemoryBackend::Get(family, key, value));
    if (found && family == storage::Family::kRev) {
      ++records;
      bytes += value->size();
    }
    return found;
  }

  mutable std::size_t records = 0;
  mutable std::size_t bytes = 0;
};

}  // namespace quorate::server::mvcc
