#include "foundation/net/connection.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <sys/uio.h>
#include <unistd.h>

#include <array>
#include <cerrno>

#include "foundation/base/check.h"
#include "foundation/net/socket_connection.h"

namespace quorate::net {
namespace {

constexpr std::size_t kPiecesPerWrite = 64;
constexpr std::size_t kPiecesPerRecord = 8;
constexpr std::size_t kRecordBytes = EventLoop::Impl::kRecordBytes;
// Limit for bytes that are encrypted but not yet sent.
constexpr std::size_t kCipherAheadMax = std::size_t{256} << 10;

// An encrypted connection frees its buffers one to two seconds after it last sent something.
constexpr auto kIdleAfter = std::chrono::seconds(1);

// ask: getpeername or getsockname.
std::string EndpointText(int (*ask)(int, sockaddr*, socklen_t*), int socket) {
  sockaddr_storage address{};
  socklen_t size = sizeof address;
  if (ask(socket, reinterpret_cast<sockaddr*>(&address), &size) != 0) return "@";
  return AddressText(
      {address.ss_family, std::string(reinterpret_cast<const char*>(&address), size)});
}

void SetSocketOptions(int descriptor) {
  const int on = 1;
  const int idle_seconds = 30;
  // These calls fail on a unix socket, which needs none of the options.
  setsockopt(descriptor, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  setsockopt(descriptor, SOL_SOCKET, SO_KEEPALIVE, &on, sizeof on);
  setsockopt(descriptor, IPPROTO_TCP, TCP_KEEPIDLE, &idle_seconds, sizeof idle_seconds);
  setsockopt(descriptor, IPPROTO_TCP, TCP_KEEPINTVL, &idle_seconds, sizeof idle_seconds);
}

}  // namespace

SocketConnection::SocketConnection(EventLoop& loop, int socket,
                                   std::unique_ptr<tls::TlsSession> session,
                                   std::shared_ptr<void> guard)
    : loop_parts_(loop.impl()),
      loop_(loop),
      session_(std::move(session)),
      guard_(std::move(guard)),
      remote_(EndpointText(getpeername, socket)),
      local_(EndpointText(getsockname, socket)) {
  SetSocketOptions(socket);
  descriptor_.emplace(loop_parts_, socket, this);
}

SocketConnection::~SocketConnection() = default;

OpenSocket::~OpenSocket() {
  if (descriptor >= 0) close(descriptor);
}

std::shared_ptr<OpenSocket> SocketConnection::Leave() {
  CHECK(!closed_ && !started_ && handshake_done_ == nullptr);
  const auto self = Self();
  closed_ = true;
  auto socket =
      std::make_shared<OpenSocket>(descriptor_->Release(), std::move(session_), std::move(guard_));
  descriptor_.reset();
  loop_parts_->kept_alive.erase(this);
  return socket;
}

std::shared_ptr<SocketConnection> SocketConnection::Self() {
  return std::static_pointer_cast<SocketConnection>(shared_from_this());
}

void SocketConnection::Handshake(std::chrono::milliseconds timeout,
                                 std::function<void(Status)> done) {
  loop_parts_->kept_alive.emplace(this,
                                  EventLoop::Impl::Kept{shared_from_this(), [this] { Close(); }});
  if (session_ == nullptr) {
    done(Status());
    return;
  }
  handshake_done_ = std::move(done);
  timer_ = std::make_unique<Timer>(loop_);
  timer_->Set(timeout, [this] {
    FinishHandshake(Error{Code::kDeadlineExceeded, "tls: handshake timed out"});
  });
  ContinueHandshake();
}

void SocketConnection::ContinueHandshake() {
  const Result<bool> finished = session_->Handshake();
  Flush();  // also after a failure, because the TLS alert tells the other side the reason
  if (closed_) return;
  if (!finished.ok()) {
    FinishHandshake(finished.error());
  } else if (*finished) {
    peer_ = session_->peer();
    FinishHandshake(Status());
  }
}

void SocketConnection::FinishHandshake(const Status& status) {
  if (!handshake_done_) return;
  const auto self = Self();
  timer_.reset();
  const std::function<void(Status)> done = std::move(handshake_done_);
  handshake_done_ = nullptr;
  if (!status.ok()) Close();
  done(status);
}

void SocketConnection::Start(ConnectionHandler* handler) {
  handler_ = handler;
  started_ = true;
  if (closed_) {
    loop_.Post([self = Self()] {
      if (self->handler_ != nullptr) self->handler_->OnClosed({Code::kCancelled, "closed"});
    });
    return;
  }
  paused_ = true;
  ResumeReading();
  if (session_ != nullptr && timer_ == nullptr) AwaitIdleness();  // the handshake needed buffers
}

void SocketConnection::Write(std::string_view bytes) {
  if (closed_ || closing_) return;
  out_.Append(bytes);
  ScheduleFlush();
}

void SocketConnection::Write(std::string bytes, std::nullptr_t) {
  if (closed_ || closing_) return;
  out_.AppendOwned(std::move(bytes));
  ScheduleFlush();
}

void SocketConnection::Write(std::shared_ptr<const void> owner, std::string_view bytes) {
  if (closed_ || closing_) return;
  out_.AppendShared(std::move(owner), bytes);
  ScheduleFlush();
}

void SocketConnection::ResumeReading() {
  if (!paused_ || closed_) return;
  paused_ = false;
  if (session_ != nullptr) {
    // The TLS session may hold bytes that were received before.
    loop_.Post([self = Self()] { self->DeliverDecrypted(); });
  }
  if (readable_) ReadLater();
}

void SocketConnection::CloseWhenFlushed(std::chrono::milliseconds patience) {
  if (closed_ || closing_) return;
  closing_ = true;
  timer_ = std::make_unique<Timer>(loop_);
  timer_->Set(patience, [this] { Fail({Code::kCancelled, "closed"}); });
  ScheduleFlush();
}

void SocketConnection::Close() {
  Fail({Code::kCancelled, "closed"});
}

bool SocketConnection::wants_reading() const {
  if (closed_ || input_ended_) return false;
  return handshake_done_ != nullptr || shut_down_ || (started_ && !paused_);
}

void SocketConnection::OnReady(Readiness ready) {
  const auto self = Self();
  readable_ = readable_ || ready.readable;
  ended_ = ended_ || ready.ended;
  if (ready.writable && write_awaited_) {
    write_awaited_ = false;
    descriptor_->AwaitWritable(false);
    Flush();
  }
  ReadSome();
}

// Reads only one buffer in each turn, so that a fast sender does not delay other connections.
void SocketConnection::ReadSome() {
  if (!readable_ || !wants_reading()) return;
  if (may_be_plain_) return DetectPlaintext();
  char* buffer = loop_parts_->buffers->read.data();
  const ssize_t count = recv(descriptor_->socket(), buffer, EventLoop::Impl::kReadBytes, 0);
  if (count < 0 && errno == EAGAIN) {
    readable_ = false;
    return;
  }
  if (count < 0) return Fail({Code::kUnavailable, "read: " + ErrnoText(errno)});
  if (count == 0) return InputEnded();
  const auto size = static_cast<std::size_t>(count);
  // If the buffer was not filled, the socket is empty, and the loop reports when more arrives. But
  // the loop reports the end of the stream only once, so if it has done so, read again.
  readable_ = size == EventLoop::Impl::kReadBytes || ended_;
  if (!shut_down_) Received({buffer, size});
  if (readable_) ReadLater();
}

// Looks at the first byte and leaves it in the socket. No HTTP request begins with the byte of a
// TLS handshake.
void SocketConnection::DetectPlaintext() {
  constexpr char kTlsHandshake = 22;
  char first = 0;
  const ssize_t count = recv(descriptor_->socket(), &first, 1, MSG_PEEK);
  if (count < 0 && errno == EAGAIN) {
    readable_ = false;
    return;
  }
  may_be_plain_ = false;
  if (count <= 0 || first == kTlsHandshake) return ReadSome();
  session_.reset();
  FinishHandshake(Status());
}

void SocketConnection::ReadLater() {
  if (read_posted_ || !wants_reading()) return;
  read_posted_ = true;
  loop_.Post([self = Self()] {
    self->read_posted_ = false;
    self->ReadSome();
  });
}

void SocketConnection::Received(std::string_view bytes) {
  if (session_ == nullptr) {
    Deliver(bytes);
    return;
  }
  session_->Feed(bytes);
  if (handshake_done_) {
    ContinueHandshake();
  } else {
    DeliverDecrypted();
  }
}

void SocketConnection::InputEnded() {
  input_ended_ = true;
  const bool stays_open = !shut_down_ && handler_ != nullptr && handler_->OnEndOfInput();
  if (!stays_open) Fail({Code::kUnavailable, "EOF"});
}

void SocketConnection::Deliver(std::string_view bytes) {
  if (handler_ != nullptr) handler_->OnData(bytes);
}

void SocketConnection::DeliverDecrypted() {
  while (!closed_ && started_ && !paused_ && !shut_down_ && !input_ended_) {
    char* buffer = loop_parts_->buffers->decrypted.data();
    const Result<std::size_t> count = session_->Read(buffer, EventLoop::Impl::kReadBytes);
    if (!count.ok()) return count.error().message == "EOF" ? InputEnded() : Fail(count.error());
    if (*count == 0) break;
    Deliver({buffer, *count});
  }
  if (!closed_ && cipher_bytes() > 0) ScheduleFlush();
}

void SocketConnection::ScheduleFlush() {
  if (flush_scheduled_ || write_awaited_) return;
  flush_scheduled_ = true;
  loop_.AtTurnEnd([self = Self()] {
    self->flush_scheduled_ = false;
    self->Flush();
  });
}

void SocketConnection::Flush() {
  if (closed_ || write_awaited_) return;
  const bool flushed = session_ == nullptr ? FlushPlain() : FlushCipher();
  if (closed_) return;
  if (!flushed) {
    write_awaited_ = true;
    descriptor_->AwaitWritable(true);
    return;
  }
  AfterFlush();
}

// Returns true when everything was sent. False: the socket is full, or sending failed and closed
// the connection.
bool SocketConnection::FlushPlain() {
  while (!out_.empty()) {
    std::size_t sent = 0;
    if (!SendSome(out_.Front(kPiecesPerWrite), &sent)) return false;
    out_.Consume(sent);
  }
  return true;
}

bool SocketConnection::FlushCipher() {
  for (;;) {
    while (!out_.empty() && cipher_bytes() < kCipherAheadMax) {
      const std::string_view piece = NextRecords();
      if (const Status written = session_->Write(piece); !written.ok()) {
        Fail(written.error());
        return false;
      }
      out_.Consume(piece.size());
    }
    if (cipher_bytes() == 0) return true;
    std::size_t sent = 0;
    const std::string_view piece = session_->output();
    if (!SendSome({&piece, 1}, &sent)) return false;
    session_->Consume(sent);
  }
}

// Each TLS record has a fixed cost on both sides, so pieces that do not fill one are copied
// together.
std::string_view SocketConnection::NextRecords() {
  const std::vector<std::string_view>& pieces = out_.Front(kPiecesPerRecord);
  const std::string_view first = pieces.front().substr(0, kCipherAheadMax);
  if (pieces.size() == 1) return first;
  if (first.size() >= kRecordBytes)
    return first.substr(0, first.size() - first.size() % kRecordBytes);
  char* record = loop_parts_->buffers->to_encrypt.data();
  std::size_t size = 0;
  for (const std::string_view piece : pieces) {
    if (piece.size() == kRecordBytes) break;  // it is a record of its own, and needs no copy
    size += piece.copy(record + size, kRecordBytes - size);
  }
  return {record, size};
}

bool SocketConnection::SendSome(std::span<const std::string_view> pieces, std::size_t* sent) {
  std::array<iovec, kPiecesPerWrite> parts;
  for (std::size_t i = 0; i < pieces.size(); ++i) {
    parts[i] = {const_cast<char*>(pieces[i].data()), pieces[i].size()};
  }
  msghdr message{};
  message.msg_iov = parts.data();
  message.msg_iovlen = pieces.size();
  const ssize_t count = sendmsg(descriptor_->socket(), &message, MSG_NOSIGNAL);
  if (count >= 0) {
    *sent = static_cast<std::size_t>(count);
    return true;
  }
  if (errno != EAGAIN) Fail({Code::kUnavailable, "write: " + ErrnoText(errno)});
  return false;
}

void SocketConnection::AfterFlush() {
  if (closing_ && !shut_down_) {
    shut_down_ = true;
    if (session_ != nullptr) {
      session_->CloseNotify();
      Flush();
      if (closed_) return;
    }
    if (input_ended_) return Fail({Code::kUnavailable, "EOF"});
    shutdown(descriptor_->socket(), SHUT_WR);
    // Read until the other side closes too. If the socket were closed with unread bytes, a reset
    // could destroy our last bytes on their way.
    if (readable_) ReadLater();
    return;
  }
  if (handler_ != nullptr) handler_->OnDrained();
  if (session_ != nullptr && started_ && !closed_) {
    busy_ = true;
    if (timer_ == nullptr) AwaitIdleness();
  }
}

// Buffers that were freed after each answer would cost it as much as its encryption does.
void SocketConnection::AwaitIdleness() {
  busy_ = false;
  if (timer_ == nullptr) timer_ = std::make_unique<Timer>(loop_);
  timer_->Set(kIdleAfter, [this] {
    if (busy_) return AwaitIdleness();
    session_->Trim();
    timer_.reset();
  });
}

void SocketConnection::Fail(Error reason) {
  if (closed_) return;
  const auto self = Self();
  closed_ = true;
  timer_.reset();
  const std::function<void(Status)> shaken = std::exchange(handshake_done_, nullptr);
  descriptor_.reset();
  out_.Clear();
  guard_.reset();
  loop_parts_->kept_alive.erase(this);
  loop_.Post([self, reason = std::move(reason), shaken] {
    if (shaken) shaken(reason);
    ConnectionHandler* handler = self->handler_;
    self->handler_ = nullptr;
    if (handler != nullptr) handler->OnClosed(reason);
  });
}

}  // namespace quorate::net
