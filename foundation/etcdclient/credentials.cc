#include "foundation/etcdclient/credentials.h"

#include <grpcpp/security/credentials.h>
#include <grpcpp/security/tls_certificate_provider.h>
#include <grpcpp/security/tls_certificate_verifier.h>
#include <grpcpp/security/tls_credentials_options.h>

#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "foundation/tls/own_certificates.h"
#include "foundation/tls/verify.h"

namespace quorate::etcdclient {
namespace {

namespace grpc_tls = grpc::experimental;

class GrpcServerVerifier final : public grpc_tls::ExternalCertificateVerifier {
 public:
  // The certificate must be valid for one of the hosts.
  GrpcServerVerifier(tls::ServerVerifier verifier, std::vector<std::string> hosts)
      : verifier_(std::move(verifier)), hosts_(std::move(hosts)) {}

  bool Verify(grpc_tls::TlsCustomVerificationCheckRequest* request,
              std::function<void(grpc::Status)>, grpc::Status* result) override {
    const grpc::string_ref sent = request->peer_cert_full_chain();
    const std::string chain(sent.begin(), sent.end());
    for (const std::string& host : hosts_) {
      const Status verified = verifier_.Verify(chain, host);
      *result = verified.ok() ? grpc::Status::OK
                              : grpc::Status(grpc::UNAUTHENTICATED, verified.error().message);
      if (verified.ok()) break;
    }
    return true;  // the result is there already
  }
  void Cancel(grpc_tls::TlsCustomVerificationCheckRequest*) override {}

 private:
  const tls::ServerVerifier verifier_;
  const std::vector<std::string> hosts_;
};

// etcd's client expects the file name of a unix socket, without a port. gRPC expects "localhost".
std::vector<std::string> ExpectedHosts(const Endpoint& endpoint, const TlsOptions& options) {
  if (!options.server_name.empty()) return {options.server_name};
  if (!endpoint.host.empty()) return {endpoint.host};
  const std::string path = endpoint.target.substr(endpoint.target.find(':') + 1);
  const std::string file = path.substr(path.rfind('/') + 1);
  return {"localhost", file.substr(0, file.rfind(':'))};
}

Status CheckPem(const TlsOptions& options) {
  for (const auto& [what, text] : {std::pair{"CA", &options.ca},
                                   {"certificate", &options.certificate},
                                   {"key", &options.key}}) {
    if (!text->empty() && text->find("-----BEGIN ") == std::string::npos) {
      return Error{Code::kInvalidArgument, std::string("TLS ") + what + " is not PEM text"};
    }
  }
  if (options.certificate.empty() != options.key.empty()) {
    return Error{Code::kInvalidArgument,
                 "a TLS client certificate and its key must be set together"};
  }
  return {};
}

// gRPC insists on a root, and would load the system's without one. It must not get the real CAs,
// because OpenSSL would add them to the client's chain.
Result<std::string> UnusedRoot() {
  static const Result<tls::PemPair> root = tls::MakeCertificate(
      {.common_name = "unused", .organization = "", .hosts = {}, .is_ca = true});
  if (!root.ok()) return root.error();
  return root->certificate;
}

Result<std::shared_ptr<grpc_tls::CertificateVerifier>> MakeVerifier(const Endpoint& endpoint,
                                                                    const TlsOptions& options) {
  if (options.skip_verify) {
    return std::shared_ptr<grpc_tls::CertificateVerifier>(
        std::make_shared<grpc_tls::NoOpCertificateVerifier>());
  }
  Result<tls::ServerVerifier> verifier = tls::ServerVerifier::Make(options.ca);
  if (!verifier.ok()) return Error{Code::kInvalidArgument, verifier.error().message};
  return grpc_tls::ExternalCertificateVerifier::Create<GrpcServerVerifier>(
      *std::move(verifier), ExpectedHosts(endpoint, options));
}

}  // namespace

Result<std::shared_ptr<grpc::ChannelCredentials>> MakeCredentials(const Endpoint& endpoint,
                                                                  const TlsOptions& options) {
  if (!endpoint.tls) return grpc::InsecureChannelCredentials();
  TRY(CheckPem(options));
  tls::AllowAnyOwnCertificateInNewContexts();
  grpc_tls::TlsChannelCredentialsOptions settings;
  settings.set_verify_server_certs(false);
  settings.set_check_call_host(false);
  settings.set_certificate_verifier(TRY(MakeVerifier(endpoint, options)));
  std::vector<grpc_tls::IdentityKeyCertPair> identity;
  if (!options.certificate.empty()) {
    identity.push_back({options.key, options.certificate});
    settings.watch_identity_key_cert_pairs();
  }
  const std::string root = TRY(UnusedRoot());
  settings.set_certificate_provider(
      std::make_shared<grpc_tls::StaticDataCertificateProvider>(root, identity));
  settings.watch_root_certs();
  auto credentials = grpc_tls::TlsCredentials(settings);
  if (credentials == nullptr) {
    return Error{Code::kInvalidArgument, "TLS certificate, key or CA cannot be used"};
  }
  return credentials;
}

}  // namespace quorate::etcdclient
