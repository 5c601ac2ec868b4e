#include "server/mvcc/entry_arena.h"

#include <algorithm>
#include <cstring>
#include <new>

#include "foundation/base/check.h"

namespace quorate::server::mvcc {
namespace {

std::size_t HistoryBytes(std::size_t capacity) {
  return sizeof(History) + capacity * sizeof(Stamp);
}

}  // namespace

EntryArena::~EntryArena() = default;

KeyEntry* EntryArena::NewEntry(std::string_view key) {
  auto* entry = new (Allocate(sizeof(KeyEntry) + key.size())) KeyEntry;
  entry->key_bytes = static_cast<std::uint32_t>(key.size());
  if (!key.empty()) std::memcpy(reinterpret_cast<char*>(entry + 1), key.data(), key.size());
  return entry;
}

void EntryArena::FreeEntry(KeyEntry* entry) {
  if (entry->older != nullptr) FreeHistory(*entry);
  Free(entry, sizeof(KeyEntry) + entry->key_bytes);
}

void* EntryArena::Allocate(std::size_t bytes) {
  const std::size_t kind = (bytes + kStep - 1) / kStep;
  memory_bytes_ += kind * kStep;
  if (kind > kClasses) return ::operator new(kind* kStep);
  if (free_[kind] != nullptr) {
    FreeBlock* block = free_[kind];
    free_[kind] = block->next;
    return block;
  }
  if (left_ < kind * kStep) {
    chunks_.push_back(std::make_unique_for_overwrite<std::byte[]>(kChunkBytes));
    at_ = chunks_.back().get();
    left_ = kChunkBytes;
  }
  std::byte* block = at_;
  at_ += kind * kStep;
  left_ -= kind * kStep;
  return block;
}

void EntryArena::Free(void* block, std::size_t bytes) {
  const std::size_t kind = (bytes + kStep - 1) / kStep;
  memory_bytes_ -= kind * kStep;
  if (kind > kClasses) {
    ::operator delete(block);
    return;
  }
  free_[kind] = new (block) FreeBlock{free_[kind]};
}

void EntryArena::ResizeHistory(KeyEntry& entry, std::size_t capacity) {
  auto* resized = new (Allocate(HistoryBytes(capacity))) History{};
  resized->capacity = static_cast<std::uint32_t>(capacity);
  if (entry.older == nullptr) {
    resized->slot = static_cast<std::uint32_t>(with_history_.size());
    with_history_.push_back(&entry);
  } else {
    resized->slot = entry.older->slot;
    resized->count = entry.older->count;
    std::copy_n(entry.older->stamps(), resized->count, resized->stamps());
    Free(entry.older, HistoryBytes(entry.older->capacity));
  }
  entry.older = resized;
}

void EntryArena::FreeHistory(KeyEntry& entry) {
  KeyEntry* last = with_history_.back();
  last->older->slot = entry.older->slot;
  with_history_[last->older->slot] = last;
  with_history_.pop_back();
  Free(entry.older, HistoryBytes(entry.older->capacity));
  entry.older = nullptr;
}

void KeyEntry::AddHistory(EntryArena& arena, Stamp stamp) {
  const std::size_t count = history_count();
  if (older == nullptr || older->dropped + count == older->capacity) {
    arena.ResizeHistory(*this, count == 0 ? 1 : count + std::max<std::size_t>(2, count / 2));
  }
  older->stamps()[count] = stamp;
  ++older->count;
}

void KeyEntry::DropHistory(EntryArena& arena, std::size_t count) {
  if (count == 0) return;
  CHECK(count <= history_count());
  older->dropped += static_cast<std::uint32_t>(count);
  older->count -= static_cast<std::uint32_t>(count);
  if (older->count == 0 && !latest.tombstone()) {
    arena.FreeHistory(*this);
  } else if (std::size_t{older->count} * 2 < older->capacity) {
    arena.ResizeHistory(*this, older->count);
  }
}

}  // namespace quorate::server::mvcc
