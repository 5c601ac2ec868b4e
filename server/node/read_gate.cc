#include "server/node/read_gate.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/etcd_errors.h"

namespace quorate::server::node {
namespace {

// If even the fastest round takes this long, the time is spent on the network, not on a busy CPU.
constexpr auto kDistantRound = std::chrono::milliseconds(2);
// Overlapping rounds start at least a sixteenth of a round trip apart, and a millisecond.
constexpr int kRoundsPerRoundTrip = 16;
constexpr std::chrono::nanoseconds kRoundSpacingMin = std::chrono::milliseconds(1);
constexpr std::size_t kOverlappingRoundsMax = 32;

}  // namespace

void ReadGate::RunSerializable() {
  for (const Node::Done& read : std::exchange(serializable_, {})) read({});
}

bool ReadGate::NeedsRound(Instant now) const {
  if (asked_.empty()) return !waiting_.empty();
  return now >= issued_ + options_.retry || (!waiting_.empty() && MayOverlap(now));
}

bool ReadGate::MayOverlap(Instant now) const {
  if (rounds_.empty() || rounds_.size() >= kOverlappingRoundsMax) return false;
  if (!fastest_round_ || *fastest_round_ < kDistantRound) return false;
  return now >= issued_ + std::max(*fastest_round_ / kRoundsPerRoundTrip, kRoundSpacingMin);
}

std::string ReadGate::Issue(std::uint64_t id, Instant now) {
  ++last_round_;
  for (Read& read : waiting_) asked_.emplace_back(std::move(read)).round = last_round_;
  waiting_.clear();
  issued_ = now;
  std::string context;
  AppendBigEndian64(context, id);
  rounds_.push_back({context, last_round_, now});
  return context;
}

void ReadGate::Confirm(LogIndex index, std::string_view context, Instant now) {
  const auto round = std::ranges::find(rounds_, context, &Round::context);
  if (round == rounds_.end()) return;
  const std::chrono::nanoseconds took = now - round->issued;
  fastest_round_ = std::min(fastest_round_.value_or(took), took);
  // Run looks only at the first confirmed read, so indexes must ascend.
  if (!confirmed_.empty()) index = std::max(index, confirmed_.back().index);
  for (Read& read : TakeAsked(round->number)) confirmed_.push_back({index, std::move(read)});
  rounds_.erase(rounds_.begin(), asked_.empty() ? rounds_.end() : std::next(round));
}

std::vector<ReadGate::Read> ReadGate::TakeAsked(std::uint64_t round) {
  const auto later = std::ranges::upper_bound(asked_, round, {}, &Read::round);
  if (later == asked_.end()) return std::exchange(asked_, {});
  std::vector<Read> taken(std::make_move_iterator(asked_.begin()), std::make_move_iterator(later));
  asked_.erase(asked_.begin(), later);
  return taken;
}

bool ReadGate::Run(LogIndex applied, const std::function<bool()>& enough) {
  while (HasRunnable(applied)) {
    if (enough()) return false;
    const Read read = std::move(confirmed_.front().read);
    confirmed_.pop_front();
    read.done({});
  }
  return true;
}

std::optional<ReadGate::Instant> ReadGate::waiting_since() const {
  if (!confirmed_.empty()) return confirmed_.front().read.started;
  if (!asked_.empty()) return asked_.front().started;
  if (!waiting_.empty()) return waiting_.front().started;
  return std::nullopt;
}

void ReadGate::LeaderChanged() {
  rounds_.clear();
  ForgetDistance();
  AskAgain();
}

void ReadGate::Expire(Instant now) {
  ExpireIn(waiting_, now);
  ExpireIn(asked_, now);
  // A round that is older than all remaining reads serves none of them.
  std::erase_if(rounds_, [this](const Round& round) {
    return asked_.empty() || round.number < asked_.front().round;
  });
  while (!confirmed_.empty() && confirmed_.front().read.started + options_.timeout <= now) {
    const Read read = std::move(confirmed_.front().read);
    confirmed_.pop_front();
    read.done(errors::TimedOutWaitingForApply());
  }
}

void ReadGate::FailAll(const Error& error) {
  rounds_.clear();
  Fail(asked_, error);
  Fail(waiting_, error);
  std::vector<Read> rest;
  for (Confirmed& confirmed : confirmed_) rest.push_back(std::move(confirmed.read));
  confirmed_.clear();
  Fail(rest, error);
  for (const Node::Done& read : std::exchange(serializable_, {})) read(error);
}

void ReadGate::Fail(std::vector<Read>& reads, const Error& error) {
  for (Read& read : std::exchange(reads, {})) read.done(error);
}

// Fails the reads that have waited too long. They stand in the order of their start.
void ReadGate::ExpireIn(std::vector<Read>& reads, Instant now) {
  const auto alive = std::find_if(reads.begin(), reads.end(), [&](const Read& read) {
    return read.started + options_.timeout > now;
  });
  if (alive == reads.begin()) return;
  std::vector<Read> expired(std::make_move_iterator(reads.begin()), std::make_move_iterator(alive));
  reads.erase(reads.begin(), alive);
  Fail(expired, errors::TimedOut());
}

}  // namespace quorate::server::node
