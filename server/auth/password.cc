#include "server/auth/password.h"

#include <crypt.h>

#include <memory>

#include "foundation/base/base64.h"
#include "foundation/base/check.h"
#include "foundation/base/etcd_errors.h"
#include "proto/rpc.pb.h"

namespace quorate::server::auth {
namespace {

constexpr std::size_t kPasswordBytesMax = 72;  // bcrypt reads no more
constexpr std::size_t kHashSize = 60;          // "$2a$10$", 22 characters of salt, 31 of hash
constexpr std::size_t kResultAt = 29;

// libcrypt computes "$2a$" differently for a few passwords that are not UTF-8. "$2b$" is the
// algorithm that Go's package uses for every prefix.
constexpr std::string_view kComputedAs = "$2b$";
constexpr std::string_view kStoredAs = "$2a$";

// Returns "" when libcrypt refuses the setting.
std::string Crypt(std::string_view password, const std::string& setting) {
  // libcrypt refuses phrases of 512 bytes, and Go's package only ignores what bcrypt does not read.
  const std::string phrase(password.substr(0, kPasswordBytesMax));
  const auto work = std::make_unique<crypt_data>();
  const char* hash = crypt_rn(phrase.c_str(), setting.c_str(), work.get(), sizeof(crypt_data));
  const std::string text = hash == nullptr ? "" : hash;
  return text.size() == kHashSize ? text : "";
}

bool HasZeroByte(std::string_view password) {
  return password.find('\0') != std::string_view::npos;
}

template <typename Request>
Status ReplacePassword(Request& request, int cost, io::Random& random) {
  Salt salt;
  random.Fill(salt);
  const std::string hash = TRY(HashPassword(request.password(), cost, salt));
  request.set_hashedpassword(EncodeBase64(hash, Base64::kStandard));
  request.clear_password();
  return {};
}

}  // namespace

int BcryptCost(std::uint64_t flag) {
  const bool legal = flag >= kBcryptCostMin && flag <= kBcryptCostMax;
  return legal ? static_cast<int>(flag) : kBcryptCostDefault;
}

Result<std::string> HashPassword(std::string_view password, int cost, const Salt& salt) {
  CHECK(cost >= kBcryptCostMin && cost <= kBcryptCostMax);
  if (password.size() > kPasswordBytesMax) return errors::PasswordTooLong();
  if (HasZeroByte(password)) {
    return Error{Code::kInvalidArgument, "the password contains a zero byte; choose another one"};
  }
  std::array<char, CRYPT_GENSALT_OUTPUT_SIZE> setting{};
  const char* made =
      crypt_gensalt_rn(std::string(kComputedAs).c_str(), static_cast<unsigned long>(cost),
                       reinterpret_cast<const char*>(salt.data()), static_cast<int>(salt.size()),
                       setting.data(), static_cast<int>(setting.size()));
  CHECK(made != nullptr);
  std::string hash = Crypt(password, made);
  CHECK(!hash.empty());
  return hash.replace(0, kStoredAs.size(), kStoredAs);
}

bool PasswordMatches(std::string_view password, std::string_view hash) {
  if (hash.size() != kHashSize || !hash.starts_with("$2") || hash[3] != '$') return false;
  std::string setting(hash.substr(0, kResultAt));
  setting.replace(0, kComputedAs.size(), kComputedAs);
  const std::string computed = Crypt(password, setting);
  if (computed.empty()) return false;
  unsigned char difference = HasZeroByte(password) ? 1 : 0;
  for (std::size_t i = kResultAt; i < kHashSize; ++i) {
    difference |= static_cast<unsigned char>(computed[i] ^ hash[i]);
  }
  return difference == 0;
}

Status HashPasswordOf(etcdserverpb::AuthUserAddRequest& request, int cost, io::Random& random) {
  if (request.options().no_password()) {
    request.clear_password();  // etcd's log would hold it
    return {};
  }
  return ReplacePassword(request, cost, random);
}

Status HashPasswordOf(etcdserverpb::AuthUserChangePasswordRequest& request, int cost,
                      io::Random& random) {
  if (request.password().empty()) return {};
  return ReplacePassword(request, cost, random);
}

}  // namespace quorate::server::auth
