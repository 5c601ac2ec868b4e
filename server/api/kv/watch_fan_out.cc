#include "server/api/kv/watch_fan_out.h"

#include <algorithm>
#include <atomic>
#include <bit>
#include <cstdint>
#include <span>
#include <string>
#include <utility>

#include "foundation/base/mutex.h"
#include "server/api/kv/watch_output.h"
#include "server/api/kv/watch_response.h"
#include "server/watch/matcher.h"

namespace quorate::server::api {
namespace {

// A batch takes further revisions up to this size.
constexpr std::size_t kFanOutBatchBytes = std::size_t{256} << 10U;
constexpr std::size_t kUnsentBatchesMax = 16;

}  // namespace

struct WatchFanOut::Recipient {
  static constexpr std::int64_t kMember = INT64_MAX;

  bool is_member() const { return last_revision == kMember; }

  std::shared_ptr<rpc::Stream> stream;
  watch::StreamId stream_id = 0;
  std::int64_t watch_id = 0;
  bool allows_fragments = false;
  std::string user;
  std::atomic<std::int64_t> last_revision{kMember};  // the last one that it gets
  std::size_t unreported_bytes = 0;                  // on the network thread
};

// The loop changes a batch under its mutex, until the network thread closes it.
struct WatchFanOut::Batch {
  struct End {  // of one revision
    Revision revision;
    std::size_t events;
    std::size_t bytes;
  };

  void Close() {
    const MutexLock lock(mutex);
    is_closed = true;
  }
  bool IsClosed() {
    const MutexLock lock(mutex);
    return is_closed;
  }

  Mutex mutex;
  bool is_closed QUORATE_GUARDED_BY(mutex) = false;
  std::vector<std::shared_ptr<Recipient>> joining;
  std::vector<watch::EventBytes> events;
  std::vector<End> ends;
  budget::ReservationPtr memory;
  std::size_t reserved_bytes = 0;
};

// Sender: the network thread's part.
class WatchFanOut::Sender : public std::enable_shared_from_this<Sender> {
 public:
  explicit Sender(const Context& context) : context_(context) {}

  void Send(Batch& batch, net::EventLoop& loop) {
    batch.Close();
    recipients_.insert(recipients_.end(), batch.joining.begin(), batch.joining.end());
    const auto events = std::make_shared<const EventBatch>(EventBatch{0, std::move(batch.events)});
    const std::string header = context_.Header(batch.ends.back().revision);
    for (const auto& recipient : recipients_) {
      const Revision last{recipient->last_revision};
      const auto after = std::ranges::upper_bound(batch.ends, last, {}, &Batch::End::revision);
      if (after == batch.ends.begin()) continue;
      const Batch::End& end = *std::prev(after);
      const SharedEvents part{events, std::span(events->events).first(end.events), batch.memory};
      if (after == batch.ends.end()) {
        SendTo(*recipient, header, part, end.bytes);
      } else {
        SendTo(*recipient, context_.Header(end.revision), part, end.bytes);
      }
    }
    sent_revision_ = batch.ends.back().revision;
    last_batch_bytes_ = batch.ends.back().bytes;
    --unsent_batches;
    DropRemovedRecipients();
    // The sockets are written when the queued tasks have run.
    loop.Post([self = shared_from_this()] { self->ReportSlowStreams(); });
  }

  void DropRemovedRecipients() {
    std::erase_if(recipients_, [this](const auto& recipient) {
      if (recipient->last_revision > sent_revision_.value) return false;
      ReportLoad(*recipient);
      return true;
    });
  }

  std::atomic<std::size_t> unsent_batches{0};

 private:
  void SendTo(Recipient& to, std::string_view header, const SharedEvents& part, std::size_t bytes) {
    watch::Response response;
    response.watch_id = to.watch_id;
    response.fragment_allowed = to.allows_fragments;
    if (bytes <= kAlwaysCopiedBytes) {
      to.stream->Send(EncodeWatchResponse(header, response, part.events));
    } else {
      SendSharedEvents(*to.stream, context_.limits, header, response, part);
    }
    to.unreported_bytes += header.size() + bytes;
    if (to.unreported_bytes >= kReportedEventBytes) ReportLoad(to);
  }

  void ReportLoad(Recipient& to) const {
    if (to.unreported_bytes == 0) return;
    context_.usage->load.Record(net::EventLoop::Now(), {to.user, to.stream->remote_address()},
                                {.read_bytes = std::exchange(to.unreported_bytes, 0)}, {});
  }

  void ReportSlowStreams() {
    std::vector<std::shared_ptr<Recipient>> slow;
    for (const auto& recipient : recipients_) {
      if (recipient->stream->buffered_bytes() >= WatchOutput::kSmallBytes + last_batch_bytes_)
        slow.push_back(recipient);
    }
    if (slow.empty()) return;
    context_.OnLoop([slow = std::move(slow)](const State& state) {
      for (const auto& recipient : slow) {
        if (recipient->is_member()) state.hub->Separate(recipient->stream_id, recipient->watch_id);
      }
    });
  }

  const Context& context_;
  std::vector<std::shared_ptr<Recipient>> recipients_;
  Revision sent_revision_;
  std::size_t last_batch_bytes_ = 0;
};

WatchFanOut::WatchFanOut(const Context& context, std::shared_ptr<rpc::Stream> carrier)
    : context_(context),
      client_{.flow = context.node->NextRequestId()},
      carrier_(std::move(carrier)),
      sender_(std::make_shared<Sender>(context)) {}

// An open batch is queued before the watcher's last direct response, and would overtake it.
bool WatchFanOut::AdmitsWatchers() const {
  const std::shared_ptr<Batch> batch = last_batch_.lock();
  return batch == nullptr || batch->IsClosed();
}

void WatchFanOut::Add(watch::Sink& sink, const watch::Watcher& watcher) {
  auto recipient = std::make_shared<Recipient>();
  auto& client = dynamic_cast<ClientSink&>(sink);
  client.NoteSample(watcher.events);
  recipient->stream = client.stream();
  recipient->stream_id = watcher.stream;
  recipient->watch_id = watcher.id;
  recipient->allows_fragments = watcher.fragment;
  recipient->user = sink.user();
  joining_.push_back(recipient);
  recipients_.emplace(&watcher, std::move(recipient));
}

void WatchFanOut::Remove(const watch::Watcher& watcher) {
  recipients_.extract(&watcher).mapped()->last_revision = last_revision_.value;
  if (++removed_ < recipients_.size()) return;
  removed_ = 0;
  carrier_->RunInOrder([sender = sender_] { sender->DropRemovedRecipients(); });
}

bool WatchFanOut::Offer(Revision revision, const std::vector<watch::EventBytes>& events) {
  std::shared_ptr<Batch> batch = last_batch_.lock();
  if (batch == nullptr || !Append(*batch, revision, events)) {
    batch = std::make_shared<Batch>();
    if (sender_->unsent_batches >= kUnsentBatchesMax || !Append(*batch, revision, events))
      return false;
    batch->joining = std::exchange(joining_, {});
    last_batch_ = batch;
    ++sender_->unsent_batches;
    carrier_->RunInOrder(
        [sender = sender_, batch, &loop = carrier_->loop()] { sender->Send(*batch, loop); });
  }
  last_revision_ = revision;
  return true;
}

bool WatchFanOut::Append(Batch& batch, Revision revision,
                         const std::vector<watch::EventBytes>& events) {
  budget::ReservationPtr replaced;  // released without the lock
  const MutexLock lock(batch.mutex);
  if (batch.is_closed) return false;
  const std::size_t bytes = SizeOf(events) + (batch.ends.empty() ? 0 : batch.ends.back().bytes);
  if (!batch.ends.empty() && bytes > kFanOutBatchBytes) return false;
  if (bytes >= WatchOutput::kSmallBytes && bytes > batch.reserved_bytes) {
    // A transport that copies needs memory for each stream, which WatchOutput reserves.
    if (carrier_->memory_factor() > 1) return false;
    const std::size_t reserved = bytes > kFanOutBatchBytes ? bytes : std::bit_ceil(bytes);
    replaced = context_.memory.watch_events->TryReserve(client_, reserved);
    if (replaced == nullptr) return false;
    batch.memory.swap(replaced);
    batch.reserved_bytes = reserved;
  }
  batch.events.insert(batch.events.end(), events.begin(), events.end());
  batch.ends.push_back({revision, batch.events.size(), bytes});
  return true;
}

}  // namespace quorate::server::api
