#include "server/node/batch_policy.h"

#include <algorithm>
#include <utility>

namespace quorate::server::node {
namespace {

// A leader stops gathering at this size, because a batch that large gains little from more.
constexpr std::size_t kGatheredBytesMax = 256 << 10;

// The next proposals wait at most this long until the batch before them is committed.
constexpr auto kGatherMax = std::chrono::milliseconds(10);

// If a commit takes this many times as long as a write, the followers are far away.
constexpr int kFarAway = 3;
// They are also far away if the fastest commit has taken this much longer than the fastest write.
// Load makes neither of these slower, and a slow disk does not hide the distance.
constexpr auto kDistantCommit = std::chrono::microseconds(1500);

// A batch that begins this soon after the one before was committed follows closely on it.
constexpr auto kClosely = std::chrono::milliseconds(2);

// A commit index that waits for the next append is sent on its own after this time.
constexpr auto kCommitNoticeWaitMax = std::chrono::milliseconds(5);

}  // namespace

// A write takes about as long with many entries as with one, here and on every follower. So while a
// write runs, the next proposals wait, and go out together; sent at once, they would wait for the
// disk instead. If the followers are close, the proposals even wait until the write is committed:
// then their append carries the new commit index, which needs no message of its own.
bool BatchPolicy::Gathering(Instant now, LogIndex committed, bool writes, std::size_t bytes) const {
  if (bytes >= kGatheredBytesMax) return false;
  if (writes) return true;
  const bool is_close =
      commit_took_ < kFarAway * write_took_ && fastest_commit_ - fastest_write_ < kDistantCommit;
  return committed < batch_end_ && is_close && now - batch_at_ < kGatherMax;
}

void BatchPolicy::NoteBatch(Instant now, bool leads, LogIndex committed, LogIndex last) {
  const bool has_appended = std::exchange(last_, last) < last;
  if (!leads) {
    batch_end_ = LogIndex{};
    return ForgetDistance();
  }
  if (batch_end_.value != 0 && committed >= batch_end_) {
    commit_took_ = now - batch_at_;
    if (is_timed_ && write_took_.count() > 0) {
      fastest_commit_ = std::min(fastest_commit_, commit_took_);
      fastest_write_ = std::min(fastest_write_, write_took_);
    }
    batch_end_ = LogIndex{};
    settled_at_ = now;
  }
  if (batch_end_.value == 0 && last > committed) {
    batch_end_ = last;
    batch_at_ = now;
    is_timed_ = has_appended;
    close_batches_ = now - settled_at_ <= kClosely ? close_batches_ + 1 : 0;
    if (delays_commit_notice_) {
      close_batches_needed_ = std::max(close_batches_needed_ - 1, kCloseBatchesMin);
    }
  }
}

// When writes follow closely on each other, the next append carries the commit index: a message of
// its own would only wake every follower once more. The index does not wait if a follower forwards
// proposals or reads, because a client there may wait for it. A client may also write again only
// when a watcher on a follower has seen its last write; each such wrong guess doubles the number of
// close batches that are needed for the next guess.
bool BatchPolicy::DelaysCommitNotice(Instant now, bool leads, bool awaited) {
  if (awaited) close_batches_ = 0;
  const bool delays = leads && batch_end_.value == 0 && close_batches_ >= close_batches_needed_ &&
                      now < settled_at_ + kCommitNoticeWaitMax;
  if (delays_commit_notice_ && !delays && batch_end_.value == 0) {
    close_batches_ = 0;
    close_batches_needed_ = std::min(2 * close_batches_needed_, kCloseBatchesMax);
  }
  delays_commit_notice_ = delays;
  return delays;
}

std::optional<BatchPolicy::Instant> BatchPolicy::commit_notice_due() const {
  if (!delays_commit_notice_) return std::nullopt;
  return settled_at_ + kCommitNoticeWaitMax;
}

}  // namespace quorate::server::node
