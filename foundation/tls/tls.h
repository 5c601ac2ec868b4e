// TlsServer, TlsClient: certificates and settings for one side of TLS, reloaded when they change.
//
// Each new handshake checks the times of the files, at most once a second, and loads them again if
// one has changed. So a renewed certificate, CA or revocation list needs no restart. New files that
// are damaged, do not fit together or are not valid now are refused: a warning is logged, the last
// good ones stay in use, and files() tells the reason. Open connections are not affected.
//
// PEM files may be saved in any way that foundation/tls/pem_file.h lists.
//
// Ownership: shared; a connection keeps the version with which its handshake began.
// Thread: any.
// Source: etcd client/pkg/transport (behaviour): verification of clients, allowed names, and Go's
//   names for ciphers.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "foundation/base/result.h"

namespace quorate::tls {

struct TlsServerOptions {
  std::string cert_file;        // PEM, with the chain up to the CA; required
  std::string key_file;         // PEM; may be the same file; required
  std::string trusted_ca_file;  // PEM; given: clients must have a certificate of one of these CAs
  std::string crl_file;         // PEM or DER; "": none
  // Clients must have a certificate even without trusted_ca_file; then the system's CAs verify it.
  bool client_cert_auth = false;
  // A client may omit its certificate. One that it presents is still verified.
  bool client_cert_optional = false;
  std::vector<std::string> allowed_cns;        // not empty: the client's CN must be in the list
  std::vector<std::string> allowed_hostnames;  // not empty: a SAN of the client must match one
  // A client certificate with SANs must cover the client's address or its reverse name, as for
  // etcd's peers.
  bool verify_client_address = false;
  // Go's names, for TLS 1.2; empty: Go's defaults. TLS 1.3 always has its three suites, as in Go.
  std::vector<std::string> cipher_suites;
  std::string min_version = "TLS1.2";  // TLS1.2 or TLS1.3
  std::string max_version;             // "": the newest
  std::vector<std::string> alpn;       // protocols in our order of preference, e.g. h2, http/1.1
};

struct TlsClientOptions {
  std::string cert_file;  // "": no client certificate
  std::string key_file;
  std::string trusted_ca_file;  // "": the CAs of the system
  std::string server_name;      // replaces the dialled host in SNI and verification
  // As for a server: etcd demands these names of every peer, whichever side has dialled.
  std::vector<std::string> allowed_cns;
  std::vector<std::string> allowed_hostnames;
  bool insecure_skip_verify = false;
  std::vector<std::string> cipher_suites;
  std::string min_version = "TLS1.2";
  std::string max_version;
  std::vector<std::string> alpn;
};

// Checks the options without reading a file. Errors: InvalidArgument with etcd's texts.
Status Validate(const TlsServerOptions& options);
Status Validate(const TlsClientOptions& options);

// TlsFiles: the state of one side's files, for metrics and status pages.
struct TlsFiles {
  // When the certificate in use expires; nullopt: there is none.
  std::optional<std::chrono::system_clock::time_point> not_after;
  // SHA-256 in hex: of the certificate in use, and of the CAs that are trusted. Empty: there is
  // none; the system's CAs.
  std::string fingerprint;
  std::vector<std::string> authorities;
  std::uint64_t reloads = 0;  // how often changed files were taken into use
  std::string refused;        // why the files on the disk are not in use; "": they are
};

class TlsServer {
 public:
  // Loads every file once. A certificate that is not valid now is accepted with a warning, as in
  // etcd. Errors: InvalidArgument for a wrong option, FailedPrecondition for a file that is missing
  // or damaged.
  static Result<std::shared_ptr<TlsServer>> Make(TlsServerOptions options);
  ~TlsServer();
  const TlsServerOptions& options() const;
  // Checks the files first, like a handshake.
  TlsFiles files() const;

  struct Impl;
  Impl& impl() { return *impl_; }

 private:
  explicit TlsServer(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

class TlsClient {
 public:
  static Result<std::shared_ptr<TlsClient>> Make(TlsClientOptions options);
  ~TlsClient();
  const TlsClientOptions& options() const;
  TlsFiles files() const;

  struct Impl;
  Impl& impl() { return *impl_; }

 private:
  explicit TlsClient(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

// TlsPeer: facts about the other side, from the handshake.
struct TlsPeer {
  std::string alpn;         // the negotiated protocol; "": none
  std::string server_name;  // the SNI that the client sent
  std::string common_name;  // of the client certificate, if it was verified; "" without one
  bool verified = false;    // the other side has sent a certificate, and it was verified
};

// Checks versions as etcd does: `unexpected TLS version "x" (must be one of: TLS1.2, TLS1.3)`, `min
// version (TLS1.3) is greater than max version (TLS1.2)`. Empty texts mean the defaults.
Status CheckTlsVersions(const std::string& lowest, const std::string& highest);

// Accepts the names that Go knows, such as TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256. InvalidArgument:
// `unexpected TLS cipher suite "x"`.
Status CheckCipherSuites(const std::vector<std::string>& names);

// Those of the accepted names that no connection uses, because OpenSSL has no RC4 and 3DES any
// more.
std::vector<std::string> UnusedCipherSuites(const std::vector<std::string>& names);

}  // namespace quorate::tls
