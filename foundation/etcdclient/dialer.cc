#include "foundation/etcdclient/dialer.h"

#include <grpcpp/channel.h>
#include <netinet/in.h>
#include <pthread.h>

#include <algorithm>
#include <csignal>
#include <cstring>
#include <thread>
#include <utility>

#include "foundation/base/strings.h"
#include "foundation/net/resolver.h"

namespace quorate::etcdclient {
namespace {

constexpr std::chrono::milliseconds kLookupIntervalMin{500};
// How long the old addresses wait for a new lookup. They may belong to another server by now.
constexpr std::chrono::milliseconds kLookupHeadStart{100};
constexpr std::chrono::milliseconds kLookupPollMax{10};

std::chrono::milliseconds TimeUntil(std::chrono::steady_clock::time_point end) {
  const auto left = end - std::chrono::steady_clock::now();
  return std::max(std::chrono::ceil<std::chrono::milliseconds>(left), std::chrono::milliseconds(0));
}

// A gRPC target has addresses of one family only, so IPv4 addresses are written as IPv6. gRPC
// converts them back, also on a host without IPv6.
std::string ToGrpcAddress(const net::RawAddress& address, std::uint16_t port) {
  std::string host = net::AddressHost(address);
  if (host.find(':') == std::string::npos) {
    host.insert(0, "::ffff:");
  } else if (sockaddr_in6 v6{}; address.bytes.size() >= sizeof v6) {
    std::memcpy(&v6, address.bytes.data(), sizeof v6);
    if (v6.sin6_scope_id != 0) host += "%25" + std::to_string(v6.sin6_scope_id);
  }
  return "[" + host + "]:" + std::to_string(port);
}

// Blocks, unless the host is an address.
Result<std::vector<std::string>> ResolveForGrpc(const Endpoint& endpoint) {
  // `passive` leaves out AI_ADDRCONFIG, which hides localhost's 127.0.0.1 on an IPv6-only host.
  const auto found = TRY(net::Resolver::ResolveNow(endpoint.host, endpoint.port, /*passive=*/true));
  std::vector<std::string> addresses;
  addresses.reserve(found.size());
  for (const net::RawAddress& each : found) addresses.push_back(ToGrpcAddress(each, endpoint.port));
  return addresses;
}

std::string ToGrpcTarget(const std::vector<std::string>& addresses) {
  return "ipv6:" + strings::Join(addresses, ",");
}

}  // namespace

// Lookup: all that its thread shares with the dialer, which may be destroyed first.
struct Dialer::Lookup {
  Mutex mutex;
  std::optional<Result<std::vector<std::string>>> result QUORATE_GUARDED_BY(mutex);
  Clock::time_point ended QUORATE_GUARDED_BY(mutex);
};

Result<std::shared_ptr<Dialer>> Dialer::Make(const Options& options, const std::string& endpoint) {
  Endpoint parsed = TRY(ParseEndpoint(endpoint, options.tls.has_value()));
  ChannelFactory make_channel = TRY(MakeChannelFactory(options, parsed));
  return std::make_shared<Dialer>(std::move(parsed), std::move(make_channel));
}

Dialer::Dialer(Endpoint endpoint, ChannelFactory make_channel)
    : endpoint_(std::move(endpoint)),
      has_name_(!endpoint_.host.empty() && !net::IsAddress(endpoint_.host)),
      make_channel_(std::move(make_channel)) {
  const MutexLock lock(mutex_);
  if (endpoint_.host.empty()) {
    MakeChannel(endpoint_.target);
  } else if (!has_name_) {
    MakeChannel(ToGrpcTarget(ResolveForGrpc(endpoint_).value()));
  }
}

// Polls, because other connections make progress only while a thread waits inside gRPC.
bool Dialer::AwaitAddresses(std::chrono::milliseconds timeout) {
  const Clock::time_point end = Clock::now() + timeout;
  for (std::chrono::milliseconds pause{1}; !PollAddresses();
       pause = std::min(pause * 2, kLookupPollMax)) {
    if (Clock::now() >= end) return false;
    Pause(std::min(pause, TimeUntil(end)));
  }
  return true;
}

Connected Dialer::AwaitConnection(std::chrono::milliseconds timeout) {
  const Clock::time_point end = Clock::now() + timeout;
  for (;;) {
    const bool settled = AwaitAddresses(TimeUntil(end));
    const auto current = channel();
    if (!current.ok()) return settled ? Connected::kRefused : Connected::kPending;
    // A running lookup may replace the channel.
    const auto wait = IsResolving() ? std::min(TimeUntil(end), kLookupPollMax) : TimeUntil(end);
    const Connected connected = etcdclient::AwaitConnection(**current, wait);
    if (connected != Connected::kPending || Clock::now() >= end) return connected;
  }
}

bool Dialer::IsConnected() const {
  const MutexLock lock(mutex_);
  return IsChannelReady();
}

Result<std::shared_ptr<grpc::Channel>> Dialer::channel() const {
  const MutexLock lock(mutex_);
  if (channel_ != nullptr) return channel_;
  return Error{Code::kUnavailable,
               "DNS resolution failed: " +
                   (lookup_error_ ? lookup_error_->message
                                  : "lookup " + endpoint_.host + ": no answer in time")};
}

bool Dialer::PollAddresses() {
  const MutexLock lock(mutex_);
  if (lookup_ != nullptr) CollectLookup();
  if (lookup_ == nullptr && IsLookupDue()) StartLookup();
  ReplaceFailedChannel();
  if (lookup_ == nullptr || IsChannelReady()) return true;
  const bool has_outcome = channel_ != nullptr || lookup_error_.has_value();
  return has_outcome && Clock::now() >= head_start_end_;
}

bool Dialer::IsResolving() const {
  const MutexLock lock(mutex_);
  return lookup_ != nullptr;
}

bool Dialer::IsChannelReady() const {
  return channel_ != nullptr && channel_->GetState(false) == GRPC_CHANNEL_READY;
}

// An attempt to connect is not interrupted: a name whose addresses rotate would never let it end.
bool Dialer::IsLookupDue() const {
  if (!has_name_ || Clock::now() < next_lookup_) return false;
  if (channel_ == nullptr) return true;
  const grpc_connectivity_state state = channel_->GetState(false);
  if (state == GRPC_CHANNEL_READY) return was_disconnected_ || lookup_error_.has_value();
  return state != GRPC_CHANNEL_CONNECTING;
}

void Dialer::StartLookup() {
  lookup_ = std::make_shared<Lookup>();
  head_start_end_ = Clock::now() + kLookupHeadStart;
  was_disconnected_ = channel_ != nullptr && !IsChannelReady();
  sigset_t all;  // signals are for the program's own threads
  sigset_t before;
  sigfillset(&all);
  pthread_sigmask(SIG_BLOCK, &all, &before);
  std::thread([lookup = lookup_, endpoint = endpoint_] {
    auto result = ResolveForGrpc(endpoint);
    const MutexLock lock(lookup->mutex);
    lookup->result = std::move(result);
    lookup->ended = Clock::now();
  }).detach();
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
}

void Dialer::CollectLookup() {
  std::optional<Result<std::vector<std::string>>> result;
  {
    const MutexLock lock(lookup_->mutex);
    if (!lookup_->result) return;
    result.swap(lookup_->result);
    next_lookup_ = lookup_->ended + kLookupIntervalMin;
  }
  lookup_.reset();
  lookup_error_ = result->ok() ? std::nullopt : std::optional(result->error());
  if (!result->ok() || std::ranges::is_permutation(**result, addresses_)) return;
  addresses_ = **std::move(result);
  MakeChannel(ToGrpcTarget(addresses_));
}

void Dialer::MakeChannel(std::string target) {
  channel_ = make_channel_(target);
  target_ = std::move(target);
  next_channel_ = Clock::now() + kLookupIntervalMin;
}

// A channel reports its failure until it has reconnected. That needs a thread that waits inside
// gRPC, and none does while all calls fail at once. A new channel makes the next call wait.
void Dialer::ReplaceFailedChannel() {
  if (channel_ != nullptr && Clock::now() >= next_channel_ &&
      channel_->GetState(false) == GRPC_CHANNEL_TRANSIENT_FAILURE) {
    MakeChannel(target_);
  }
}

}  // namespace quorate::etcdclient
