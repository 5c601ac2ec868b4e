#include "server/app/authentication.h"

#include <string>

#include "foundation/base/log.h"
#include "server/app/room_options.h"
#include "server/auth/password.h"

namespace quorate::server::app {

Result<std::unique_ptr<auth::Tokens>> MakeTokens(const config::Options& options, io::Disk& disk,
                                                 const io::Clock& clock, io::Random& random) {
  const auth::TokenOptions asked = TRY(AuthOptions(options));
  for (const std::string& name : asked.unknown) {
    log::Warn("an option of --auth-token has no effect", {{"option", name}});
  }
  if (options.bcrypt_cost < auth::kBcryptCostMin || options.bcrypt_cost > auth::kBcryptCostMax) {
    log::Warn("use default bcrypt cost instead of the invalid given cost",
              {{"min-cost", auth::kBcryptCostMin},
               {"max-cost", auth::kBcryptCostMax},
               {"default-cost", auth::kBcryptCostDefault},
               {"given-cost", options.bcrypt_cost}});
  }
  auto tokens = auth::Tokens::Make(asked, disk, clock, random);
  if (!tokens.ok()) return Annotate(tokens.error(), "--auth-token");
  return tokens;
}

}  // namespace quorate::server::app
