#include "server/rpc/server.h"

#include <algorithm>
#include <thread>
#include <unordered_map>
#include <vector>

#include "foundation/base/mutex.h"
#include "foundation/net/any_on_its_loop.h"
#include "server/rpc/h2_connection.h"

namespace quorate::server::rpc {
namespace {

constexpr std::string_view kPreface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
// A server that sheds its clients lets a new HTTP/2 connection wait. Meanwhile a client with
// several endpoints uses the others, instead of reconnecting for every call. Each refusal ends its
// connection, so 100 retries last 8 s even if five servers shed.
constexpr auto kSheddingDelay = std::chrono::milliseconds(400);
constexpr std::size_t kDelayedBytesMax = 4096;
// How long a client has to notice that the server stops. gRPC's C++ client does not read an idle
// connection, so it answers no PING. An HTTP/1.1 client learns it only from a response.
constexpr auto kNoticeTime = std::chrono::milliseconds(250);
constexpr auto kDrainPollInterval = std::chrono::milliseconds(5);

template <typename Predicate>
void WaitWhile(Predicate holds, std::chrono::steady_clock::time_point deadline) {
  while (net::EventLoop::Now() < deadline && holds())
    std::this_thread::sleep_for(kDrainPollInterval);
}

}  // namespace

enum class Protocol { kHttp1, kHttp2, kClosed };

// ProtocolDetector: listens to a new connection until its first bytes show which protocol it
// speaks.
class ProtocolDetector final : public net::ConnectionHandler,
                               public std::enable_shared_from_this<ProtocolDetector> {
 public:
  using Decided = std::function<void(Protocol protocol, std::string_view already_read)>;

  ProtocolDetector(std::shared_ptr<net::Connection> connection, std::chrono::milliseconds patience,
                   bool delays, Decided decided)
      : connection_(std::move(connection)),
        delays_(delays),
        decided_(std::move(decided)),
        timer_(connection_->loop()) {
    timer_.Set(patience, [this] { connection_->Close(); });
  }

  void Begin() { connection_->Start(this); }
  void Close() { connection_->Close(); }
  net::EventLoop& loop() { return connection_->loop(); }

  void OnData(std::string_view bytes) override {
    const bool is_delayed = read_.size() >= kPreface.size();
    read_.append(bytes);
    const std::size_t size = std::min(read_.size(), kPreface.size());
    const bool like_http2 = std::string_view(read_).substr(0, size) == kPreface.substr(0, size);
    if (like_http2 && size < kPreface.size()) return;
    if (!like_http2) return Decide(Protocol::kHttp1);
    if (!delays_ || read_.size() > kDelayedBytesMax) return Decide(Protocol::kHttp2);
    if (!is_delayed)
      timer_.Set(kSheddingDelay, [this] {
        if (!connection_->closed()) Decide(Protocol::kHttp2);
      });
  }

  void OnClosed(const Error&) override {
    timer_.Cancel();
    const auto self = shared_from_this();
    decided_(Protocol::kClosed, {});
  }

 private:
  void Decide(Protocol protocol) {
    const auto self = shared_from_this();
    timer_.Cancel();
    connection_->Detach();
    decided_(protocol, read_);
  }

  const std::shared_ptr<net::Connection> connection_;
  const bool delays_;
  const Decided decided_;
  net::Timer timer_;
  std::string read_;
};

struct Server::Impl : std::enable_shared_from_this<Server::Impl> {
  Impl(const ServerOptions& server_options, std::shared_ptr<const Router> server_router)
      : options(server_options),
        router(std::move(server_router)),
        counters(std::make_shared<ServerCounters>()),
        http(options.http, [this](std::shared_ptr<http::HttpExchange> exchange) {
          router->ServeHttp(std::move(exchange));
        }) {}

  std::shared_ptr<LoopContext> ContextOf(net::EventLoop& loop) {
    MutexLock lock(mutex);
    std::shared_ptr<LoopContext>& context = contexts[&loop];
    if (context == nullptr) context = std::make_shared<LoopContext>(loop);
    context->shedding = shedding.load();
    return context;
  }

  void SetShedding(bool enabled) {
    MutexLock lock(mutex);
    shedding = enabled;
    for (const auto& [loop, context] : contexts) context->shedding = enabled;
  }

  // http2: the TLS handshake has already agreed on it, and only the first bytes are awaited.
  void Detect(const std::shared_ptr<net::Connection>& connection, bool http2) {
    const void* key = connection.get();
    auto detector = std::make_shared<ProtocolDetector>(
        connection, options.preface_timeout, shedding,
        [weak = weak_from_this(), key, connection, http2](Protocol protocol,
                                                          std::string_view read) {
          const std::shared_ptr<Impl> impl = weak.lock();
          if (impl == nullptr) return;
          {
            MutexLock lock(impl->mutex);
            impl->detectors.erase(key);
          }
          if (protocol != Protocol::kClosed) {
            impl->Take(connection, http2 || protocol == Protocol::kHttp2, read);
          }
        });
    {
      MutexLock lock(mutex);
      detectors.emplace(key, detector);
    }
    detector->Begin();
  }

  void Take(const std::shared_ptr<net::Connection>& connection, bool http2,
            std::string_view already_read) {
    if (!http2) {
      if (options.serve_http) {
        http.Serve(connection, already_read);
      } else {
        connection->Close();
      }
      return;
    }
    const void* key = connection.get();
    auto session =
        std::make_shared<H2Connection>(options, router, counters, ContextOf(connection->loop()),
                                       connection, [weak = weak_from_this(), key] {
                                         if (const std::shared_ptr<Impl> impl = weak.lock())
                                           impl->Forget(key);
                                       });
    {
      MutexLock lock(mutex);
      if (draining) {
        connection->Close();
        return;
      }
      connections.emplace(key, session);
    }
    session->Begin(already_read);
  }

  void Forget(const void* key) {
    std::shared_ptr<H2Connection> gone;  // destroyed outside the lock
    MutexLock lock(mutex);
    const auto found = connections.find(key);
    if (found == connections.end()) return;
    gone = std::move(found->second);
    connections.erase(found);
    if (connections.empty()) emptied.notify_all();
  }

  std::vector<std::shared_ptr<H2Connection>> Connections() {
    MutexLock lock(mutex);
    std::vector<std::shared_ptr<H2Connection>> all;
    for (const auto& [key, connection] : connections) all.push_back(connection);
    return all;
  }

  std::vector<std::shared_ptr<ProtocolDetector>> Detectors() {
    MutexLock lock(mutex);
    std::vector<std::shared_ptr<ProtocolDetector>> all;
    for (const auto& [key, detector] : detectors) all.push_back(detector);
    return all;
  }

  void PostToAll(void (H2Connection::*step)()) {
    for (const auto& connection : Connections())
      connection->context()->loop.Post([connection, step] { (*connection.*step)(); });
  }

  bool AnyConnection(bool (H2Connection::*holds)() const) {
    return net::AnyOnItsLoop(
        Connections(), [](H2Connection& one) { return &one.context()->loop; }, std::mem_fn(holds));
  }

  void RefuseConnections() {
    {
      MutexLock lock(mutex);
      draining = true;
    }
    for (const auto& detector : Detectors()) {
      detector->loop().RunSync([&detector] { detector->Close(); });
      detector->loop().RunSync([] {});
    }
  }

  const ServerOptions options;
  const std::shared_ptr<const Router> router;
  const std::shared_ptr<ServerCounters> counters;
  Mutex mutex;
  Condition emptied;
  std::unordered_map<net::EventLoop*, std::shared_ptr<LoopContext>> contexts
      QUORATE_GUARDED_BY(mutex);
  std::unordered_map<const void*, std::shared_ptr<H2Connection>> connections
      QUORATE_GUARDED_BY(mutex);
  std::unordered_map<const void*, std::shared_ptr<ProtocolDetector>> detectors
      QUORATE_GUARDED_BY(mutex);
  bool draining QUORATE_GUARDED_BY(mutex) = false;
  std::atomic<bool> shedding{false};
  std::chrono::steady_clock::time_point drain_began;
  http::HttpServer http;
};

Status Validate(const ServerOptions& options) {
  if (options.message_bytes_max == 0 || options.concurrent_streams_max == 0) {
    return Error{Code::kInvalidArgument, "rpc limits must be positive"};
  }
  return {};
}

Server::Server(ServerOptions options, std::shared_ptr<const Router> router)
    : impl_(std::make_shared<Impl>(options, std::move(router))) {}

Server::~Server() {
  Drain(std::chrono::milliseconds(0));
  std::vector<std::shared_ptr<LoopContext>> contexts;
  {
    MutexLock lock(impl_->mutex);
    for (const auto& [loop, context] : impl_->contexts) contexts.push_back(context);
  }
  for (const auto& context : contexts) context->loop.RunSync([&context] { context->Shut(); });
}

void Server::Accept(std::shared_ptr<net::Connection> connection) {
  const std::string alpn = connection->tls().has_value() ? connection->tls()->alpn : "";
  if (alpn == "http/1.1") {
    impl_->Take(connection, false, {});
  } else {
    impl_->Detect(connection, alpn == "h2");
  }
}

void Server::BeginDrain() {
  impl_->drain_began = net::EventLoop::Now();
  SetKeepAlive(false);
}

// A connection that was accepted may already carry a request, so it gets the same notice.
void Server::AwaitCalls(std::chrono::steady_clock::time_point deadline) {
  WaitWhile(
      [this] {
        impl_->PostToAll(&H2Connection::GoAway);
        return !impl_->Detectors().empty() || impl_->http.connection_count() > 0 ||
               impl_->AnyConnection(&H2Connection::accepts_calls);
      },
      impl_->drain_began + kNoticeTime);
  impl_->RefuseConnections();
  impl_->PostToAll(&H2Connection::GoAway);
  impl_->PostToAll(&H2Connection::FinishDrain);
  impl_->http.BeginDrain();
  WaitWhile(
      [this] {
        return impl_->AnyConnection(&H2Connection::HasRunningCalls) ||
               impl_->http.HasRunningRequests();
      },
      deadline);
}

void Server::Drain(std::chrono::milliseconds patience) {
  const auto deadline = net::EventLoop::Now() + patience;
  impl_->RefuseConnections();
  if (patience.count() > 0) {
    const auto ask_all = [this](void (H2Connection::*step)(), std::chrono::milliseconds time) {
      impl_->PostToAll(step);
      MutexLock lock(impl_->mutex);
      impl_->emptied.wait_for(impl_->mutex, time, [this]() QUORATE_REQUIRES(impl_->mutex) {
        return impl_->connections.empty();
      });
    };
    const auto for_answers = std::min(patience, kNoticeTime);
    ask_all(&H2Connection::Drain, for_answers);
    ask_all(&H2Connection::FinishDrain, patience - for_answers);
  }
  const auto left =
      std::chrono::duration_cast<std::chrono::milliseconds>(deadline - net::EventLoop::Now());
  impl_->http.Drain(std::max(left, std::chrono::milliseconds(0)));
  for (const auto& connection : impl_->Connections()) {
    connection->context()->loop.RunSync([&connection] { connection->Close(); });
    connection->context()->loop.RunSync([] {});  // the OnClosed that Close posted runs before this
  }
}

void Server::SetKeepAlive(bool enabled) {
  impl_->http.SetKeepAlive(enabled);
  if (!enabled) impl_->PostToAll(&H2Connection::GoAway);
}

void Server::SetShedding(bool enabled) {
  impl_->SetShedding(enabled);
}

const ServerCounters& Server::counters() const {
  return *impl_->counters;
}

const Router& Server::router() const {
  return *impl_->router;
}

std::size_t Server::connection_count() const {
  MutexLock lock(impl_->mutex);
  return impl_->connections.size() + impl_->http.connection_count();
}

}  // namespace quorate::server::rpc
