#include "server/api/admission/leader_watch.h"

#include <utility>

#include "server/api/admission/draining.h"

namespace quorate::server::api {

void LeaderWatch::Register(const std::shared_ptr<rpc::Stream>& stream, End end) {
  if (stream->metadata("hasleader") != "true") return;
  MutexLock lock(mutex_);
  if (streams_.size() >= prune_at_) {
    std::erase_if(streams_, [](const Watched& watched) { return watched.stream.expired(); });
    prune_at_ = 2 * streams_.size();
  }
  streams_.push_back({stream, std::move(end)});
}

bool LeaderWatch::RefusesStreams(const Context& context) {
  return context.node->leader() == MemberId{} &&
         *context.polls_without_leader >= kPollsUntilRefusal;
}

void LeaderWatch::Poll() {
  std::vector<Watched> ended;
  {
    MutexLock lock(mutex_);
    if (context_.node->leader() != MemberId{}) {
      *context_.polls_without_leader = 0;
      return;
    }
    if (++*context_.polls_without_leader < kPollsWithoutLeaderMax) return;
    ended.swap(streams_);
  }
  const fitness::Verdict verdict = context_.fitness->verdict();
  for (const Watched& watched : ended) {
    // "no leader" is final for a client. If it may find a leader elsewhere, it gets to try that.
    const auto stream = watched.stream.lock();
    const auto reason = stream != nullptr ? ReasonToMove(verdict, *stream) : std::nullopt;
    watched.end(reason.value_or(errors::NoLeader()));
  }
}

}  // namespace quorate::server::api
