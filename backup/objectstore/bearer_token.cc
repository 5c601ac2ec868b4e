#include "backup/objectstore/bearer_token.h"

#include <charconv>
#include <utility>

#include "backup/objectstore/json_fields.h"

namespace quorate::backup::objectstore {

Result<Expiring<std::string>> ReadBearerToken(const StoreResponse& response,
                                              const std::string& address, const io::Clock& clock) {
  const auto answer = JsonFields::Parse(response.body);
  std::string token = answer.ok() ? answer->Text("access_token") : "";
  if (token.empty()) return Error{Code::kUnknown, address + ": the response has no access_token"};
  const std::string text = answer->Text("expires_in");
  int seconds = 0;
  std::from_chars(text.data(), text.data() + text.size(), seconds);
  Expiring<std::string> expiring{std::move(token)};
  if (seconds > 0) expiring.expires = clock.WallNow() + std::chrono::seconds(seconds);
  return expiring;
}

}  // namespace quorate::backup::objectstore
