#include "server/api/admission/observed_call.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "foundation/base/duration.h"
#include "foundation/base/log.h"
#include "server/api/audit.h"
#include "server/load/key_prefix.h"
#include "server/load/request_text.h"

namespace quorate::server::api {
namespace {

using load::RequestKind;

// Locks and elections wait by design.
bool IsTimed(std::string_view path) {
  return path != "/v3lockpb.Lock/Lock" && path != "/v3electionpb.Election/Campaign";
}

void ListAsSlow(const Context& context, const EndedRequest& ended, const std::string& text) {
  const std::string_view path = ended.call.path();
  quoratepb::SlowRequest slow;
  slow.set_seconds(std::chrono::duration<double>(ended.ended - ended.began).count());
  slow.set_method(std::string(path.substr(path.rfind('/') + 1)));
  slow.set_request(text);
  slow.set_user(std::string(ended.user.substr(0, load::kNameBytesMax)));
  slow.set_client(ended.call.remote_address());
  slow.set_response_bytes(ended.response_bytes);
  slow.set_error(std::string(ended.error.substr(0, load::kNameBytesMax)));
  context.usage->load.RecordSlow(ended.ended, std::move(slow));
}

std::vector<log::Field> StatsOf(const EndedRequest& ended, const std::string& text) {
  return {{"time spent", FormatDuration(ended.ended - ended.began)},
          {"remote", ended.call.remote_address()},
          {"user", ended.user},
          {"response type", ended.call.path()},
          {"request size", ended.request.size()},
          {"response size", ended.response_bytes},
          {"request content", text}};
}

void WarnOfSlowRead(const Context& context, const EndedRequest& ended, const std::string& text) {
  ++context.usage->slow_reads;
  std::vector<log::Field> fields = {
      {"took", FormatDuration(ended.ended - ended.began)},
      {"expected-duration", FormatDuration(context.limits.warning_apply_duration)},
      {"prefix", ended.call.path().ends_with("Txn") ? "read-only txn " : "read-only range "},
      {"request", text},
      {"response", "size:" + std::to_string(ended.response_bytes)}};
  if (!ended.error.empty()) fields.emplace_back("error", ended.error);
  context.usage->slow_read_warnings.Write(ended.ended, log::Level::kWarn,
                                          "apply request took too long", std::move(fields));
}

class ObservedCall final : public rpc::UnaryCall {
 public:
  ObservedCall(const Context& context, RequestKind kind, std::shared_ptr<rpc::UnaryCall> call)
      : context_(context), kind_(kind), call_(std::move(call)) {}

  std::string_view path() const override { return call_->path(); }
  std::string_view metadata(std::string_view name) const override { return call_->metadata(name); }
  bool has_metadata(std::string_view name) const override { return call_->has_metadata(name); }
  std::optional<std::chrono::steady_clock::time_point> deadline() const override {
    return call_->deadline();
  }
  const std::string& remote_address() const override { return call_->remote_address(); }
  const std::optional<tls::TlsPeer>& tls() const override { return call_->tls(); }
  net::EventLoop& loop() const override { return call_->loop(); }
  bool cancelled() const override { return call_->cancelled(); }
  void OnCancel(std::function<void()> cancelled) override { call_->OnCancel(std::move(cancelled)); }
  void Hold(const budget::ReservationPtr& memory) override { call_->Hold(memory); }
  void NoteUser(std::string_view user) const override {
    if (user_.empty()) user_ = user;
  }

  std::string& request() override { return call_->request(); }

  void Reply(std::string message) override {
    End(message, message.size(), {});
    call_->Reply(std::move(message));
  }
  void ReplyPart(std::size_t total, const std::shared_ptr<ByteSource>& part) override {
    replied_bytes_ += part->size();
    if (replied_bytes_ == total) End("", total, {});
    call_->ReplyPart(total, part);
  }
  void Fail(Error error) override {
    End("", 0, error);
    call_->Fail(std::move(error));
  }
  void Refuse(Error error) override {
    End("", 0, error);
    call_->Refuse(std::move(error));
  }

  // A read that its client has given up on is dropped without a response. Those are the slowest.
  ~ObservedCall() override {
    if (!ended_.load(std::memory_order_relaxed) && call_->cancelled())
      End("", 0, Error{Code::kCancelled, "context canceled"});
  }
  ObservedCall(const ObservedCall&) = delete;
  ObservedCall& operator=(const ObservedCall&) = delete;

 private:
  void End(std::string_view response, std::size_t response_bytes, const Status& result) {
    if (ended_.exchange(true, std::memory_order_relaxed)) return;
    const std::string_view request = call_->request();
    if (!result.ok() || (kind_ != RequestKind::kRange && kind_ != RequestKind::kPut)) {
      Audit(context_, AuditCallerOf(user_, tls(), remote_address()),
            {path(), request, response, result});
    }
    if (kind_ == RequestKind::kDiagnostic) return;  // `top` does not report itself
    const auto now = net::EventLoop::Now();
    const std::string_view error = result.ok() ? std::string_view() : result.error().message;
    thread_local std::vector<load::KeyAccess> keys;
    keys.clear();
    // A failed transaction may be malformed, and its branch is unknown.
    if (error.empty() || kind_ != RequestKind::kTxn) {
      load::AppendKeys(kind_, {request, response, response_bytes}, keys);
    }
    const auto writes = [](const load::KeyAccess& access) { return access.activity.writes > 0; };
    const bool is_write = kind_ == RequestKind::kOtherWrite || std::ranges::any_of(keys, writes) ||
                          (kind_ == RequestKind::kTxn && !error.empty());
    const std::string_view user = ReportedUser(user_, *call_);
    context_.usage->load.Record(now, {user, call_->remote_address()},
                                {.reads = is_write ? 0U : 1U,
                                 .writes = is_write ? 1U : 0U,
                                 .read_bytes = response_bytes,
                                 .written_bytes = is_write ? request.size() : 0},
                                keys);
    if (kind_ == RequestKind::kRange) {
      (error.empty() ? context_.usage->ranges : context_.usage->failed_ranges)
          .Observe(now - began_);
    }
    const bool is_read = !is_write && kind_ != RequestKind::kOtherRead;
    NoteDuration(context_, {*call_, user, request, response_bytes, error, is_read, began_, now});
  }

  const Context& context_;
  const RequestKind kind_;
  const std::shared_ptr<rpc::UnaryCall> call_;
  const std::chrono::steady_clock::time_point began_ = net::EventLoop::Now();
  mutable std::string user_;
  std::size_t replied_bytes_ = 0;
  std::atomic<bool> ended_ = false;
};

}  // namespace

std::shared_ptr<rpc::UnaryCall> Observe(const Context& context, RequestKind kind,
                                        std::shared_ptr<rpc::UnaryCall> call) {
  return std::make_shared<ObservedCall>(context, kind, std::move(call));
}

std::string_view ReportedUser(std::string_view user, const rpc::Call& call) {
  return user.empty() && call.tls() ? call.tls()->common_name : user;
}

void NoteDuration(const Context& context, const EndedRequest& ended) {
  const std::chrono::nanoseconds took = ended.ended - ended.began;
  const bool is_listed = context.usage->load.IsAmongSlowest(took);
  const bool is_slow = took > context.limits.warning_unary_request_duration;
  const bool is_slow_read = ended.is_read && took > context.limits.warning_apply_duration;
  const bool debug = log::IsEnabled(log::Level::kDebug);
  if (!(is_listed || is_slow || is_slow_read || debug) || !IsTimed(ended.call.path())) return;
  const std::string text = load::DescribeRequest(ended.call.path(), ended.request);
  if (is_listed) ListAsSlow(context, ended, text);
  if (is_slow_read) WarnOfSlowRead(context, ended, text);
  if (debug) {  // every request, without the rate limit
    log::Write(is_slow ? log::Level::kWarn : log::Level::kDebug, "request stats",
               StatsOf(ended, text));
  } else if (is_slow) {
    context.usage->slow_request_warnings.Write(ended.ended, log::Level::kWarn, "request stats",
                                               StatsOf(ended, text));
  }
}

}  // namespace quorate::server::api
