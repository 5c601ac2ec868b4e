#include "server/api/range_stream.h"

#include <string>
#include <utility>

#include "foundation/base/etcd_errors.h"
#include "foundation/base/fields.h"
#include "proto/rpc.pb.h"
#include "server/api/budgeted_read.h"
#include "server/api/caller_identity.h"
#include "server/api/observed_call.h"
#include "server/apply/check.h"
#include "server/mvcc/range_task.h"

namespace quorate::server::api {
namespace {

// The approximate size of the rows in one message. Every client accepts messages of 4 MiB.
constexpr std::size_t kPageBytes = std::size_t{1} << 20;
// While a client has more than this to read, no further page is read for it.
constexpr std::size_t kUnreadPagesBytesMax = std::size_t{4} << 20;

Status CheckRangeStream(const etcdserverpb::RangeRequest& request) {
  using Request = etcdserverpb::RangeRequest;
  TRY(apply::CheckRange(request));
  const bool in_key_order =
      request.sort_order() == Request::NONE ||
      (request.sort_order() == Request::ASCEND && request.sort_target() == Request::KEY);
  if (!in_key_order) return errors::SortedRangeStream();
  if (request.min_mod_revision() != 0 || request.max_mod_revision() != 0 ||
      request.min_create_revision() != 0 || request.max_create_revision() != 0) {
    return errors::FilteredRangeStream();
  }
  return {};
}

// PageReader: reads one client's range. The request is updated to describe the remaining range.
class PageReader : public std::enable_shared_from_this<PageReader> {
 public:
  explicit PageReader(StreamPtr stream) : stream_(std::move(stream)) {}

  // On the stream's loop, before Begin.
  void NoteArrived(const std::string& request) {
    asked_ = request;
    began_ = net::EventLoop::Now();
  }

  void Begin(const State& state, etcdserverpb::RangeRequest request,
             const Result<auth::Caller>& known) {
    auto caller = Reidentify(state, *stream_, known);
    if (!caller.ok()) return stream_->Finish(std::move(caller).error());
    const Status allowed = state.auth_store().CheckAccess(
        *caller, auth::Access::kRead, KeyRange::FromEtcd(request.key(), request.range_end()));
    if (!allowed.ok()) return stream_->Finish(allowed);
    caller_ = std::move(*caller);
    request_ = std::move(request);
    request_.clear_sort_order();
    Continue(state);
  }

  void Drained(const State& state) {
    if (std::exchange(waits_, false)) Continue(state);
  }

 private:
  class Page final : public BudgetedRead {
   public:
    Page(const State& now, std::shared_ptr<PageReader> reader,
         std::unique_ptr<mvcc::RangeTask> task)
        : BudgetedRead(now, *reader->stream_, reader->caller_),
          reader_(std::move(reader)),
          task_(std::move(task)) {}

   private:
    Result<std::optional<std::size_t>> MeasureSort(mvcc::ReadBudget& slice) override {
      if (!TRY(task_->MeasureSort(slice))) return std::optional<std::size_t>();
      return std::optional(task_->sort_bytes());
    }

    Result<std::optional<Need>> Measure(mvcc::ReadBudget& slice) override {
      if (!TRY(task_->Measure(slice))) return std::optional<Need>();
      if (task_->bytes() > mvcc::kAnswerBytesMax) {
        return mvcc::AnswerTooLarge(task_->bytes(), mvcc::kAnswerBytesMax);
      }
      return std::optional(Need{.bytes = task_->bytes()});
    }
    Result<Progress> Write(mvcc::ReadBudget& slice) override {
      if (!TRY(task_->Write(slice, body_))) return Progress::kMore;
      if (auto memory = TakeMemory()) reader_->memory_ = std::move(memory);
      reader_->Take(state(), task_->Take(), std::move(body_));
      return Progress::kDone;
    }
    void Fail(Error error) override { reader_->stream_->Finish(std::move(error)); }

    const std::shared_ptr<PageReader> reader_;
    const std::unique_ptr<mvcc::RangeTask> task_;
    mvcc::Rope body_;
  };

  // A target without an order means ascending. Such a range cannot be continued at a key.
  bool is_sorted() const { return request_.sort_target() != etcdserverpb::RangeRequest::KEY; }

  // Begins the next page, unless the client has much to read already.
  void Continue(const State& state) {
    waits_ = stream_->buffered_bytes() > kUnreadPagesBytesMax;
    if (waits_ || stream_->cancelled()) return;
    mvcc::RangeQuery query = mvcc::RangeQuery::FromProto(request_);
    if (is_sorted()) {
      query.bytes_max = mvcc::kAnswerBytesMax;
    } else {
      query.page_bytes = kPageBytes;
    }
    auto page = state.store->StartRange(query);
    if (!page.ok()) return stream_->Finish(page.error());
    std::make_shared<Page>(state, shared_from_this(), std::move(*page))->Run();
  }

  void Take(const State& state, mvcc::RangeAnswer page, mvcc::Rope body) {
    // The caller's permissions can have changed since the stream began.
    const Status unchanged = state.auth_store().CheckUnchanged(caller_);
    if (!unchanged.ok()) return stream_->Finish(unchanged);
    if (revision_ == Revision{}) revision_ = page.revision;
    if (request_.revision() <= 0) request_.set_revision(revision_.value);
    if (is_sorted()) {
      rows_ = std::move(body);  // with `more` and the count
      return End(state);
    }
    count_ += page.count;
    if (request_.count_only()) return End(state);
    rows_ = std::move(body);
    if (!page.more) return End(state);
    request_.set_key(std::move(page.next));
    if (request_.limit() > 0 && request_.limit() == page.rows) {
      more_ = true;
      request_.set_count_only(true);  // of the keys beyond the limit
    } else {
      if (request_.limit() > 0) request_.set_limit(request_.limit() - page.rows);
      Send(state, std::exchange(rows_, {}));
    }
    state.OnLoop([self = shared_from_this()](const State& later) { self->Continue(later); });
  }

  void End(const State& state) {
    std::string header;
    fields::AppendText(header, 1, state.Header(revision_));
    rows_.Prepend(std::move(header));
    fields::AppendFlag(rows_.tail(), 3, more_);
    fields::AppendUnlessZero(rows_.tail(), 4, count_);
    Send(state, std::exchange(rows_, {}));
    NoteDuration(state, {*stream_, ReportedUser(caller_.user, *stream_), asked_, sent_bytes_, "",
                         true, began_, net::EventLoop::Now()});
    stream_->Finish({});
  }

  void Send(const State& state, mvcc::Rope response) {
    const load::KeyAccess access{
        request_.key(),
        request_.range_end(),
        {.reads = sent_bytes_ == 0 ? 1U : 0U, .read_bytes = response.size()}};
    state.usage.load.Record(net::EventLoop::Now(),
                            {ReportedUser(caller_.user, *stream_), stream_->remote_address()},
                            access.activity, {&access, 1});
    sent_bytes_ += response.size();
    std::string length;
    fields::AppendLength(length, 1, response.size());
    response.Prepend(std::move(length));
    stream_->SendFrom(std::make_shared<mvcc::Rope>(std::move(response)));
    if (memory_ != nullptr) stream_->Hold(std::exchange(memory_, nullptr));
  }

  const StreamPtr stream_;
  etcdserverpb::RangeRequest request_;
  std::string asked_;  // the request as it arrived
  std::chrono::steady_clock::time_point began_;
  std::size_t sent_bytes_ = 0;
  auth::Caller caller_;
  Revision revision_;              // of the store when the first page was read
  mvcc::Rope rows_;                // read, but not sent yet
  budget::ReservationPtr memory_;  // for rows_
  std::int64_t count_ = 0;
  bool more_ = false;
  bool waits_ = false;  // until the client has read more
};

}  // namespace

void RangeStream(const Context& context, const StreamPtr& stream) {
  const auto reader = std::make_shared<PageReader>(stream);
  const auto asked = std::make_shared<bool>(false);
  const std::weak_ptr<rpc::Stream> weak = stream;
  stream->OnMessage([&context, reader, asked, weak](const std::string& message) {
    const StreamPtr call = weak.lock();
    if (std::exchange(*asked, true) || call == nullptr) return;
    etcdserverpb::RangeRequest request;
    if (!request.ParseFromString(message)) return call->Finish(Malformed());
    if (Status good = CheckRangeStream(request); !good.ok()) return call->Finish(std::move(good));
    reader->NoteArrived(message);
    const auto consistency = ConsistencyOf(request.serializable());
    context.Read(consistency,
                 [&context, reader, call, request = std::move(request),
                  caller = Identify(context, *call)](Status status, const State* state) mutable {
                   if (status.ok()) return reader->Begin(*state, std::move(request), caller);
                   context.usage.reads_failed.fetch_add(1, std::memory_order_relaxed);
                   call->Finish(std::move(status));
                 });
  });
  stream->OnHalfClose([asked, weak] {
    const StreamPtr call = weak.lock();
    if (!*asked && call != nullptr) call->Finish(Error{Code::kInternal, "unexpected EOF"});
  });
  stream->OnDrained([&context, reader] {
    context.OnLoop([reader](const State& state) { reader->Drained(state); });
  });
}

}  // namespace quorate::server::api
