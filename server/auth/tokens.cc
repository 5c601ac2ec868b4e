#include "server/auth/tokens.h"

#include <map>
#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/digest.h"
#include "foundation/base/duration.h"
#include "foundation/base/etcd_errors.h"
#include "server/auth/jwt.h"

namespace quorate::server::auth {
namespace {

using Kind = TokenOptions::Kind;
using Settings = std::map<std::string, std::string, std::less<>>;

constexpr std::chrono::minutes kJwtTtl{5};
constexpr std::string_view kRootUser = "root";
constexpr std::string_view kBearer = "Bearer ";

Error BadOptions(const std::string& why) {
  return Error{Code::kInvalidArgument, "auth: invalid auth options: " + why};
}

// Reads ",name=value,name=value".
Result<Settings> ParseSettings(std::string_view text) {
  Settings settings;
  while (!text.empty()) {
    text.remove_prefix(1);
    const std::string_view pair = text.substr(0, text.find(','));
    text.remove_prefix(pair.size());
    const std::size_t equals = pair.find('=');
    if (equals == std::string_view::npos || pair.find('=', equals + 1) != std::string_view::npos) {
      return BadOptions("\"" + std::string(pair) + "\" is not name=value");
    }
    const std::string name(pair.substr(0, equals));
    if (!settings.emplace(name, pair.substr(equals + 1)).second) {
      return BadOptions(name + " is given twice");
    }
  }
  return settings;
}

std::string Take(Settings& settings, std::string_view name) {
  const auto found = settings.find(name);
  if (found == settings.end()) return "";
  std::string value = std::move(found->second);
  settings.erase(found);
  return value;
}

std::string_view WithoutBearer(std::string_view token) {
  if (token.starts_with(kBearer)) token.remove_prefix(kBearer.size());
  return token;
}

Result<tls::PemFile> ReadKey(io::Disk& disk, const std::string& file) {
  if (file.empty()) return tls::PemFile{};
  std::string bytes = TRY(io::ReadFile(disk, file));
  return tls::PemFile{file, std::move(bytes)};
}

}  // namespace

Result<TokenOptions> ParseTokenOptions(std::string_view flag, std::chrono::seconds simple_ttl) {
  const std::string_view kind = flag.substr(0, flag.find(','));
  Settings settings = TRY(ParseSettings(flag.substr(kind.size())));
  TokenOptions options;
  if (kind == "jwt") {
    options.kind = Kind::kJwt;
    options.method = Take(settings, "sign-method");
    options.private_key_file = Take(settings, "priv-key");
    options.public_key_file = Take(settings, "pub-key");
    const std::string ttl = Take(settings, "ttl");
    auto parsed = ttl.empty() ? std::chrono::nanoseconds(kJwtTtl) : ParseDuration(ttl);
    if (!parsed.ok()) return BadOptions("ttl: " + parsed.error().message);
    options.ttl = *parsed;
  } else if (kind == "simple") {
    if (simple_ttl > std::chrono::seconds(0)) options.ttl = simple_ttl;
  } else if (kind.empty()) {
    options.kind = Kind::kNone;
  } else {
    return BadOptions("the token type must be simple or jwt, not \"" + std::string(kind) + "\"");
  }
  for (const auto& [name, value] : settings) options.unknown.push_back(name);
  return options;
}

Result<std::unique_ptr<Tokens>> Tokens::Make(const TokenOptions& options, io::Disk& disk,
                                             const io::Clock& clock, io::Random& random) {
  std::optional<SigningKey> key;
  if (options.kind == Kind::kJwt) {
    const tls::PemFile private_key = TRY(ReadKey(disk, options.private_key_file));
    const tls::PemFile public_key = TRY(ReadKey(disk, options.public_key_file));
    key = TRY(SigningKey::Load(options.method, private_key, public_key));
  }
  return std::make_unique<Tokens>(clock, random, options, std::move(key));
}

Tokens::Tokens(const io::Clock& clock, io::Random& random, TokenOptions options,
               std::optional<SigningKey> key)
    : options_(std::move(options)),
      key_(std::move(key)),
      clock_(clock),
      random_(random),
      simple_(options_.ttl, clock) {}

Result<Caller> Tokens::Identify(const Credentials& credentials) {
  if (!enabled()) return Caller{};
  if (credentials.token) {
    auto caller = Read(WithoutBearer(*credentials.token));
    if (!caller) return errors::InvalidAuthToken();
    if (key_ && users_.IsOutdated(*caller)) return errors::AuthOldRevision();
    return std::move(*caller);
  }
  if (!credentials.common_name || credentials.from_gateway) return Caller{};
  return Caller{std::string(*credentials.common_name), revision()};
}

Result<Caller> Tokens::Reidentify(const Credentials& credentials, Result<Caller> before) {
  const bool is_signed = credentials.token && key_;
  if (is_signed && before.ok() && users_.IsOutdated(*before)) return errors::AuthOldRevision();
  if (is_signed || (before.ok() && before->revision == revision())) return before;
  return Identify(credentials);
}

Status Tokens::CheckUser(const Caller& caller) const {
  if (!enabled()) return {};
  if (caller.revision == 0) return errors::UserNameEmpty();
  // A member that is ahead of this one has signed the token, perhaps for a user that is new.
  if (caller.revision > revision() || users_.Has(caller.user)) return {};
  return errors::PermissionDenied();
}

std::optional<Caller> Tokens::Read(std::string_view token) {
  if (key_) return ReadJwt(*key_, token, clock_.WallNow());
  // The revision is read first: if the token's user changes in between, the older revision makes
  // every member reject the request.
  const std::uint64_t known = revision();
  auto user = simple_.Use(token);
  if (!user) return std::nullopt;
  return Caller{std::move(*user), known};
}

LogIndex Tokens::EntryToAwait(std::string_view token) {
  token = WithoutBearer(token);
  if (options_.kind != Kind::kSimple || simple_.Knows(token)) return {};
  return IndexOf(token).value_or(LogIndex{});
}

Caller Tokens::Root() const {
  return enabled() ? Caller{std::string(kRootUser), revision()} : Caller{};
}

std::string Tokens::GenerateTokenPrefix() {
  return options_.kind == Kind::kSimple ? MakeTokenPrefix(random_) : "";
}

void Tokens::SetState(bool enabled, std::uint64_t revision) {
  revision_ = revision;
  enabled_ = enabled;
  if (!enabled) simple_.Clear();
}

void Tokens::ResetUser(std::string_view user) {
  simple_.RemoveOf(user);
  AddUser(user);
}

void Tokens::RemoveUser(std::string_view user) {
  simple_.RemoveOf(user);
  users_.Remove(user, revision() + 1);
}

void Tokens::ResetAll(const std::vector<std::string>& users, std::uint64_t revision) {
  simple_.Clear();
  users_.Reset(users, revision);
}

Result<std::string> Tokens::Assign(std::string_view user, std::string_view letters, LogIndex index,
                                   bool awaited) {
  if (options_.kind == Kind::kNone) return errors::AuthFailed();
  if (key_) {
    if (!awaited) return std::string();
    return MakeJwt(*key_, Caller{std::string(user), revision()}, clock_.WallNow() + options_.ttl);
  }
  std::string token = MakeSimpleToken(letters, index);
  simple_.Add(token, user);
  return token;
}

std::string Fingerprint(std::string_view token) {
  return ToHex(Sha256::Of(token)).substr(0, 12);
}

}  // namespace quorate::server::auth
