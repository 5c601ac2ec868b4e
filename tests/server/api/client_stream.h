// ClientStream: a fake client stream without a connection. It records the service's responses.
#pragma once

#include <cstdlib>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "server/rpc/call.h"
#include "server/rpc/router.h"

namespace quorate::server::api {

class ClientStream : public rpc::Stream {
 public:
  using Metadata = std::map<std::string, std::string, std::less<>>;

  explicit ClientStream(std::string path, Metadata metadata = {})
      : path_(std::move(path)), metadata_(std::move(metadata)) {}

  std::string_view path() const override { return path_; }
  std::string_view metadata(std::string_view name) const override {
    const auto found = metadata_.find(name);
    return found == metadata_.end() ? std::string_view() : found->second;
  }
  bool has_metadata(std::string_view name) const override { return metadata_.contains(name); }
  std::optional<std::chrono::steady_clock::time_point> deadline() const override { return {}; }
  const std::string& remote_address() const override { return address_; }
  const std::optional<tls::TlsPeer>& tls() const override { return no_tls_; }
  net::EventLoop& loop() const override { std::abort(); }
  bool cancelled() const override { return false; }
  void OnCancel(std::function<void()> cancelled) override { on_cancel = std::move(cancelled); }
  void OnMessage(std::function<void(std::string)> message) override {
    on_message = std::move(message);
  }
  void OnHalfClose(std::function<void()> closed) override { on_half_close = std::move(closed); }
  void OnDrained(std::function<void()>) override {}
  void Send(std::string message) override { sent.push_back(std::move(message)); }
  void Send(std::shared_ptr<const std::string> message) override { sent.push_back(*message); }
  void Finish(Status status) override {
    if (!end.has_value()) end = std::move(status);
  }
  std::size_t buffered_bytes() const override { return 0; }
  void PauseMessages() override { paused = true; }
  void ResumeMessages() override { paused = false; }

  bool paused = false;
  std::function<void(std::string)> on_message;
  std::function<void()> on_half_close, on_cancel;
  std::vector<std::string> sent;
  std::optional<Status> end;

 private:
  const std::string path_;
  const Metadata metadata_;
  const std::string address_;
  const std::optional<tls::TlsPeer> no_tls_;
};

// Opens a stream of the method that is registered for the path.
inline std::shared_ptr<ClientStream> OpenStream(const rpc::Router& router, const std::string& path,
                                                ClientStream::Metadata metadata = {}) {
  auto stream = std::make_shared<ClientStream>(path, std::move(metadata));
  router.FindMethod(path)->second.streaming(stream);
  return stream;
}

}  // namespace quorate::server::api
