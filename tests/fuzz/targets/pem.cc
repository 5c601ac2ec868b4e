// Fuzzes TLS files: certificates, keys and revocation lists in PEM.
#include "foundation/base/check.h"
#include "foundation/tls/pem_file.h"
#include "tests/fuzz/target.h"

namespace quorate::net {
namespace {

FUZZ_TARGET(pem) {
  const auto blocks = tls::ParsePem(input);
  if (!blocks.ok()) return;
  for (const tls::PemBlock& block : *blocks) {
    CHECK(block.label.find('\n') == std::string::npos);
    CHECK(block.encrypted == block.content.empty());
  }
}

}  // namespace
}  // namespace quorate::net
