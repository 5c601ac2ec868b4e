#include "server/duties/rejections.h"

#include <memory>
#include <utility>
#include <vector>

#include "foundation/base/log.h"
#include "foundation/base/log_rate_limiter.h"
#include "foundation/net/event_loop.h"

namespace quorate::server::duties {

std::function<void(const std::string&, const std::string&, const Error&)> LogRejections(
    const std::string& endpoint) {
  return [message = "rejected connection on " + endpoint + " endpoint",
          limit = std::make_shared<log::LogRateLimiter>()](
             const std::string& remote, const std::string& server_name, const Error& error) {
    std::vector<log::Field> fields = {
        {"remote-addr", remote}, {"server-name", server_name}, {"error", error.message}};
    if (error.message == "EOF") return log::Write(log::Level::kDebug, message, fields);
    limit->Write(net::EventLoop::Now(), log::Level::kWarn, message, std::move(fields));
  };
}

}  // namespace quorate::server::duties
