#include "server/api/kv/range_stream.h"

#include <functional>
#include <string>
#include <utility>

#include "foundation/base/etcd_errors.h"
#include "foundation/base/fields.h"
#include "proto/rpc.pb.h"
#include "server/api/admission/observed_call.h"
#include "server/api/audit.h"
#include "server/api/caller_identity.h"
#include "server/api/kv/call_recipient.h"
#include "server/api/kv/client_read.h"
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

// Cursor: how far a stream has come.
struct Cursor {
  etcdserverpb::RangeRequest rest;  // the remaining range
  Revision revision;                // of the store when the first page was read
  std::int64_t count = 0;
  bool ended = false;
};

// Page: describes the next message, and advances its own copy of the cursor.
class Page {
 public:
  Page(const State& state, std::shared_ptr<Cursor> cursor)
      : state_(state), cursor_(std::move(cursor)), view_(state.store->view()) {}

  Result<bool> Describe(apply::ResponseTask& response, mvcc::ReadBudget& budget) {
    if (rows_ == nullptr) TRY(Start());
    if (!is_sorted() && !TRY(Measure(budget))) return false;
    cursor_->ended = is_sorted() || !rows_->answer().more || beyond_limit_ != nullptr;
    if (!is_sorted()) AdvanceCursor();
    response.Open(1);
    if (cursor_->ended) fields::AppendText(response.fields(), 1, state_.Header(cursor_->revision));
    response.Add(std::move(rows_));  // a sorted range adds `more` and the count itself
    fields::AppendFlag(response.fields(), 3, beyond_limit_ != nullptr);
    if (cursor_->ended) fields::AppendUnlessZero(response.fields(), 4, cursor_->count);
    response.Close();
    return true;
  }

 private:
  // A target without an order means ascending. Such a range cannot be continued at a key.
  bool is_sorted() const { return cursor_->rest.sort_target() != etcdserverpb::RangeRequest::KEY; }

  Status Start() {
    if (cursor_->revision == Revision{}) cursor_->revision = view_.revision();
    if (cursor_->rest.revision() <= 0) cursor_->rest.set_revision(view_.revision().value);
    mvcc::RangeQuery query = mvcc::RangeQuery::FromProto(cursor_->rest);
    query.bytes_max = mvcc::kAnswerBytesMax;
    if (!is_sorted()) query.page_bytes = kPageBytes;
    rows_ = TRY(state_.store->StartRange(query));
    rows_->MeasureExactly();
    return {};
  }

  Result<bool> Measure(mvcc::ReadBudget& budget) {
    if (!TRY(rows_->Measure(budget))) return false;
    const mvcc::RangeAnswer& page = rows_->answer();
    if (!page.more || page.rows != cursor_->rest.limit()) return true;
    if (beyond_limit_ == nullptr) {
      mvcc::RangeQuery query = mvcc::RangeQuery::FromProto(cursor_->rest);
      query.key = page.next;
      query.count_only = true;
      beyond_limit_ = TRY(state_.store->StartRange(query, view_));
    }
    return beyond_limit_->Measure(budget);
  }

  void AdvanceCursor() {
    const mvcc::RangeAnswer& page = rows_->answer();
    cursor_->count += page.count + (beyond_limit_ == nullptr ? 0 : beyond_limit_->answer().count);
    cursor_->rest.set_key(page.next);
    if (cursor_->rest.limit() > 0) cursor_->rest.set_limit(cursor_->rest.limit() - page.rows);
  }

  const State& state_;
  const std::shared_ptr<Cursor> cursor_;
  const mvcc::ReadView view_;
  std::unique_ptr<mvcc::RangeTask> rows_;
  std::unique_ptr<mvcc::RangeTask> beyond_limit_;  // counts the keys that the limit leaves out
};

// PageReader: reads one client's range.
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
    const KeyRange keys = KeyRange::FromEtcd(request.key(), request.range_end());
    const Status allowed = caller.ok()
                               ? state.auth_store().CheckAccess(*caller, auth::Access::kRead, keys)
                               : caller.error();
    if (!allowed.ok()) {
      Audit(state, *stream_, caller, allowed, asked_);
      return stream_->Finish(allowed);
    }
    caller_ = std::move(*caller);
    cursor_.rest = std::move(request);
    cursor_.rest.clear_sort_order();
    Continue(state);
  }

  void Drained(const State& state) {
    if (std::exchange(waits_, false)) Continue(state);
  }

 private:
  class PageRecipient final : public CallRecipient<rpc::Stream> {
   public:
    PageRecipient(const State& state, const std::shared_ptr<PageReader>& reader)
        : CallRecipient(state, reader->stream_, reader->caller_), reader_(reader) {}

    void Send(std::string response) override {
      const std::size_t bytes = response.size();
      call_->Send(std::move(response));
      reader_->PageSent(state_, bytes);
    }
    void SendPart(std::size_t total, const std::shared_ptr<ByteSource>& part) override {
      page_bytes_ += part->size();
      call_->SendPart(total, part);
      if (page_bytes_ == total) reader_->PageSent(state_, total);
    }
    void Fail(Error error) override { call_->Finish(std::move(error)); }

   private:
    const std::shared_ptr<PageReader> reader_;
    std::size_t page_bytes_ = 0;
  };

  // Begins the next page, unless the client has much to read already.
  void Continue(const State& state) {
    waits_ = stream_->buffered_bytes() > kUnreadPagesBytesMax;
    if (waits_ || stream_->cancelled()) return;
    const auto start = [this, &state] {  // the recipient keeps this reader alive
      next_ = std::make_shared<Cursor>(cursor_);
      auto response = std::make_unique<apply::ResponseTask>();
      response->DescribeInSteps(
          std::bind_front(&Page::Describe, std::make_shared<Page>(state, next_)));
      return response;
    };
    reads::ServeResponse(ReadingMember(state), start,
                         std::make_unique<PageRecipient>(state, shared_from_this()));
  }

  void PageSent(const State& state, std::size_t bytes) {
    const std::string_view user = ReportedUser(caller_.user, *stream_);
    const load::KeyAccess access{cursor_.rest.key(),
                                 cursor_.rest.range_end(),
                                 {.reads = sent_bytes_ == 0 ? 1U : 0U, .read_bytes = bytes}};
    state.usage->load.Record(net::EventLoop::Now(), {user, stream_->remote_address()},
                             access.activity, {&access, 1});
    sent_bytes_ += bytes;
    cursor_ = *next_;
    if (!cursor_.ended)
      return state.OnLoop(
          [self = shared_from_this()](const State& later) { self->Continue(later); });
    NoteDuration(state,
                 {*stream_, user, asked_, sent_bytes_, "", true, began_, net::EventLoop::Now()});
    stream_->Finish({});
  }

  const StreamPtr stream_;
  Cursor cursor_;
  std::shared_ptr<Cursor> next_;  // after the page that is being read
  std::string asked_;             // the request as it arrived
  std::chrono::steady_clock::time_point began_;
  std::size_t sent_bytes_ = 0;
  auth::Caller caller_;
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
    ReadForClient(context, *call, consistency,
                  [&context, reader, call, request = std::move(request),
                   caller = Identify(context, *call)](Status status, const State* state) mutable {
                    if (status.ok()) return reader->Begin(*state, std::move(request), caller);
                    context.usage->reads_failed.fetch_add(1, std::memory_order_relaxed);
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
