#include "backup/archive/archive_copier.h"

#include <algorithm>
#include <utility>

#include "backup/archive/archive_catalog.h"
#include "backup/archive/copy_archive.h"
#include "backup/snapshot/catalog.h"

namespace quorate::backup::archive {
namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

constexpr std::chrono::hours kCompareInterval{1};
constexpr milliseconds kPollInterval{1000};  // maximum delay of a scheduled comparison

// "ns/db/uid" for "ns/db/uid/archive/cafe-1/current.json"
std::string ClusterFolderOf(const std::string& key) {
  return snapshot::FolderAbove(snapshot::FolderAbove(snapshot::FolderAbove(key)));
}

}  // namespace

ArchiveCopier::ArchiveCopier(objectstore::ObjectStore& from, objectstore::ObjectStore& to,
                             CopierOptions options, const io::Clock& clock)
    : from_(from),
      to_(to),
      options_(options),
      clock_(clock),
      limiter_(options.bytes_per_second, clock,
               [this](milliseconds wait) { return WaitUnlessStopped(wait); }),
      pause_(options.pause_min) {
  for (objectstore::ObjectStore* store : {&from_, &to_}) {
    store->WaitBy([this](milliseconds wait) { return WaitUnlessStopped(wait); });
  }
  thread_ = std::thread([this] { Work(); });
}

ArchiveCopier::~ArchiveCopier() {
  Finish(milliseconds(0));
}

void ArchiveCopier::RequestComparison() {
  {
    const MutexLock lock(mutex_);
    comparison_due_ = true;
  }
  changed_.notify_all();
}

void ArchiveCopier::Enqueue(const std::string& key, snapshot::ArchiveTime until) {
  {
    const MutexLock lock(mutex_);
    folder_ = ClusterFolderOf(key);
    newest_ = until;
    if (!queue_.empty() && queue_.back().key == key) {  // the object was overwritten
      queue_.back().until = until;
    } else if (queue_.size() < options_.names_max) {
      queue_.push_back({key, until});
    } else {
      queue_.clear();
      comparison_due_ = true;
    }
  }
  changed_.notify_all();
}

CopyProgress ArchiveCopier::progress() const {
  const MutexLock lock(mutex_);
  return progress_;
}

void ArchiveCopier::Finish(milliseconds timeout) {
  if (!thread_.joinable()) return;
  {
    const MutexLock lock(mutex_);
    end_ = steady_clock::now() + timeout;
  }
  changed_.notify_all();
  thread_.join();
}

void ArchiveCopier::Work() {
  while (WaitForWork()) RecordResult(DoNext());
}

bool ArchiveCopier::WaitForWork() {
  const MutexLock lock(mutex_);
  while (true) {
    const bool due = newest_ && (comparison_due_ || clock_.Now() >= compare_at_);
    const bool ready = (due || !queue_.empty()) && clock_.Now() >= resume_at_;
    if (end_ && (!ready || steady_clock::now() >= *end_)) return false;
    if (ready) return true;
    changed_.wait_for(mutex_, kPollInterval);
  }
}

Status ArchiveCopier::DoNext() {
  QueuedObject next;
  std::string folder;
  {
    const MutexLock lock(mutex_);
    if (comparison_due_) compare_at_ = {};
    comparison_due_ = false;
    folder = folder_;
    if (clock_.Now() >= compare_at_) {
      next.until = *newest_;
      queue_.clear();  // the comparison finds them
    } else {
      next = std::move(queue_.front());
      queue_.pop_front();
    }
  }
  const Status done = next.key.empty() ? Compare(folder) : Send(next.key);
  const MutexLock lock(mutex_);
  if (done.ok()) progress_.complete_until = next.until;
  if (!done.ok() && !next.key.empty()) queue_.push_front(std::move(next));
  return done;
}

Status ArchiveCopier::Compare(const std::string& folder) {
  const CopyTrim trim{std::chrono::floor<milliseconds>(clock_.WallNow()), options_.keep_for};
  const CopiedArchive copied = TRY(CopyArchive(from_, folder, to_, limiter_, trim));
  compare_at_ = clock_.Now() + kCompareInterval;
  const MutexLock lock(mutex_);
  progress_.damaged = copied.damaged.empty() ? "" : copied.damaged.front();
  progress_.segments += copied.segments;
  return {};
}

Status ArchiveCopier::Send(const std::string& key) {
  const auto sent = SendArchived(from_, key, to_, limiter_);
  if (!sent.ok() && sent.error().code != Code::kDataLoss) return sent.error();
  const MutexLock lock(mutex_);
  if (!sent.ok()) progress_.damaged = sent.error().message;
  if (sent.ok() && *sent) ++progress_.segments;
  return {};
}

void ArchiveCopier::RecordResult(const Status& done) {
  if (done.ok()) {
    pause_ = options_.pause_min;
    resume_at_ = {};
  } else {
    resume_at_ = clock_.Now() + pause_;
    pause_ = std::min(pause_ * 2, options_.pause_max);
  }
  const MutexLock lock(mutex_);
  progress_.problem = done.ok() ? "" : done.error().message;
}

bool ArchiveCopier::WaitUnlessStopped(milliseconds wait) {
  const auto until = steady_clock::now() + wait;
  const MutexLock lock(mutex_);
  while (true) {
    const auto now = steady_clock::now();
    if (end_ && now >= *end_) return true;
    if (now >= until) return false;
    changed_.wait_until(mutex_, end_ ? std::min(until, *end_) : until);
  }
}

}  // namespace quorate::backup::archive
