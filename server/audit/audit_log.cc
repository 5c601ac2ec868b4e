#include "server/audit/audit_log.h"

#include <cstddef>
#include <vector>

#include "foundation/base/log.h"
#include "foundation/base/strings.h"

namespace quorate::server::audit {
namespace {

constexpr std::size_t kCallerBytesMax = 256;

std::string NameText(std::string_view name) {
  return strings::Printable(name.substr(0, kCallerBytesMax));
}

// A user keeps its limit at every address, and an anonymous client at every port.
std::string ClientOf(const Caller& caller) {
  if (!caller.user.empty()) return "user " + NameText(caller.user);
  if (!caller.certificate.empty()) return "certificate " + NameText(caller.certificate);
  return std::string(caller.address.substr(0, caller.address.rfind(':')));
}

void WriteLine(log::Level level, const Caller& caller, const Exchange& exchange, const Event& event,
               std::uint64_t suppressed) {
  std::vector<log::Field> fields = {
      {"method", exchange.method()},
      {"user", NameText(caller.user)},
      {"certificate", NameText(caller.certificate)},
      {"remote-addr", caller.address},
      {"result", exchange.result.ok() ? "ok" : NameText(exchange.result.error().message)}};
  fields.insert(fields.end(), event.fields.begin(), event.fields.end());
  if (suppressed > 0) fields.emplace_back("left-out", suppressed);
  log::Write(level, "audit", fields);
}

}  // namespace

void AuditLog::RecordChanges(Instant now, const Caller& caller, const Exchange& exchange,
                             bool shows_keys) {
  for (const Event& event : FindChanges(exchange, shows_keys)) {
    const std::string method(exchange.method());
    const bool deletes = method == "Txn" || method == "DeleteRange";
    const std::size_t digits = std::to_string(event.deleted_keys).size();
    const std::string kind = method + (exchange.result.ok() ? std::to_string(digits) : " failed");
    if (const auto suppressed =
            Take(deletes ? Limit::kDeletions : Limit::kAdministration, now, kind, caller)) {
      WriteLine(log::Level::kInfo, caller, exchange, event, *suppressed);
    }
  }
}

void AuditLog::RecordDenial(Instant now, const Caller& caller, const Exchange& exchange,
                            bool shows_keys) {
  if (const auto suppressed = Take(Limit::kDenials, now, "", caller))
    WriteLine(log::Level::kWarn, caller, exchange, DescribeDenial(exchange, shows_keys),
              *suppressed);
}

std::optional<std::uint64_t> AuditLog::Take(Limit limit, Instant now, const std::string& kind,
                                            const Caller& caller) {
  const std::string client = ClientOf(caller);
  const MutexLock lock(mutex_);
  LineLimiter* limiter = &administration_;
  if (limit == Limit::kDenials) limiter = &denials_;
  if (limit == Limit::kDeletions) limiter = &deletions_;
  const std::optional<std::uint64_t> suppressed = limiter->Take(now, kind, client);
  if (!suppressed) ++suppressed_lines_;
  return suppressed;
}

}  // namespace quorate::server::audit
