#include "server/listeners/member_tls.h"

#include <string>
#include <utility>

#include "server/boot/boot.h"
#include "server/config/tls.h"

namespace quorate::server::listeners {
namespace {

constexpr const char* kClientFlags =
    "--cert-file, --key-file, --trusted-ca-file and --client-crl-file";
constexpr const char* kPeerFlags =
    "--peer-cert-file, --peer-key-file, --peer-trusted-ca-file and --peer-crl-file";
constexpr const char* kToPeersFlags =
    "--peer-client-cert-file, --peer-client-key-file, --peer-cert-file, --peer-key-file and "
    "--peer-trusted-ca-file";

// flags: those that name the files of this side.
Error Explain(Error error, const char* flags) {
  if (error.code == Code::kFailedPrecondition) {
    error.message += std::string("; check the files of ") + flags;
  }
  return error;
}

Result<MemberTls> Make(const config::Options& options) {
  TRY(config::EnsureSelfSignedCertificates(options));
  const config::TlsOptions wanted = config::MakeTls(options);
  MemberTls tls;
  if (wanted.clients) {
    auto made = tls::TlsServer::Make(*wanted.clients);
    if (!made.ok()) return Explain(made.error(), kClientFlags);
    tls.clients = std::move(*made);
  }
  if (wanted.peers) {
    auto made = tls::TlsServer::Make(*wanted.peers);
    if (!made.ok()) return Explain(made.error(), kPeerFlags);
    tls.peers = std::move(*made);
  }
  auto made = tls::TlsClient::Make(wanted.to_peers);
  if (!made.ok()) return Explain(made.error(), kToPeersFlags);
  tls.to_peers = std::move(*made);
  return tls;
}

}  // namespace

std::variant<MemberTls, guard::ExitReason> MakeMemberTls(const config::Options& options) {
  Result<MemberTls> made = Make(options);
  if (made.ok()) return std::move(*made);
  if (made.error().code == Code::kInvalidArgument) {
    return guard::ExitReason{ExitCode::kBadConfiguration, made.error().message};
  }
  return boot::ToExitReason(made.error());
}

}  // namespace quorate::server::listeners
