// SocketConnection: a Connection over a socket, with a TlsSession if it is encrypted.
//
// Only net's .cc files include this.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>

#include "foundation/net/connection.h"
#include "foundation/net/loop_parts.h"
#include "foundation/net/output_queue.h"
#include "foundation/tls/tls_session.h"

namespace quorate::net {

// OpenSocket: what remains of a connection that leaves its loop, for a connection on another one.
// Closes the socket if nobody takes it.
struct OpenSocket {
  OpenSocket(int socket, std::unique_ptr<tls::TlsSession> tls, std::shared_ptr<void> held)
      : descriptor(socket), session(std::move(tls)), guard(std::move(held)) {}
  ~OpenSocket();
  OpenSocket(const OpenSocket&) = delete;
  OpenSocket& operator=(const OpenSocket&) = delete;

  int descriptor;  // -1: taken
  std::unique_ptr<tls::TlsSession> session;
  std::shared_ptr<void> guard;
};

class SocketConnection final : public Connection, public Watcher {
 public:
  // Takes over a connected, non-blocking socket. `guard` is destroyed when the connection closes.
  SocketConnection(EventLoop& loop, int socket, std::unique_ptr<tls::TlsSession> session,
                   std::shared_ptr<void> guard);
  SocketConnection(EventLoop& loop, OpenSocket& socket)
      : SocketConnection(loop, std::exchange(socket.descriptor, -1), std::move(socket.session),
                         std::move(socket.guard)) {}
  ~SocketConnection() override;

  // Makes the TLS handshake within `timeout`, then calls `done`; at once for plaintext. Call this
  // before Start.
  void Handshake(std::chrono::milliseconds timeout, std::function<void(Status)> done);
  // If the other side does not begin with a TLS handshake, the connection becomes a plain one. Call
  // this before Handshake.
  void AcceptPlaintext() { may_be_plain_ = session_ != nullptr; }
  tls::TlsSession* session() { return session_.get(); }  // null: plaintext
  // Ends this connection without closing its socket. REQUIRES: an open connection after Handshake
  // and before Start.
  std::shared_ptr<OpenSocket> Leave();

  void Start(ConnectionHandler* handler) override;
  void Detach() override { handler_ = nullptr; }
  void Write(std::string_view bytes) override;
  void Write(std::string bytes, std::nullptr_t) override;
  void Write(std::shared_ptr<const void> owner, std::string_view bytes) override;
  std::size_t buffered_bytes() const override { return out_.bytes() + cipher_bytes(); }
  void PauseReading() override { paused_ = true; }
  void ResumeReading() override;
  void CloseWhenFlushed(std::chrono::milliseconds patience) override;
  void Close() override;
  bool closed() const override { return closed_; }
  EventLoop& loop() override { return loop_; }
  const std::string& remote_address() const override { return remote_; }
  const std::string& local_address() const override { return local_; }
  const std::optional<tls::TlsPeer>& tls() const override { return peer_; }

 private:
  std::shared_ptr<SocketConnection> Self();
  std::size_t cipher_bytes() const { return session_ == nullptr ? 0 : session_->output().size(); }
  bool wants_reading() const;
  void OnReady(Readiness ready) override;
  void ReadSome();
  void DetectPlaintext();
  void ReadLater();
  void Received(std::string_view bytes);
  void InputEnded();
  void Deliver(std::string_view bytes);
  void DeliverDecrypted();
  void ContinueHandshake();
  void FinishHandshake(const Status& status);
  void ScheduleFlush();
  void Flush();
  bool FlushPlain();
  bool FlushCipher();
  std::string_view NextRecords();
  bool SendSome(std::span<const std::string_view> pieces, std::size_t* sent);
  void AfterFlush();
  void AwaitIdleness();
  void Fail(Error reason);

  const std::shared_ptr<EventLoop::Impl> loop_parts_;
  EventLoop& loop_;
  std::optional<Descriptor> descriptor_;  // nullopt: closed
  std::unique_ptr<tls::TlsSession> session_;
  std::shared_ptr<void> guard_;
  ConnectionHandler* handler_ = nullptr;
  OutputQueue out_;  // plaintext
  std::string remote_;
  std::string local_;
  std::optional<tls::TlsPeer> peer_;
  std::function<void(Status)> handshake_done_;
  std::unique_ptr<Timer> timer_;  // for the handshake, then for idleness, in the end for closing
  bool may_be_plain_ = false;     // no byte has arrived yet that tells
  bool started_ = false;
  bool paused_ = false;
  bool readable_ = false;     // there may be something to read
  bool ended_ = false;        // the other side has ended its stream
  bool input_ended_ = false;  // and the handler has seen that
  bool read_posted_ = false;
  bool write_awaited_ = false;
  bool flush_scheduled_ = false;
  bool busy_ = false;       // something was sent since AwaitIdleness
  bool closing_ = false;    // CloseWhenFlushed was called
  bool shut_down_ = false;  // our direction is closed; bytes that still arrive are dropped
  bool closed_ = false;
};

}  // namespace quorate::net
