#include "tests/bench/probes.h"

#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <future>
#include <iostream>
#include <string>
#include <string_view>

#include "foundation/etcdclient/pipeline.h"
#include "foundation/io/real_clock.h"
#include "tests/bench/connect.h"
#include "tests/bench/requests.h"

namespace quorate::bench {
namespace {

constexpr auto kProbeTimeout = std::chrono::minutes(10);
constexpr auto kProbePause = std::chrono::milliseconds(2);

Error ProbesFailed() {
  return {Code::kInternal, "the probing clients failed"};
}

Status Send(int socket, std::string_view text) {
  const ssize_t sent = send(socket, text.data(), text.size(), MSG_NOSIGNAL);
  if (sent != static_cast<ssize_t>(text.size())) return ProbesFailed();
  return {};
}

Result<std::string> Receive(int socket) {
  std::array<char, 256> text{};
  const ssize_t size = recv(socket, text.data(), text.size(), 0);
  if (size <= 0) return ProbesFailed();
  return std::string(text.data(), static_cast<std::size_t>(size));
}

// Probe: repeats one small request on its own connection, and keeps the longest wait.
class Probe {
 public:
  ~Probe() { stopping_ = true; }

  template <typename Request>
  Status Start(const etcdclient::Options& options, const etcdclient::Method& method) {
    pipeline_ = TRY(etcdclient::MakePipeline(options, 1));
    worst_ = std::async(std::launch::async, [this, method] {
      Request request;
      request.set_key("/probe");
      const io::RealClock clock;
      std::chrono::nanoseconds worst{0};
      do {
        const auto begin = clock.Now();
        pipeline_->Start(method, request, 0, kProbeTimeout);
        const auto done = pipeline_->Next(2 * kProbeTimeout);
        if (!done.has_value() || !done->status.ok()) ++errors_;
        worst = std::max(worst, clock.Now() - begin);
        pipeline_->Next(kProbePause);
      } while (!stopping_);
      return worst;
    });
    return {};
  }

  void Finish(const std::string& name, nlohmann::json& results) {
    stopping_ = true;
    results[name + "MaxUs"] = worst_.get().count() / 1000;
    results[name + "Errors"] = errors_;
  }

 private:
  std::unique_ptr<etcdclient::Pipeline> pipeline_;
  std::atomic<bool> stopping_ = false;
  std::uint64_t errors_ = 0;
  std::future<std::chrono::nanoseconds> worst_;  // last: its destructor waits for the thread
};

// The child's part: it probes between the parent's two messages, and answers each.
Status RunProbes(const Flags& flags, int socket) {
  TRY(Receive(socket));
  const etcdclient::Options options = TRY(LoggedInOptions(flags));
  Probe reads;
  Probe writes;
  TRY(reads.Start<etcdserverpb::RangeRequest>(options, etcdclient::kRange));
  TRY(writes.Start<etcdserverpb::PutRequest>(options, etcdclient::kPut));
  TRY(Send(socket, "started"));
  TRY(Receive(socket));
  nlohmann::json results;
  reads.Finish("read", results);
  writes.Finish("write", results);
  return Send(socket, results.dump());
}

}  // namespace

Result<std::unique_ptr<Probes>> Probes::Fork(const Flags& flags) {
  std::array<int, 2> sockets{};
  if (socketpair(AF_UNIX, SOCK_SEQPACKET, 0, sockets.data()) != 0) return ProbesFailed();
  const pid_t child = fork();
  if (child == 0) {
    close(sockets[0]);
    const Status status = RunProbes(flags, sockets[1]);
    if (!status.ok()) std::cerr << "Error: " << status.error().message << "\n";
    _exit(status.ok() ? 0 : 1);
  }
  close(sockets[1]);
  if (child > 0) return std::unique_ptr<Probes>(new Probes(child, sockets[0]));
  close(sockets[0]);
  return ProbesFailed();
}

Probes::~Probes() {
  close(socket_);
  waitpid(child_, nullptr, 0);
}

Status Probes::Start() const {
  TRY(Send(socket_, "start"));
  TRY(Receive(socket_));
  return {};
}

Result<nlohmann::json> Probes::Finish() const {
  TRY(Send(socket_, "stop"));
  return nlohmann::json::parse(TRY(Receive(socket_)));
}

}  // namespace quorate::bench
