// TlsServer::Impl, TlsClient::Impl: the loaded OpenSSL contexts. Only net's .cc files include this.
//
// Thread: any. Current() and files() hold a lock while they check the files, and load them if they
//   have changed.
#pragma once

#include <openssl/ssl.h>

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "foundation/base/mutex.h"
#include "foundation/tls/cert_pool.h"
#include "foundation/tls/certificate.h"
#include "foundation/tls/tls.h"

namespace quorate::tls {

// LoadedTls: everything that was loaded from the files at one time.
struct LoadedTls {
  std::shared_ptr<SSL_CTX> context;
  std::optional<CertificateDates> dates;  // of our certificate; nullopt: there is none
  std::string fingerprint;                // of the same
  std::vector<std::string> authorities;   // fingerprints
  std::string ca_damage;                  // as CaBundle::damage
  std::optional<CertPool> trusted;        // nullopt: the other side is not verified
  std::set<std::string> revoked;          // serial numbers from the CRL, as bytes
  std::vector<std::string> allowed_cns;   // as in the options
  std::vector<std::string> allowed_hostnames;
  std::vector<unsigned char> alpn_wire;  // protocol names, each after its length
};

// Replaces OpenSSL's verification of the other side's certificates. Defined with the session, whose
// state it needs.
int VerifyPeerOfSession(X509_STORE_CTX* verification, void* unused);

Result<std::shared_ptr<const LoadedTls>> LoadServer(const TlsServerOptions& options);
Result<std::shared_ptr<const LoadedTls>> LoadClient(const TlsClientOptions& options);

// Sets versions and cipher suites. Errors as CheckTlsVersions and CheckCipherSuites.
Status SetProtocols(SSL_CTX* context, const std::string& lowest, const std::string& highest,
                    const std::vector<std::string>& cipher_suites);

// FileStamps: notices changes of a set of files by their sizes, times and inodes. A symbolic link
// counts as the file to which it leads, so a Kubernetes Secret that is mounted works.
class FileStamps {
 public:
  explicit FileStamps(std::vector<std::string> files);
  // Returns true when a file has changed since the last time this was true. Looks at most once a
  // second.
  bool Changed();
  // Changed() returns true once after ten seconds, even if no file changes.
  void TryAgainLater();

 private:
  std::string Look() const;

  std::vector<std::string> files_;
  std::string last_;
  std::chrono::steady_clock::time_point looked_;
  std::optional<std::chrono::steady_clock::time_point> again_;
};

template <typename Options>
class ReloadedTls {
 public:
  using Load = Result<std::shared_ptr<const LoadedTls>> (*)(const Options&);

  // `stamps` must be older than `first`, so that no change is missed.
  ReloadedTls(Options options, Load load, FileStamps stamps,
              std::shared_ptr<const LoadedTls> first);

  const Options& options() const { return options_; }
  std::shared_ptr<const LoadedTls> Current();
  TlsFiles files();

 private:
  void Refresh() QUORATE_REQUIRES(mutex_);

  const Options options_;
  const Load load_;
  Mutex mutex_;
  FileStamps stamps_ QUORATE_GUARDED_BY(mutex_);
  std::shared_ptr<const LoadedTls> current_ QUORATE_GUARDED_BY(mutex_);
  std::uint64_t reloads_ QUORATE_GUARDED_BY(mutex_) = 0;
  std::string refused_ QUORATE_GUARDED_BY(mutex_);
};

struct TlsServer::Impl : ReloadedTls<TlsServerOptions> {
  using ReloadedTls::ReloadedTls;
};
struct TlsClient::Impl : ReloadedTls<TlsClientOptions> {
  using ReloadedTls::ReloadedTls;
};

}  // namespace quorate::tls
