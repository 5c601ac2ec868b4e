// Member: a peer transport behind a real listener on loopback, and the events that it receives.
#pragma once

#include <gtest/gtest.h>

#include <atomic>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "foundation/base/mutex.h"
#include "foundation/io/real_clock.h"
#include "foundation/io/real_disk.h"
#include "foundation/net/endpoint.h"
#include "foundation/net/listener.h"
#include "server/peer/transport.h"
#include "tests/peers/process.h"
#include "tests/support/wait.h"

namespace quorate::server::peer {

// Records the events that a member receives from the network.
class Heard final : public Events {
 public:
  void OnMessages(std::vector<raft::Message>& messages) override {
    MutexLock lock(mutex_);
    for (raft::Message& m : messages) messages_.push_back(std::move(m));
  }
  Term CurrentTerm() const override { return Term{term}; }
  void OnUnreachable(MemberId) override { ++unreachable; }
  void OnGone(MemberId member) override { gone = member.value; }
  void OnSelfRemoved() override { removed_self = true; }
  bool IsRemoved(MemberId member) const override { return member.value == removed_member; }
  bool TellsRemoved() const override { return tells; }
  bool TakesStranger(MemberId member) override { return member.value != refused_stranger; }

  std::vector<raft::Message> messages() const {
    MutexLock lock(mutex_);
    return messages_;
  }

  std::atomic<std::uint64_t> term{0};
  std::atomic<int> unreachable{0};
  std::atomic<std::uint64_t> gone{0};
  std::atomic<bool> removed_self{false};
  std::atomic<std::uint64_t> removed_member{0};
  std::atomic<bool> tells{true};  // the result of TellsRemoved()
  std::atomic<std::uint64_t> refused_stranger{0};

 private:
  mutable Mutex mutex_;
  std::vector<raft::Message> messages_;
};

inline bool RunNow(const std::function<void()>& task) {
  task();
  return true;
}

inline constexpr std::size_t kPostedBytesMax = 1 << 20;

// The certificates of a member that speaks TLS.
struct MemberTls {
  std::shared_ptr<tls::TlsServer> server;
  std::shared_ptr<tls::TlsClient> client;
  bool plain_too = false;
};

// A member that consists only of its transport.
class Member {
 public:
  explicit Member(std::uint64_t id, std::uint64_t cluster = 1, Background background = RunNow,
                  io::Disk* disk = nullptr, const MemberTls& tls = {}, Options options = {})
      : options_(std::move(options)), loop_("peer") {
    net::ListenOptions listen;
    listen.endpoint.host = "127.0.0.1";
    listen.endpoint.tls = tls.server != nullptr;
    listen.tls = tls.server;
    listen.plain_too = tls.plain_too;
    listen.on_rejected = [this](const std::string&, const std::string&, const Error&) {
      ++rejected_;
    };
    options_.tls = tls.client;
    listener_ = net::Listener::Bind({&loop_}, listen).value();
    options_.self = MemberId{id};
    options_.cluster = ClusterId{cluster};
    options_.peer_urls = {url()};
    options_.snapshot_directory = scratch_.path();
    options_.posted_bytes_max = kPostedBytesMax;
    loop_.Start();
    transport_ = std::make_unique<Transport>(
        options_, Transport::Parts{.loop = &loop_,
                                   .clock = &clock_,
                                   .disk = disk == nullptr ? &disk_ : disk,
                                   .background = std::move(background),
                                   .events = &heard_});
    server_ = std::make_unique<http::HttpServer>(
        http::HttpServerOptions{}, [this](std::shared_ptr<http::HttpExchange> exchange) {
          transport_->Serve(std::move(exchange));
        });
    listener_->Start([this](std::shared_ptr<net::Connection> connection) {
      server_->Serve(std::move(connection));
    });
  }
  ~Member() {
    listener_->Stop();
    transport_->Stop();
    server_->Drain(std::chrono::milliseconds(0));
    server_.reset();
    transport_.reset();
    loop_.Stop();
  }

  std::string url() const { return net::ToUrl(listener_->local()); }
  MemberId id() const { return options_.self; }
  Heard& heard() { return heard_; }
  int rejected() const { return rejected_; }  // connections that failed authentication
  Transport& transport() { return *transport_; }
  std::string directory() const { return scratch_.path(); }
  void Knows(const Member& other) { transport_->UpdatePeers({{other.id(), {other.url()}}}); }
  bool Reaches(const Member& other) { return transport_->ConnectedSince(other.id()).has_value(); }
  using Count = std::atomic<std::uint64_t> Traffic::*;
  std::uint64_t Counted(MemberId other, Count count) const {
    std::uint64_t value = 0;
    transport_->ForEachTraffic([&](MemberId member, const Traffic& traffic) {
      if (member == other) value = traffic.*count;
    });
    return value;
  }
  // Both streams from the other are open, which has sent no message yet: each stream begins with a
  // heartbeat.
  bool HasBothStreamsOf(const Member& other) const {
    std::string heartbeats;
    MakeEncoder(StreamKind::kAppend)->AppendHeartbeat(heartbeats);
    MakeEncoder(StreamKind::kMessage)->AppendHeartbeat(heartbeats);
    return Counted(other.id(), &Traffic::received_bytes) >= heartbeats.size();
  }

  void Send(MemberId to, raft::MessageType type, std::uint64_t term) {
    std::vector<raft::Message> messages(1);
    messages[0].type = type;
    messages[0].from = id();
    messages[0].to = to;
    messages[0].term = Term{term};
    transport_->Send(messages);
  }

 private:
  test::ScratchDirectory scratch_;
  io::RealClock clock_;
  io::RealDisk disk_;
  Heard heard_;
  std::atomic<int> rejected_{0};
  Options options_;
  net::EventLoop loop_;
  std::unique_ptr<net::Listener> listener_;
  std::unique_ptr<Transport> transport_;
  std::unique_ptr<http::HttpServer> server_;
};

}  // namespace quorate::server::peer
