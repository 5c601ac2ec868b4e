#include "foundation/etcdclient/connection.h"

#include <absl/synchronization/mutex.h>
#include <grpc/support/log.h>
#include <grpc/support/time.h>
#include <grpcpp/grpcpp.h>
#include <grpcpp/version_info.h>

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <string_view>
#include <utility>
#include <vector>

#include "foundation/etcdclient/credentials.h"
#include "foundation/tls/verify.h"

#if GRPC_CPP_VERSION_MINOR >= 65  // it logs through Abseil
#include <absl/log/globals.h>
#endif

namespace quorate::etcdclient {
namespace {

constexpr std::chrono::milliseconds kKeepaliveMin{
    10000};  // etcd closes connections that ping more often

// HTTP/2's REFUSED_STREAM promises that the server has not processed the request.
constexpr std::string_view kRefusedStream = "RST_STREAM with error code 7";
constexpr std::string_view kRefusedCall =
    "the member refused the call and did not apply it; `endpoint status` shows whether it is unfit";

constexpr int kTurns = 16;  // how many closed connections are noticed for certain

// gRPC also writes its errors to stderr, which belongs to our users. So its log is switched off,
// unless GRPC_VERBOSITY is set. Debian builds Abseil with its search for deadlocks, which takes a
// tenth of a client's processor time.
void SetUpGrpcOnce() {
  static const bool quiet = [] {
    absl::SetMutexDeadlockDetectionMode(absl::OnDeadlockCycle::kIgnore);
    const bool wanted = std::getenv("GRPC_VERBOSITY") != nullptr;
#if GRPC_CPP_VERSION_MINOR >= 65
    if (!wanted) absl::SetMinLogLevel(absl::LogSeverityAtLeast::kFatal);
#else
    if (!wanted) gpr_set_log_function([](gpr_log_func_args*) {});
#endif
    return !wanted;
  }();
  static_cast<void>(quiet);
}

// gRPC writes "Failed to connect to remote host: Connection refused". etcd's clients write
// "connect: connection refused", and scripts look for that.
std::string WithWordsOfEtcd(std::string message) {
  if (const std::size_t ours = message.find(tls::kVerificationFailed); ours != std::string::npos) {
    const std::size_t wrapper = message.rfind("Custom verification check failed", ours);
    if (wrapper != std::string::npos) message.erase(wrapper, ours - wrapper);
  }
  constexpr std::string_view kTheirs = "Failed to connect to remote host: ";
  constexpr std::string_view kEtcds = "connect: ";
  const std::size_t at = message.find(kTheirs);
  if (at == std::string::npos) return message;
  message.replace(at, kTheirs.size(), kEtcds);
  if (const std::size_t reason = at + kEtcds.size(); reason < message.size()) {
    message[reason] = static_cast<char>(std::tolower(static_cast<unsigned char>(message[reason])));
  }
  return message;
}

// Users learn here what to do when TLS prevents a connection. gRPC only says how the handshake
// ended.
std::string_view AdviceFor(std::string_view message) {
  const auto has = [message](std::string_view part) {
    return message.find(part) != std::string_view::npos;
  };
  if (!has("failed to connect to all addresses")) return "";
  if (has("wrong version number")) return "; there is no TLS on this port: use http://";
  if (has(tls::kVerificationFailed) && !has("unknown authority")) return "";
  if (has(tls::kVerificationFailed)) {
    return "; trust the CA that issued the server's certificate";
  }
  if (has("Socket closed") || has("Endpoint read failed")) {
    return "; the server may require https:// or another client certificate: see its log";
  }
  return "";
}

int Milliseconds(std::chrono::milliseconds duration) {
  return static_cast<int>(duration.count());
}

grpc::ChannelArguments MakeArguments(const Options& options, const Endpoint& endpoint) {
  grpc::ChannelArguments arguments;
  arguments.SetMaxReceiveMessageSize(-1);
  arguments.SetMaxSendMessageSize(options.request_bytes_max == 0 ? -1 : options.request_bytes_max);
  arguments.SetInt(GRPC_ARG_USE_LOCAL_SUBCHANNEL_POOL, 1);
  arguments.SetInt(GRPC_ARG_ENABLE_HTTP_PROXY, 0);
  arguments.SetInt(GRPC_ARG_INITIAL_RECONNECT_BACKOFF_MS, 100);
  arguments.SetInt(GRPC_ARG_MIN_RECONNECT_BACKOFF_MS,
                   std::max(100, Milliseconds(options.dial_timeout)));
  arguments.SetInt(GRPC_ARG_MAX_RECONNECT_BACKOFF_MS, 1000);
  if (options.keepalive_time.count() > 0) {
    arguments.SetInt(GRPC_ARG_KEEPALIVE_TIME_MS,
                     Milliseconds(std::max(options.keepalive_time, kKeepaliveMin)));
    arguments.SetInt(GRPC_ARG_KEEPALIVE_TIMEOUT_MS, Milliseconds(options.keepalive_timeout));
    arguments.SetInt(GRPC_ARG_HTTP2_MAX_PINGS_WITHOUT_DATA, 0);
  }
  if (endpoint.tls && options.tls.has_value() && !options.tls->server_name.empty()) {
    arguments.SetSslTargetNameOverride(options.tls->server_name);  // also sets :authority
  } else if (!endpoint.host.empty()) {
    arguments.SetString(GRPC_ARG_DEFAULT_AUTHORITY, endpoint.target);
  }
  return arguments;
}

}  // namespace

Result<ChannelFactory> MakeChannelFactory(const Options& options, const Endpoint& endpoint) {
  SetUpGrpcOnce();
  const auto credentials = TRY(MakeCredentials(endpoint, options.tls.value_or(TlsOptions{})));
  return ChannelFactory(
      [credentials, arguments = MakeArguments(options, endpoint)](const std::string& target) {
        return grpc::CreateCustomChannel(target, credentials, arguments);
      });
}

void Drain(grpc::CompletionQueue& queue) {
  queue.Shutdown();
  void* tag = nullptr;
  bool ok = false;
  while (queue.Next(&tag, &ok)) {
  }
}

// Waits by means of gRPC: nothing ever arrives in a queue without calls, so this returns at the
// deadline.
void Pause(std::chrono::milliseconds duration) {
  grpc::CompletionQueue idle;
  void* tag = nullptr;
  bool ok = false;
  idle.AsyncNext(&tag, &ok,
                 gpr_time_add(gpr_now(GPR_CLOCK_MONOTONIC),
                              gpr_time_from_millis(duration.count(), GPR_TIMESPAN)));
  Drain(idle);
}

void NoticeWhatArrived() {
  grpc::CompletionQueue empty;
  void* tag = nullptr;
  bool ok = false;
  // One turn handles the events of only one connection, so a single turn might miss the channel in
  // question.
  for (int turn = 0; turn < kTurns; ++turn) {
    empty.AsyncNext(&tag, &ok, gpr_inf_past(GPR_CLOCK_MONOTONIC));
  }
  Drain(empty);
}

Connected AwaitConnection(grpc::Channel& channel, std::chrono::milliseconds timeout) {
  const gpr_timespec deadline = gpr_time_add(gpr_now(GPR_CLOCK_MONOTONIC),
                                             gpr_time_from_millis(timeout.count(), GPR_TIMESPAN));
  while (true) {
    const grpc_connectivity_state state = channel.GetState(true);
    if (state == GRPC_CHANNEL_READY) {
      NoticeWhatArrived();
      if (channel.GetState(false) == GRPC_CHANNEL_READY) return Connected::kYes;
      continue;
    }
    if (state == GRPC_CHANNEL_TRANSIENT_FAILURE || state == GRPC_CHANNEL_SHUTDOWN) {
      return Connected::kRefused;
    }
    if (!channel.WaitForStateChange(state, deadline)) return Connected::kPending;
  }
}

Error ToError(const grpc::Status& status) {
  const auto code = static_cast<Code>(status.error_code());
  if (code == Code::kDeadlineExceeded && status.error_message() == "Deadline Exceeded") {
    return {code, "context deadline exceeded"};
  }
  if (code == Code::kCancelled) return {code, "context canceled"};
  if (code == Code::kUnavailable && status.error_message().ends_with(kRefusedStream))
    return {code, std::string(kRefusedCall)};
  std::string message = WithWordsOfEtcd(status.error_message());
  message += AdviceFor(message);
  return {code, std::move(message)};
}

bool MayHaveLeft(const Error& error) {
  return error.message != kRefusedCall &&
         !error.message.starts_with("failed to connect to all addresses");
}

}  // namespace quorate::etcdclient
