#include "server/node/marks.h"

#include <algorithm>
#include <iterator>

#include "foundation/base/check.h"

namespace quorate::server::node {
namespace {

constexpr std::uint64_t kMarkEveryWhenShort = 100;  // entries, while the disk is nearly full

}  // namespace

Marks::Marks(Options options, LogIndex mark, LogIndex applied, raft::ConfState state)
    : options_(options), mark_(mark) {
  conf_states_.emplace_back(applied, std::move(state));
}

LogIndex Marks::Due(bool at_once, bool short_of_space) const {
  if (flushing_) return *flushing_;
  const std::uint64_t count =
      short_of_space ? std::min(kMarkEveryWhenShort, options_.entries) : options_.entries;
  return mark_ + (at_once || bytes_ > options_.log_bytes_max ? 1 : count);
}

bool Marks::BeginFlush(LogIndex applied) {
  if (flushing_) return false;
  flushing_ = applied;
  return true;
}

void Marks::NoteConfState(LogIndex index, raft::ConfState state) {
  CHECK(index > conf_states_.back().first);
  conf_states_.emplace_back(index, std::move(state));
}

Marks::ConfStates::const_reverse_iterator Marks::Find(LogIndex index) const {
  return std::find_if(conf_states_.rbegin(), conf_states_.rend(),
                      [&](const auto& item) { return item.first <= index; });
}

const raft::ConfState* Marks::ConfStateAt(LogIndex index) const {
  const auto state = Find(index);
  return state == conf_states_.rend() ? nullptr : &state->second;
}

void Marks::NoteMark(LogIndex index) {
  CHECK(index >= mark_);
  const auto state = Find(index);
  CHECK(state != conf_states_.rend());
  mark_ = index;
  bytes_ = 0;
  flushing_.reset();
  conf_states_.erase(conf_states_.begin(), std::prev(state.base()));
}

void Marks::NoteInstalled(LogIndex index, raft::ConfState state) {
  CHECK(index > mark_);
  conf_states_.clear();
  conf_states_.emplace_back(index, std::move(state));
  mark_ = index;
  bytes_ = 0;
  flushing_.reset();
}

}  // namespace quorate::server::node
