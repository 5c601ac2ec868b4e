#include "foundation/etcdclient/grpc_client.h"

#include <grpc/support/time.h>
#include <grpcpp/generic/generic_stub.h>
#include <grpcpp/grpcpp.h>
#include <grpcpp/impl/codegen/proto_utils.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "foundation/base/etcd_errors.h"
#include "foundation/etcdclient/connection.h"
#include "foundation/etcdclient/outage.h"
#include "foundation/etcdclient/retry.h"
#include "foundation/etcdclient/unfit.h"

namespace quorate::etcdclient {
namespace {

using google::protobuf::MessageLite;
using std::chrono::milliseconds;

constexpr int kAuthChangesMax = 20;
constexpr milliseconds kPauseFirst{25};  // between two rounds over all endpoints; doubled each time
constexpr milliseconds kPauseMax{200};
constexpr milliseconds kAskPauseMax{10};  // between two checks whether names have been resolved
constexpr const char* kBroken =
    ": the connection ended before the answer; a write may or may not have happened, so "
    "read before writing again";
// For the server's metrics, which count calls by version.
constexpr const char* kApiVersion = "3.6.0";

// Whether the error comes from the server, or from the caller's own deadline or cancellation. Other
// errors concern the connection.
bool FromServer(const Error& error) {
  return error.code != Code::kUnavailable || error.message.starts_with("etcdserver: ") ||
         error.message.starts_with("quorate: ") || IsFromUnfitMember(error);
}

Error TimedOut(const Error& last) {
  return Annotate({Code::kDeadlineExceeded, last.message}, "context deadline exceeded");
}

}  // namespace

// Deadline: the time by which the whole call must be over.
class GrpcClient::Deadline {
 public:
  explicit Deadline(milliseconds timeout)
      : endless_(timeout.count() == 0),
        end_(endless_ ? gpr_inf_future(GPR_CLOCK_MONOTONIC)
                      : gpr_time_add(gpr_now(GPR_CLOCK_MONOTONIC),
                                     gpr_time_from_millis(timeout.count(), GPR_TIMESPAN))) {}

  gpr_timespec end() const { return end_; }
  // The remaining time, but at most `longest` and never negative.
  milliseconds Left(milliseconds longest) const {
    if (endless_) return longest;
    const auto left = gpr_time_to_millis(gpr_time_sub(end_, gpr_now(GPR_CLOCK_MONOTONIC)));
    return std::clamp(milliseconds(left), milliseconds(0), longest);
  }
  bool Passed() const { return Left(milliseconds(1)).count() == 0; }

 private:
  bool endless_;
  gpr_timespec end_;
};

struct GrpcClient::Attempt {
  std::shared_ptr<grpc::Channel> channel;
  const Deadline& deadline;
  const std::function<void()>& avoid;  // makes later calls begin with another endpoint
};

GrpcClient::GrpcClient(Options options)
    : options_(std::move(options)), endpoints_(options_.endpoints), token_(options_.token) {}

GrpcClient::~GrpcClient() = default;

Status GrpcClient::Unary(const Method& method, const MessageLite& request, MessageLite& response,
                         const CallOptions& options) {
  return TryEndpoints(method, options, [&](const Attempt& attempt) {
    return CallOnce(attempt, method, MakeMetadata(options), request, response);
  });
}

Result<std::unique_ptr<Stream>> GrpcClient::Open(const Method& method, const CallOptions& options) {
  std::unique_ptr<Stream> stream;
  // With a stream, the server would refuse an old token only after the stream is open, when it is
  // too late to begin again. So always get a new token.
  if (!options_.user.empty()) DropToken();
  const Status done = TryEndpoints(method, options, [&](const Attempt& attempt) -> Status {
    stream = TRY(OpenStream(attempt.channel, method, MakeMetadata(options), attempt.avoid));
    return {};
  });
  if (!done.ok()) return done.error();
  return stream;
}

std::vector<std::string> GrpcClient::endpoints() const {
  const MutexLock lock(mutex_);
  return endpoints_;
}

void GrpcClient::SetEndpoints(std::vector<std::string> endpoints) {
  const MutexLock lock(mutex_);
  std::erase_if(dialers_, [&](const auto& known) {
    return std::find(endpoints.begin(), endpoints.end(), known.first) == endpoints.end();
  });
  endpoints_ = std::move(endpoints);
  *preferred_ = 0;
}

Result<std::string> GrpcClient::LogIn(const CallOptions& options) {
  if (options_.user.empty()) return options_.token;
  DropToken();
  // An attempt gets a token before anything else, so there is nothing left to do.
  TRY(TryEndpoints(kAuthenticate, options, [](const Attempt&) { return Status(); }));
  const MutexLock lock(mutex_);
  return token_;
}

Status GrpcClient::TryEndpoints(const Method& method, const CallOptions& options,
                                const std::function<Status(const Attempt&)>& attempt) {
  const Deadline deadline(options.timeout.value_or(options_.call_timeout));
  const bool pinned = !options.endpoint.empty();
  const auto candidates = pinned ? std::vector{options.endpoint} : endpoints();
  if (candidates.empty()) return Error{Code::kInvalidArgument, "no endpoint is known"};
  bool may_authenticate = !options_.user.empty();
  int auth_changes_left = options_.token.empty() ? kAuthChangesMax : 0;  // a given token stays old
  Error last{Code::kUnavailable, "no endpoint was tried"};
  bool tried = false;
  const milliseconds dial_timeout = std::max(options_.dial_timeout, milliseconds(1));
  for (milliseconds pause = kPauseFirst;; pause = std::min(pause * 2, kPauseMax)) {
    Round round = MakeRound(candidates, pinned ? 0 : preferred_->load());
    Deadline dialing(dial_timeout);
    // After a failure, endpoints that are still connecting are left to the next round, if there is
    // one. A silent one would otherwise delay the retry on a member that has recovered meanwhile.
    for (bool waits = true; !round.empty();) {
      const milliseconds patience = waits ? dialing.Left(options_.dial_timeout) : milliseconds(0);
      const Round::Choice choice = round.Await(deadline.Left(patience));
      const std::size_t index = choice.index;
      if (!waits && choice.connected == Connected::kPending) {
        round.Remove(index);
        continue;
      }
      if (!pinned) *preferred_ = index;
      bool sent = false;
      const auto avoid = [preferred = preferred_, pinned, index, count = candidates.size()] {
        std::size_t expected = index;
        if (!pinned) preferred->compare_exchange_strong(expected, (index + 1) % count);
      };
      Status done = TryOne(candidates[index], choice.connected, deadline, avoid, sent, attempt);
      if (done.ok()) return {};
      const Code code = done.error().code;
      if (code == Code::kUnavailable || code == Code::kDeadlineExceeded) avoid();
      // If the deadline has cut off a further attempt, the error of the one before says more. But a
      // write that was sent must not be reported as refused.
      const bool cut_off = code == Code::kDeadlineExceeded || (!sent && deadline.Passed());
      if (tried && cut_off && (method.repeatable || !sent)) return TimedOut(last);
      tried = true;
      // Users or roles changed while the request was on its way, so it was refused without effect.
      if (done.error().message == errors::kAuthOldRevision && auth_changes_left-- > 0) {
        DropToken();
        continue;
      }
      const AfterFailure next = Decide(method, done.error(), sent, may_authenticate);
      last = done.error();
      if (next == AfterFailure::kGiveUp) return last;
      if (next == AfterFailure::kNewToken) {
        may_authenticate = false;
        DropToken();
        continue;
      }
      if (deadline.Passed()) break;
      round.Remove(index);
      waits = options.one_round;
      // The others may not have been dialed while this one was connected.
      if (choice.connected == Connected::kYes) dialing = Deadline(dial_timeout);
    }
    if (options.one_round) {
      if (!method.repeatable) last.reason = kReasonNotSent;  // Decide gives up on one that was sent
      return last;
    }
    Pause(deadline.Left(pause));
    if (deadline.Passed()) break;
  }
  return TimedOut(last);
}

Status GrpcClient::TryOne(const std::string& endpoint, Connected connected,
                          const Deadline& deadline, const std::function<void()>& avoid, bool& sent,
                          const std::function<Status(const Attempt&)>& attempt) {
  const auto channel = TRY(DialerFor(endpoint))->channel();
  if (!channel.ok()) return Annotate(channel.error(), endpoint);
  const Attempt here{*channel, deadline, avoid};
  if (connected == Connected::kPending) {
    return Error{Code::kUnavailable, endpoint + ": no connection within the dial timeout"};
  }
  // If connecting was refused, make the call anyway: it fails at once, with the reason.
  Status done = NeedsToken() ? Authenticate(here) : Status();
  if (done.ok()) {
    done = attempt(here);
    sent = done.ok() || (done.error().code == Code::kDeadlineExceeded ? connected == Connected::kYes
                                                                      : MayHaveLeft(done.error()));
  }
  if (done.ok() || FromServer(done.error())) return done;
  return Annotate(done.error(), sent ? endpoint + kBroken : endpoint);
}

Result<std::shared_ptr<Dialer>> GrpcClient::DialerFor(const std::string& endpoint) {
  const MutexLock lock(mutex_);
  if (const auto known = dialers_.find(endpoint); known != dialers_.end()) return known->second;
  const auto dialer = TRY(Dialer::Make(options_, endpoint));
  dialers_.emplace(endpoint, dialer);
  return dialer;
}

// TryOne reports an endpoint for which no dialer can be made, if the call gets that far.
Round GrpcClient::MakeRound(const std::vector<std::string>& endpoints, std::size_t preferred) {
  std::vector<std::shared_ptr<Dialer>> dialers;
  for (const std::string& endpoint : endpoints) {
    auto dialer = DialerFor(endpoint);
    dialers.push_back(dialer.ok() ? std::move(dialer).value() : nullptr);
  }
  return {std::move(dialers), preferred};
}

Status GrpcClient::CallOnce(const Attempt& attempt, const Method& method, const Metadata& metadata,
                            const MessageLite& request, MessageLite& response) {
  grpc::ClientContext context;
  context.set_deadline(attempt.deadline.end());
  for (const auto& [key, value] : metadata) context.AddMetadata(key, value);
  grpc::CompletionQueue queue;
  grpc::TemplatedGenericStub<MessageLite, MessageLite> stub(attempt.channel);
  auto call = stub.PrepareUnaryCall(&context, method.path, request, &queue);
  grpc::Status status;
  call->StartCall();
  call->Finish(&response, &status, &queue);
  Drain(queue);
  if (status.ok()) return {};
  return ToError(status);
}

// Question: one of several status calls under way. It must not move, because gRPC writes into it.
struct GrpcClient::Question {
  explicit Question(std::string whom) : endpoint(std::move(whom)) {}

  const std::string endpoint;
  grpc::ClientContext context;
  std::unique_ptr<grpc::ClientAsyncResponseReader<MessageLite>> call;
  etcdserverpb::StatusResponse response;
  grpc::Status status;
};

std::vector<Result<etcdserverpb::StatusResponse>> GrpcClient::StatusOfAll(
    const std::vector<std::string>& endpoints, const CallOptions& options) {
  if (!options_.user.empty())
    return Client::StatusOfAll(endpoints, options);  // needs a token first
  const Deadline deadline(options.timeout.value_or(options_.call_timeout));
  const Metadata metadata = MakeMetadata(options);
  grpc::CompletionQueue queue;
  std::vector<std::unique_ptr<Question>> questions;
  std::vector<Question*> unsent;
  unsent.reserve(endpoints.size());
  for (const std::string& endpoint : endpoints) {
    unsent.push_back(questions.emplace_back(std::make_unique<Question>(endpoint)).get());
  }
  NoticeWhatArrived();
  for (milliseconds pause{1};; pause = std::min(pause * 2, kAskPauseMax)) {
    std::erase_if(unsent, [&](Question* each) { return Ask(*each, deadline, metadata, queue); });
    if (unsent.empty()) break;
    Pause(deadline.Left(pause));
  }
  Drain(queue);
  std::vector<Result<etcdserverpb::StatusResponse>> answers;
  for (const auto& question : questions) {
    if (question->status.ok()) {
      answers.emplace_back(std::move(question->response));
    } else {
      answers.emplace_back(Annotate(ToError(question->status), question->endpoint));
    }
  }
  return answers;
}

// The call waits while the connection is being made; if connecting is refused, the call fails.
bool GrpcClient::Ask(Question& question, const Deadline& deadline, const Metadata& metadata,
                     grpc::CompletionQueue& queue) {
  const auto fail = [&question](const Error& error) {
    question.status = grpc::Status(static_cast<grpc::StatusCode>(error.code), error.message);
    return true;
  };
  const auto dialer = DialerFor(question.endpoint);
  if (!dialer.ok()) return fail(dialer.error());
  const bool settled = (*dialer)->AwaitAddresses(milliseconds(0));
  if (!settled && !deadline.Passed()) return false;
  const auto channel = (*dialer)->channel();
  if (!channel.ok()) return fail(settled ? channel.error() : TimedOut(channel.error()));
  (*channel)->GetState(true);  // starts connecting if the channel is idle
  question.context.set_deadline(deadline.end());
  for (const auto& [key, value] : metadata) question.context.AddMetadata(key, value);
  grpc::TemplatedGenericStub<MessageLite, MessageLite> stub(*channel);
  question.call =
      stub.PrepareUnaryCall(&question.context, kStatus.path, etcdserverpb::StatusRequest(), &queue);
  question.call->StartCall();
  question.call->Finish(&question.response, &question.status, &question);
  return true;
}

Metadata GrpcClient::MakeMetadata(const CallOptions& options) {
  Metadata metadata = options_.metadata;
  metadata["client-api-version"] = kApiVersion;
  if (options.require_leader) metadata["hasleader"] = "true";
  const MutexLock lock(mutex_);
  if (!token_.empty()) metadata["token"] = token_;
  return metadata;
}

bool GrpcClient::NeedsToken() {
  if (options_.user.empty()) return false;
  const MutexLock lock(mutex_);
  return token_.empty() && !authentication_off_;
}

void GrpcClient::DropToken() {
  const MutexLock lock(mutex_);
  token_.clear();
  authentication_off_ = false;
}

Status GrpcClient::Authenticate(const Attempt& attempt) {
  etcdserverpb::AuthenticateRequest request;
  request.set_name(options_.user);
  request.set_password(options_.password);
  etcdserverpb::AuthenticateResponse response;
  const Status done = CallOnce(attempt, kAuthenticate, {}, request, response);
  const bool off = !done.ok() && done.error().message == errors::kAuthNotEnabled;
  if (!done.ok() && !off) return done;
  const MutexLock lock(mutex_);
  token_ = response.token();
  authentication_off_ = off;
  return {};
}

Result<std::unique_ptr<Client>> MakeClient(Options options) {
  if (options.endpoints.empty()) return Error{Code::kInvalidArgument, "no endpoint was given"};
  if (!options.token.empty() && !options.user.empty()) {
    return Error{Code::kInvalidArgument,
                 "Username/Password and Token configurations are mutually exclusive"};
  }
  for (const auto& endpoint : options.endpoints) TRY(Dialer::Make(options, endpoint));
  return std::unique_ptr<Client>(std::make_unique<GrpcClient>(std::move(options)));
}

}  // namespace quorate::etcdclient
