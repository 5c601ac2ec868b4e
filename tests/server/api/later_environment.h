// LaterEnvironment: gives tasks for later to the test.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "server/api/context.h"

namespace quorate::server::api {

class LaterEnvironment final : public Environment {
 public:
  membership::Liveness liveness() const override { return alive; }
  std::int64_t unix_seconds() const override { return 0; }
  SystemFacts facts() const override { return {}; }
  ProcessFacts process() const override { return {}; }
  storage::Sizes sizes() const override { return {}; }
  std::vector<PeerTraffic> traffic() const override { return {}; }
  void AskLeader(std::string path, std::string body, std::string, Answered done) override {
    questions.push_back({std::move(path), std::move(body), done});
    leader_answer = std::move(done);
  }
  void StreamSnapshot(std::shared_ptr<SnapshotSink>) override {}
  void HashContent(std::function<void(Result<std::uint32_t>)> done) override { done(content_hash); }
  void After(std::chrono::nanoseconds, std::function<void()> task) override {
    later.push_back(std::move(task));
  }
  bool WorkOnPassword(const std::string& client, std::function<void()> task) override {
    password_client = client;
    if (const auto first = std::exchange(before_password, nullptr)) first();
    task();
    return true;
  }

  struct Question {
    std::string path;
    std::string body;
    Answered answer;
  };
  void RunLater() {
    for (const auto& task : std::exchange(later, {})) task();
  }

  std::deque<Question> questions;  // to the leader
  membership::Liveness alive;
  std::deque<std::function<void()>> later;
  Answered leader_answer;  // of the latest question to the leader
  Result<std::uint32_t> content_hash = 0U;
  std::string password_client;            // who asked for the latest work on a password
  std::function<void()> before_password;  // runs once, before the next work on a password
};

}  // namespace quorate::server::api
