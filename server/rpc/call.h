// Call, UnaryCall, Stream: one gRPC request as the handlers in api see it: bytes in, bytes out.
//
// Messages are protobuf bytes without gRPC's five-byte prefix; nothing in this room decodes them.
// Answers may be given on any thread. They are gathered per event loop, wake it once, and leave
// with one write per connection.
//
// Invariants: exactly one Reply, Fail or Finish takes effect; later ones, and all after a cancel,
//   are dropped. If the last reference to a call goes away before an answer, as it does when a
//   member stops, the client gets Unavailable with kServerStopping.
// Ownership: shared between the transport and the handler.
// Thread: Reply, Fail, Send, Finish, and the getters whose comments say so: any. Callbacks come on
//   loop().
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "foundation/base/byte_source.h"
#include "foundation/base/result.h"
#include "foundation/net/connection.h"
#include "server/budget/pool.h"

namespace quorate::server::rpc {

inline constexpr std::string_view kServerStopping =
    "the server is stopping; connect to another member";

class Call {
 public:
  virtual ~Call() = default;

  // These never change during the call. Any thread.
  virtual std::string_view path() const = 0;  // "/etcdserverpb.KV/Range"
  // The first value of that name (in lower case, as in gRPC); "" when there is none. Names that
  // gRPC reserves are left out.
  virtual std::string_view metadata(std::string_view name) const = 0;
  virtual bool has_metadata(std::string_view name) const = 0;
  // From grpc-timeout, counted from the arrival of the headers. When it passes, the transport
  // itself ends the call with DeadlineExceeded and reports the call as cancelled.
  virtual std::optional<std::chrono::steady_clock::time_point> deadline() const = 0;
  virtual const std::string& remote_address() const = 0;
  virtual const std::optional<tls::TlsPeer>& tls() const = 0;  // nullopt: plaintext
  virtual net::EventLoop& loop() const = 0;

  // Whether the client has reset the stream or disconnected, or the deadline has passed. Any
  // thread.
  virtual bool cancelled() const = 0;
  // `cancelled` is called at most once, on loop(), if that happens before the answer. Must be set
  // on loop(), inside the handler.
  virtual void OnCancel(std::function<void()> cancelled) = 0;

  // Keeps the reservation until the client has read the next message, or the one whose parts are
  // being sent. See held_memory.h. Any thread.
  virtual void Hold(const budget::ReservationPtr& /*memory*/) {}

  // Tells a call that is being measured which user it belongs to.
  virtual void NoteUser(std::string_view /*user*/) const {}
};

class UnaryCall : public Call {
 public:
  // The request message. Use it on loop() or on the thread that the call was handed to, one at a
  // time.
  virtual std::string& request() = 0;

  virtual void Reply(std::string message) = 0;
  // Sends the next part of a reply of `total` bytes. The call ends with the part that completes it,
  // or with Fail. A transport reads the part on loop(), as the client takes it.
  virtual void ReplyPart(std::size_t total, const std::shared_ptr<ByteSource>& part) {
    parts_ += part->ReadAll();
    if (parts_.size() == total) Reply(std::move(parts_));
  }
  virtual void Fail(Error error) = 0;
  // Fails a call that has had no effect, so that gRPC's clients repeat it by themselves, even if it
  // is a write. They do not see the error's text.
  virtual void Refuse(Error error) { Fail(std::move(error)); }
  // Replies or fails, as `answer` says.
  void Answer(Result<std::string> answer) {
    if (answer.ok()) {
      Reply(std::move(answer).value());
    } else {
      Fail(std::move(answer).error());
    }
  }

 private:
  std::string parts_;  // of a call without a transport
};

// Stream: a server-streaming or bidirectional call. A handler must set the callbacks before it
// returns to the router; messages that came with the headers are delivered after that.
class Stream : public Call {
 public:
  virtual void OnMessage(std::function<void(std::string)> message) = 0;
  virtual void OnHalfClose(std::function<void()> closed) = 0;  // the client will send no more
  // buffered_bytes() has fallen to half of its highest value, or to zero.
  virtual void OnDrained(std::function<void()> drained) = 0;

  virtual void Send(std::string message) = 0;
  // Sends the same bytes to many streams without copying them for each.
  virtual void Send(std::shared_ptr<const std::string> message) = 0;
  // Sends the next part of a message of `total` bytes; see UnaryCall::ReplyPart.
  virtual void SendPart(std::size_t total, const std::shared_ptr<ByteSource>& part) {
    parts_ += part->ReadAll();
    if (parts_.size() == total) Send(std::exchange(parts_, {}));
  }
  // The memory that the transport takes for a message, as a multiple of its size. Above 1, it makes
  // copies even of shared bytes.
  virtual std::size_t memory_factor() const { return 1; }
  virtual void Finish(Status status) = 0;

  // Identifies the queue through which other threads reach this stream; null: there is none. A task
  // runs on loop(), and what it sends to any stream of the same queue takes the task's place in
  // that stream's order. That works even after this stream has ended. Any thread.
  virtual const void* send_queue() const { return nullptr; }
  virtual void RunInOrder(const net::Task& task) { task(); }

  // The bytes that Send was given and the socket has not taken yet. A sender should stop at a limit
  // of its own and continue in OnDrained. Any thread.
  virtual std::size_t buffered_bytes() const = 0;

  // While messages are paused, OnMessage is not called, and flow control holds back the client. Any
  // thread.
  virtual void PauseMessages() = 0;
  virtual void ResumeMessages() = 0;

 private:
  std::string parts_;  // of a stream whose transport takes only whole messages
};

}  // namespace quorate::server::rpc
