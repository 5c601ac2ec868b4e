// Greeter: a server that sends fixed bytes on every new connection, and nothing else.
#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "tests/foundation/net/fixture.h"

namespace quorate::net {

class Greeter final : ConnectionHandler {
 public:
  explicit Greeter(std::string greeting) : greeting_(std::move(greeting)) {
    ListenOptions listen;
    listen.endpoint = ParseHostPort("127.0.0.1:0").value();
    listener_ = Listener::Bind({&loop_.loop}, std::move(listen)).value();
    listener_->Start([this](std::shared_ptr<Connection> connection) {
      connection->Start(this);
      connection->Write(greeting_);
      connections_.push_back(std::move(connection));
    });
  }
  ~Greeter() override {
    listener_->Stop();
    loop_.loop.RunSync([this] {
      for (const auto& connection : connections_) {
        connection->Detach();
        connection->Close();
      }
    });
  }
  Greeter(const Greeter&) = delete;
  Greeter& operator=(const Greeter&) = delete;

  std::string address() const { return "127.0.0.1:" + std::to_string(listener_->local().port); }

 private:
  void OnData(std::string_view /*bytes*/) override {}
  void OnClosed(const Error& /*reason*/) override {}

  const std::string greeting_;
  RunningLoop loop_{"greeter"};
  std::vector<std::shared_ptr<Connection>> connections_;  // on the loop
  std::unique_ptr<Listener> listener_;
};

// The first frame of an HTTP/2 server. It sets the maximum frame size; values below 16,384 are
// illegal.
inline std::string SettingsWithFrameSize(char bytes) {
  const std::string head("\0\0\x06\x04\0\0\0\0\0\0\x05\0\0\0", 14);
  return head + bytes;
}

}  // namespace quorate::net
