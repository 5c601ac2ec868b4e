#include "server/discovery/join.h"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <utility>

#include "foundation/base/log.h"
#include "server/membership/initial_cluster.h"

namespace quorate::server::discovery {
namespace {

using Members = std::vector<Registry::Member>;

constexpr auto kRegistryPollInterval = std::chrono::seconds(1);
constexpr int kPollsBetweenLogs = 60;
constexpr int kDoublingsMax = 5;  // of the pause between attempts: 32 s
constexpr const char* kNewToken =
    "generate a new discovery token to bootstrap another cluster, or join the running one with "
    "--initial-cluster and --initial-cluster-state=existing";

Error Refusal(Code code, const std::string& reason, const std::string& advice) {
  return {code, "failed to join discovery cluster (" + reason + ")" +
                    (advice.empty() ? "" : "; " + advice)};
}

bool MayPass(Code code) {
  return code != Code::kCancelled && code != Code::kInvalidArgument &&
         code != Code::kPermissionDenied && code != Code::kAlreadyExists;
}

class Joining {
 public:
  Joining(Registry& registry, const Registry::Member& self, const Pause& pause)
      : registry_(registry), self_(self), pause_(pause) {}

  Result<std::string> Run(bool again) {
    TRY(LearnSize());
    TRY(Poll());  // so that a member that comes too late does not register
    TRY(Register(again));
    Members found = TRY(Poll());
    std::size_t logged = 0;
    for (int polls = 0; found.size() < size_; ++polls) {
      if (found.size() != logged || polls % kPollsBetweenLogs == 0) {
        log::Info("waiting for peers from discovery service",
                  {{"clusterSize", size_}, {"found-peers", found.size()}});
        logged = found.size();
      }
      if (!pause_(kRegistryPollInterval)) return Interrupted();
      found = TRY(Poll());
    }
    log::Info("found all needed peers from discovery service",
              {{"clusterSize", size_}, {"found-peers", found.size()}});
    found.resize(size_);
    return TextOf(found);
  }

 private:
  // Retries until there is a response or a permanent error.
  template <typename Ask>
  auto Insist(const char* step, const Ask& ask) -> decltype(ask()) {
    for (int failures = 1;; ++failures) {
      auto answer = ask();
      if (answer.ok()) return answer;
      if (answer.error().code == Code::kCancelled) return answer;
      if (!MayPass(answer.error().code)) {
        return Refusal(answer.error().code, answer.error().message, "");
      }
      const auto backoff = std::chrono::seconds(1U << std::min(failures, kDoublingsMax));
      log::Warn("retry connecting to discovery service",
                {{"reason", step},
                 {"backoff", std::to_string(backoff.count()) + "s"},
                 {"error", answer.error().message}});
      if (!pause_(backoff)) return Interrupted();
    }
  }

  Status LearnSize() {
    const auto text = TRY(Insist("cluster status check", [this] { return registry_.Size(); }));
    const std::string advice = "write the number of members to " + registry_.SizeKey();
    if (!text) return Refusal(Code::kNotFound, "discovery: size key not found", advice);
    const char* const end = text->data() + text->size();
    const auto parsed = std::from_chars(text->data(), end, size_);
    if (parsed.ec != std::errc{} || parsed.ptr != end || size_ == 0) {
      return Refusal(Code::kInvalidArgument, "discovery: size key is bad", advice);
    }
    return {};
  }

  Result<Members> Poll() {
    Members members = TRY(Insist("cluster status check", [this] { return registry_.Members(); }));
    const auto end = members.begin() +
                     static_cast<std::ptrdiff_t>(std::min<std::uint64_t>(members.size(), size_));
    const bool has_self = std::any_of(
        members.begin(), end, [this](const Registry::Member& each) { return each.id == self_.id; });
    if (!has_self && members.size() >= size_) {
      return Refusal(Code::kFailedPrecondition, "discovery: cluster is full", kNewToken);
    }
    return members;
  }

  // An attempt whose response was lost may have registered this member.
  Status Register(bool again) {
    Status done = Insist("register member itself", [&] {
      Status registered = registry_.Register(self_);
      const bool exists = !registered.ok() && registered.error().code == Code::kAlreadyExists;
      if (exists && again) return Status();
      again = true;
      return registered;
    });
    if (!done.ok() && done.error().code == Code::kAlreadyExists) {
      return Error{Code::kAlreadyExists,
                   done.error().message +
                       "; restore the member's data directory if it has started before, or use a "
                       "new discovery token if the previous bootstrap failed"};
    }
    return done;
  }

  Result<std::string> TextOf(const Members& members) const {
    std::string text;
    for (const Registry::Member& member : members) text += (text.empty() ? "" : ",") + member.urls;
    const auto parsed = membership::ParseInitialCluster(text);
    if (!parsed.ok()) {
      return Refusal(Code::kInvalidArgument, "discovery: invalid peer URL",
                     parsed.error().message + "; " + kNewToken);
    }
    if (parsed->size() != size_) {
      return Refusal(Code::kInvalidArgument, "discovery: found duplicate name",
                     "the members are " + text +
                         "; give each its own --name, and generate a new discovery token");
    }
    return text;
  }

  Registry& registry_;
  const Registry::Member& self_;
  const Pause& pause_;
  std::uint64_t size_ = 0;
};

}  // namespace

Result<std::string> Join(Registry& registry, const Registry::Member& self, bool again,
                         const Pause& pause) {
  return Joining(registry, self, pause).Run(again);
}

}  // namespace quorate::server::discovery
