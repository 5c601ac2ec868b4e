#include "server/lease/attached_keys.h"

#include <utility>

#include "foundation/base/fields.h"

namespace quorate::server::lease {
namespace {

constexpr std::size_t kKeyChunkBytes = 2048;

// Takes the first key off a chunk. REQUIRES: there is one.
std::string_view TakeKey(std::string_view& chunk) {
  const std::size_t size = fields::TakeVarint(chunk).value_or(0);
  const std::string_view key = chunk.substr(0, size);
  chunk.remove_prefix(size);
  return key;
}

// KeyPlace: the first key of a chunk that is not less than some key, and its bytes in the chunk.
struct KeyPlace {
  std::optional<std::string_view> key;  // nullopt: all keys are less
  std::size_t begin = 0;
  std::size_t end = 0;
};

KeyPlace FindInChunk(std::string_view chunk, std::string_view from) {
  for (std::string_view rest = chunk; !rest.empty();) {
    const std::size_t begin = chunk.size() - rest.size();
    const std::string_view key = TakeKey(rest);
    if (key >= from) return {key, begin, chunk.size() - rest.size()};
  }
  return {std::nullopt, chunk.size(), chunk.size()};
}

}  // namespace

KeyList::Iterator::Iterator(Chunks::const_iterator next, Chunks::const_iterator end)
    : next_(next), end_(end) {
  ++*this;
}

KeyList::Iterator& KeyList::Iterator::operator++() {
  if (rest_.empty() && next_ != end_) rest_ = **next_++;
  key_ = rest_.empty() ? std::string_view() : TakeKey(rest_);
  return *this;
}

std::string& AttachedKeys::Unshare(Chunk& chunk) {
  if (chunk.use_count() > 1) chunk = std::make_shared<std::string>(*chunk);
  return *chunk;
}

void AttachedKeys::Add(std::string_view key) {
  auto next = chunks_.upper_bound(key);
  if (next == chunks_.begin()) {
    next = std::next(chunks_.emplace(std::string(), std::make_shared<std::string>()).first);
  }
  Chunk& shared = std::prev(next)->second;
  const KeyPlace place = FindInChunk(*shared, key);
  if (place.key == key) return;
  std::string& chunk = Unshare(shared);
  chunk.insert(place.begin, fields::VarintSize(key.size()) + key.size(), '\0');
  key.copy(fields::VarintTo(key.size(), chunk.data() + place.begin), key.size());
  ++size_;
  if (chunk.size() > kKeyChunkBytes) Split(chunk);
}

// The second part begins at the last key that starts in the first half, but not at the first key.
void AttachedKeys::Split(std::string& chunk) {
  std::string_view second = chunk;
  TakeKey(second);
  if (second.empty()) return;
  std::string_view rest = second;
  std::string_view first_key = TakeKey(rest);
  while (rest.size() >= chunk.size() / 2) {
    second = rest;
    first_key = TakeKey(rest);
  }
  chunks_.emplace(first_key, std::make_shared<std::string>(second));
  chunk.resize(chunk.size() - second.size());
  chunk.shrink_to_fit();
}

void AttachedKeys::Remove(std::string_view key) {
  const auto next = chunks_.upper_bound(key);
  if (next == chunks_.begin()) return;
  const auto found = std::prev(next);
  const KeyPlace place = FindInChunk(*found->second, key);
  if (place.key != key) return;
  --size_;
  if (place.end - place.begin == found->second->size()) {
    chunks_.erase(found);
    return;
  }
  std::string& chunk = Unshare(found->second);
  chunk.erase(place.begin, place.end - place.begin);
  if (chunk.size() < chunk.capacity() / 4) chunk.shrink_to_fit();
}

std::optional<std::string_view> AttachedKeys::FirstFrom(std::string_view from) const {
  const auto next = chunks_.upper_bound(from);
  if (next != chunks_.begin()) {
    if (const auto key = FindInChunk(*std::prev(next)->second, from).key) return key;
  }
  if (next == chunks_.end()) return std::nullopt;
  return FindInChunk(*next->second, from).key;
}

KeyList AttachedKeys::List() const {
  KeyList list;
  list.size_ = size_;
  list.chunks_.reserve(chunks_.size());
  for (const auto& [from, chunk] : chunks_) {
    list.chunks_.push_back(chunk);
    list.packed_bytes_ += chunk->size();
  }
  return list;
}

}  // namespace quorate::server::lease
