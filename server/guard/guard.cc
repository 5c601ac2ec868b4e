#include "server/guard/guard.h"

#include <utility>

#include "server/guard/cluster_rollback.h"

namespace quorate::server::guard {

Guard::Guard(const Context& context, const CorruptionCheckOptions& options)
    : context_(context),
      response_(context_),
      state_check_(context_, response_),
      corruption_check_(context_, response_, options) {}

Result<std::optional<ExitReason>> Guard::Begin(
    std::uint64_t nonce, const std::map<MemberId, std::vector<std::string>>& others,
    std::chrono::nanoseconds timeout) {
  HelloResult result = TRY(BeginIncarnation(
      *context_.incarnation_log, nonce, context_.node->status(), others, timeout,
      [this](const std::vector<std::string>& urls, std::string body,
             std::function<void(Result<std::string>)> done) {
        context_.environment->PostTo(urls, "/quorate/hello", std::move(body), std::move(done));
      }));
  context_.observer->HellosUnknown(result.unknown);
  return std::move(result.ending);
}

void Guard::Start() {
  state_check_.Start();
  corruption_check_.Start();
}

void Guard::Stop() {
  state_check_.Stop();
  corruption_check_.Stop();
}

// A hello must be answered while this member is still starting, so it does not wait for the node.
void Guard::Answer(const std::string& path, const std::string& body,
                   std::function<void(Result<std::string>)> done) {
  if (path == "/quorate/hello") {
    return done(AnswerHello(*context_.incarnation_log, context_.node->status(),
                            *context_.cluster->roster(), body));
  }
  if (path == kRollbackPath) return done(ToJson(context_.incarnation_log->rollback()));
  if (path == "/quorate/state") {
    return context_.node->Post(
        [this, body, done = std::move(done)] { done(state_check_.Answer(body)); });
  }
  if (path == "/quorate/compared") return corruption_check_.AnswerCompared(std::move(done));
  if (path == "/quorate/verdict") {
    return context_.node->Post([this, body, done = std::move(done)]() mutable {
      response_.Answer(body, [done = std::move(done)](const Status& status) {
        if (status.ok()) return done(std::string("{}"));
        done(status.error());
      });
    });
  }
  done(Error{Code::kNotFound, "404 page not found"});
}

}  // namespace quorate::server::guard
