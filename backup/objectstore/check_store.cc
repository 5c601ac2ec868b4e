#include "backup/objectstore/check_store.h"

#include <algorithm>
#include <array>

#include "foundation/base/bytes.h"
#include "foundation/io/real_random.h"

namespace quorate::backup::objectstore {
namespace {

constexpr const char* kContent = "Quorate has checked this store. This object can be deleted.\n";
// Signatures and tokens are refused when the clocks differ by more than 5 to 15 minutes.
constexpr std::chrono::minutes kSkewMax{5};

// Advice for the user; empty if the store's own message is enough.
std::string AdviceFor(Code code, const std::string& step) {
  switch (code) {
    case Code::kPermissionDenied:
      return "; allow these credentials to " + step + " objects here";
    case Code::kNotFound:
      return "; create the bucket or container, or correct its name";
    case Code::kResourceExhausted:
      return "; free up space, or raise the store's quota";
    case Code::kUnavailable:
      return "; check the endpoint, the network path to it and its certificate";
    default:
      return {};
  }
}

// step: "write", "read", "list" or "delete".
Error Explained(const ObjectStore& store, const Error& error, const std::string& step) {
  std::string text = "cannot " + step + " objects: " + error.message;
  const auto ahead = store.ClockAhead();
  if (error.code == Code::kPermissionDenied && ahead && std::chrono::abs(*ahead) > kSkewMax) {
    return {Code::kFailedPrecondition, text + "; set the clock"};
  }
  return {error.code, text + AdviceFor(error.code, step)};
}

Status ReadBack(ObjectStore& store, const std::string& name) {
  const auto content = Get(store, name, std::string_view(kContent).size());
  if (!content.ok()) return Explained(store, content.error(), "read");
  if (*content != kContent) {
    return Error{Code::kDataLoss,
                 store.AddressOf(name) + ": the store returned different bytes than were written"};
  }
  const auto listed = store.List(name);
  if (!listed.ok()) return Explained(store, listed.error(), "list");
  if (std::ranges::find(*listed, name, &ObjectInfo::key) == listed->end()) {
    return Error{Code::kDataLoss,
                 store.AddressOf(name) + ": the store does not list an object that it has"};
  }
  return {};
}

}  // namespace

std::string MakeCheckName() {
  std::array<std::byte, 8> random{};
  io::RealRandom().Fill(random);
  return "quorate-check-" + ToHex(AsText(random));
}

Result<StoreCheckResult> CheckStore(ObjectStore& store, const std::string& name) {
  const Status written = store.Put(name, kContent);
  if (!written.ok()) return Explained(store, written.error(), "write");
  const Status read = ReadBack(store, name);
  const Status deleted = store.Delete(name);
  if (!read.ok()) return read.error();
  StoreCheckResult findings;
  if (!deleted.ok()) findings.delete_error = Explained(store, deleted.error(), "delete").message;
  findings.clock_ahead = store.ClockAhead();
  return findings;
}

}  // namespace quorate::backup::objectstore
