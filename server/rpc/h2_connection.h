// H2Connection: one HTTP/2 connection: passes bytes between a connection, nghttp2 and its streams.
//
// Input is read in pieces of up to 64 KiB and parsed by nghttp2. The output of all streams is
// written in one go. What the socket cannot take yet stays in the streams.
//
// It carries out what its parts decide: Keepalive (is the client still there?), PingLimit (does it
// ping too often?), BdpPing (may this ping wait?) and ConnectionMemory (may it hold more?).
//
// Ownership: the server's table holds it until the transport is closed.
// Thread: its loop.
#pragma once

#include <nghttp2/nghttp2.h>

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "foundation/net/connection.h"
#include "server/rpc/bdp_ping.h"
#include "server/rpc/connection_memory.h"
#include "server/rpc/h2_stream.h"
#include "server/rpc/keepalive.h"
#include "server/rpc/loop_context.h"
#include "server/rpc/ping_limit.h"
#include "server/rpc/reset_limit.h"
#include "server/rpc/server.h"
#include "server/rpc/stream_list.h"

namespace quorate::server::rpc {

class H2Connection final : public net::ConnectionHandler,
                           public std::enable_shared_from_this<H2Connection> {
 public:
  H2Connection(const ServerOptions& options, std::shared_ptr<const Router> router,
               std::shared_ptr<ServerCounters> counters, std::shared_ptr<LoopContext> context,
               std::shared_ptr<net::Connection> transport, std::function<void()> closed);
  ~H2Connection() override;

  void Begin(std::string_view already_read);
  // Announces the end with a GOAWAY and a PING. The client's answer shows that all calls that it
  // began before have arrived, and leads to FinishDrain().
  void GoAway();
  // The same for a server that stops: FinishDrain() also ends the endless calls.
  void Drain();
  // Sends the last GOAWAY. The client closes the connection when it has read its last response;
  // only a server that stops closes it first.
  void FinishDrain();
  // Whether the client may still begin a call.
  bool accepts_calls() const { return !failed_ && draining_ != Draining::kGoaway; }
  bool HasRunningCalls() const;
  // For Server::SetShedding.
  void NoteUnavailable() {
    if (context_->shedding) GoAway();
  }
  void Close() { transport_->Close(); }

  void OnData(std::string_view bytes) override;
  void OnDrained() override { Pump(); }
  void OnClosed(const Error& reason) override;

  // Writes what nghttp2 has to send.
  void Pump();
  void MarkDirty();

  // For H2Stream.
  using Fields = std::vector<std::pair<std::string, std::string>>;
  // trailers_only: the headers contain the stream's status and end the stream.
  void SubmitGrpcHeaders(H2Stream& stream, bool trailers_only);
  void SubmitHttpHeaders(H2Stream& stream, const Fields& fields, bool body_follows);
  void ResumeSending(H2Stream& stream);
  void ResetStream(H2Stream& stream, std::uint32_t code);
  void Consume(H2Stream& stream, std::size_t stream_bytes);
  void OpenWindow(H2Stream& stream, std::size_t bytes);
  void NotifyWhenSent(std::shared_ptr<H2Stream> stream);

  HeldMemory::Transfer OutputProgress(H2Stream& stream) const;
  ConnectionMemory& memory() { return memory_; }
  const ServerOptions& options() const { return options_; }
  const Router& router() const { return *router_; }
  ServerCounters& counters() const { return *counters_; }
  const std::shared_ptr<net::Connection>& transport() const { return transport_; }
  const std::shared_ptr<LoopContext>& context() const { return context_; }

 private:
  friend struct H2Callbacks;

  void OpenStream(std::int32_t id);
  void CloseStream(H2Stream& stream);
  void OnFrame(const nghttp2_frame& frame);
  void OnPing(bool is_answer, const std::uint8_t* data);
  void AcknowledgePing(const std::uint8_t* data);
  void AcknowledgeBdpPing();
  void OnFrameSent(const nghttp2_frame& frame);
  ssize_t ReadSource(H2Stream& stream, std::size_t length, std::uint32_t* flags);
  void SendData(H2Stream& stream, const std::uint8_t* frame_header, std::size_t length);
  void ArmKeepalive(std::chrono::nanoseconds delay);
  void KeepaliveDue();
  void Submit(H2Stream& stream, const nghttp2_nv* headers, std::size_t count, bool body);
  void FailConnection(std::uint32_t code, std::string_view text);
  void CloseIfDone();

  const ServerOptions options_;
  const std::shared_ptr<const Router> router_;
  const std::shared_ptr<ServerCounters> counters_;
  const std::shared_ptr<LoopContext> context_;
  const std::shared_ptr<net::Connection> transport_;
  std::function<void()> closed_;
  nghttp2_session* session_ = nullptr;
  StreamList<H2Stream> streams_;
  ConnectionMemory memory_;
  std::uint64_t data_bytes_ = 0;  // written to the transport
  // Streams whose Sent() must be called after this round of writing.
  std::vector<std::shared_ptr<H2Stream>> sent_;
  bool dirty_ = false;       // nghttp2 may have something to send
  bool in_session_ = false;  // nghttp2 reads or writes, so it cannot be asked for more now
  bool failed_ = false;
  bool stopping_ = false;
  enum class Draining : std::uint8_t { kNo, kNoticed, kGoaway };  // what the client was sent
  Draining draining_ = Draining::kNo;

  Keepalive keepalive_;
  PingLimit client_pings_;
  ResetLimit resets_;
  BdpPing bdp_ping_;
  net::Timer keepalive_timer_;
  net::Timer bdp_ping_timer_;
};

}  // namespace quorate::server::rpc
