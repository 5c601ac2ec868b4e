#include "server/raft/read_index.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "foundation/base/bytes.h"
#include "server/raft/quorum.h"

namespace quorate::server::raft {

void ReadIndexQueue::Add(ReadRequest request, LogIndex commit) {
  if (batches_.empty() || batches_.back().sent) {
    batches_.push_back({next_number_++, commit, false, {}, {}});
  }
  Batch& batch = batches_.back();
  batch.index = std::max(batch.index, commit);
  batch.requests.push_back(std::move(request));
  ++size_;
}

bool ReadIndexQueue::NeedsRound() const {
  if (batches_.empty() || batches_.back().sent) return false;
  if (batches_.size() == 1) return true;
  const auto asks_again = [this](const Batch& sent) {
    const std::vector<ReadRequest>& unsent = batches_.back().requests;
    return std::ranges::find_first_of(sent.requests, unsent, {}, &ReadRequest::from,
                                      &ReadRequest::from) != sent.requests.end();
  };
  return std::any_of(std::next(batches_.rbegin()), batches_.rend(), asks_again);
}

std::string ReadIndexQueue::RoundContext() {
  std::string context;
  if (batches_.empty()) return context;
  batches_.back().sent = true;
  AppendBigEndian64(context, batches_.back().number);
  return context;
}

std::vector<ReadIndexQueue::Ready> ReadIndexQueue::Answer(MemberId from, std::string_view context,
                                                          MemberId self,
                                                          const std::vector<MemberId>& voters) {
  std::vector<Ready> ready;
  if (context.size() != 8) return ready;
  const std::uint64_t number = ReadBigEndian64(context);
  const auto named = std::find_if(batches_.begin(), batches_.end(),
                                  [&](const Batch& batch) { return batch.number == number; });
  if (named == batches_.end() || !named->sent) return ready;
  auto& answered = named->answered;
  if (std::find(answered.begin(), answered.end(), from) == answered.end()) {
    answered.push_back(from);
  }
  const auto counts = std::count_if(voters.begin(), voters.end(), [&](MemberId voter) {
    return voter == self || std::find(answered.begin(), answered.end(), voter) != answered.end();
  });
  if (static_cast<std::size_t>(counts) < Majority(voters.size())) return ready;
  while (!batches_.empty() && batches_.front().number <= number) {
    Batch& batch = batches_.front();
    size_ -= batch.requests.size();
    for (ReadRequest& request : batch.requests) ready.push_back({batch.index, std::move(request)});
    batches_.pop_front();
  }
  return ready;
}

}  // namespace quorate::server::raft
