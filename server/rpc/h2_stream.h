// H2Stream: one HTTP/2 stream: the incoming request and the outgoing answer.
//
// When its headers are complete, the stream becomes a unary call, a gRPC stream or a plain HTTP
// request. Handlers use it through the handles of rpc/call.h and foundation/http/http_server.h.
// These handles queue actions, which the loop applies.
//
// The stream joins parts that know nothing of each other:
//   RequestHeaders                  what the client asks for
//   RequestMessages or RequestBody  what it sends, and how fast the handler takes it
//   Answer, with its SendQueue      what the client gets
//   HeldMemory                      what the request and the answer have reserved
//   CallState                       whose answer counts, when several threads have one
//   CallDeadline, CallCount         how long the call may take, and how it ended
//
// Invariants: connection_ is null as soon as the stream is closed or evicted; from then on nothing
//   is sent, and no callback but OnCancel is called.
// Ownership: the connection holds the stream while it is open; a handle holds it as long as the
//   handle exists.
// Thread: Do, ClaimAnswer and the getters that call.h allows on any thread: any; the rest: the
//   loop.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "foundation/http/http.h"
#include "foundation/net/connection.h"
#include "server/rpc/answer.h"
#include "server/rpc/call_count.h"
#include "server/rpc/call_deadline.h"
#include "server/rpc/call_state.h"
#include "server/rpc/held_memory.h"
#include "server/rpc/loop_context.h"
#include "server/rpc/request_body.h"
#include "server/rpc/request_headers.h"
#include "server/rpc/request_messages.h"
#include "server/rpc/router.h"
#include "server/rpc/stream_list.h"

namespace quorate::server::rpc {

class H2Stream : public std::enable_shared_from_this<H2Stream> {
 public:
  enum class Kind : std::uint8_t { kPending, kUnary, kStreaming, kHttp };

  H2Stream(H2Connection& connection, std::int32_t id);

  // These bring the request from the connection. AddHeader returns false when the headers are too
  // large.
  bool AddHeader(std::string_view name, std::string_view value) {
    return headers_.Add(name, value);
  }
  void HeadersDone();
  // Takes bytes of messages. Returns how many of them the stream's flow-control window may regain
  // now.
  std::size_t Data(std::string_view bytes);
  void HalfClosed();
  // Must be called when nghttp2 has closed the stream.
  void Closed();
  void DeadlinePassed();
  // Answers instead of the handler, whose later answer is dropped.
  void FailNow(Code code, std::string_view text);
  void Refuse();                             // see UnaryCall::Refuse
  void Hold(budget::ReservationPtr memory);  // see Call::Hold

  // Queues an action from any thread, or applies it at once on the loop.
  void Do(Action::Kind kind, std::string bytes = {}, int code = 0);
  void DoShared(std::shared_ptr<const std::string> shared);
  void DoPart(std::size_t total, std::shared_ptr<ByteSource> part);
  void Submit(Action action);
  void DoRun(net::Task run);
  void Apply(Action action);
  bool ClaimAnswer() { return state_.ClaimAnswer(); }

  StreamList<H2Stream>::Links links;  // of the connection's open streams

  // For the connection's sender.
  Answer& answer() { return answer_; }
  Kind kind() const { return kind_; }
  bool remote_closed() const { return remote_closed_; }  // the client will send no more
  // Whether the stream may stay open for ever: the client may go on sending, or the method is
  // endless.
  bool endless() const {
    if (kind_ == Kind::kUnary) return method_served_->endless;
    return kind_ == Kind::kStreaming && (!remote_closed_ || method_served_->endless);
  }
  // Whether a server that stops waits for this stream.
  bool is_running_call() const { return !endless() && !is_http_endless_ && !cancelled(); }
  void WriteOut(net::Connection& out, std::string_view frame_header, std::size_t bytes);
  // Called after a round of writing; tells the handler when much of its data has been sent.
  void Sent();

  // These are shown through the handles.
  const RequestHeaders& headers() const { return headers_; }
  std::optional<std::chrono::steady_clock::time_point> deadline() const { return deadline_.when(); }
  const net::Connection& connection() const { return *transport_; }
  LoopContext& context() const { return *context_; }
  bool cancelled() const { return state_.cancelled(); }
  std::size_t buffered_bytes() const { return state_.buffered_bytes(); }
  std::string& request() { return *request_; }  // unary calls only
  std::int32_t id() const { return id_; }

  // Callbacks of the handler, set on the loop.
  struct Callbacks {
    std::function<void(std::string)> message;
    std::function<void()> half_close;
    std::function<void()> drained;
    std::function<void()> cancel;
  };
  Callbacks on;

  // These are for HTTP handles only.
  void SendHttpHeaders(int status, const http::Headers& headers, bool body_follows);
  RequestBody& body() { return body_; }
  void WantBody();
  void ResumeBody();
  void Reset();
  void MarkHttpEndless() { is_http_endless_ = true; }

 private:
  void DispatchGrpc();
  // Returns false when the encoding is unknown and the call was refused.
  bool TakeEncoding();
  void DispatchHttp();
  void DeliverMessages();
  void Deliver(std::string message);
  void HandleRequest();
  void DeliverBody();
  // Returns false, and fails the call, if a reply of this size must not be queued.
  bool AdmitReply(std::size_t bytes);
  void CountMessage(std::size_t bytes);
  void QueuePart(std::size_t total, std::shared_ptr<ByteSource> part);
  void Queue(std::string bytes, std::shared_ptr<const std::string> shared);
  void Finish(int code, std::string_view text);
  void StartAnswer();
  void NotifyCancel();
  void ClearCallbacks();

  // h2_memory.cc
  enum class RequestMemory : std::uint8_t { kNone, kWaiting, kGranted, kUnreserved };
  budget::Client client() const;
  // Tells the connection what this call holds beside its reservations.
  void Recount();
  // Returns false, and ends the call, if it may not take more memory.
  bool AdmitInput(std::size_t bytes);
  void MessageQueued();
  void ReserveRequest();
  void ReceiveRequest(budget::ReservationPtr memory);
  HeldMemory& held();
  void Evict();
  void Discard(std::uint32_t reset_code, Code counted_as);

  H2Connection* connection_;
  const std::shared_ptr<net::Connection> transport_;
  const std::shared_ptr<LoopContext> context_;
  const std::int32_t id_;
  Kind kind_ = Kind::kPending;

  RequestHeaders headers_;
  RequestBody body_;                    // of plain HTTP
  RequestMessages messages_;            // of gRPC
  std::optional<std::string> request_;  // the message of a unary call, when it has come
  bool remote_closed_ = false;          // the client will send no more
  bool half_close_told_ = false;        // and a gRPC stream's handler knows it
  bool is_http_endless_ = false;

  const Router::Method* method_served_ = nullptr;  // of a gRPC call that is served
  CallState state_;
  CallCount count_;
  CallDeadline deadline_;
  Answer answer_;
  std::size_t request_bytes_ = 0;  // another thread may be changing request_
  std::size_t counted_bytes_ = 0;  // by Recount
  RequestMemory request_memory_ = RequestMemory::kNone;
  std::unique_ptr<HeldMemory> held_;  // null for most calls
};

}  // namespace quorate::server::rpc
