// Tls: validates the TLS flags as etcd does, and converts them to TLS options.
//
//   TRY(EnsureSelfSignedCertificates(options));  // for --auto-tls and --peer-auto-tls
//   const TlsOptions tls = MakeTls(options);
//   if (tls.clients) listen.tls = TRY(tls::TlsServer::Make(*tls.clients));
//
// REQUIRES: the options are Complete().
#pragma once

#include <optional>
#include <string_view>

#include "foundation/base/result.h"
#include "foundation/tls/tls.h"
#include "server/config/options.h"

namespace quorate::server::config {

struct TlsOptions {
  // For the https:// and unixs:// URLs of --listen-client-urls, --listen-client-http-urls and
  // --listen-metrics-urls; nullopt: there are none.
  std::optional<tls::TlsServerOptions> clients;
  std::optional<tls::TlsServerOptions> peers;  // the same for --listen-peer-urls
  // For connections to other members. They may have https:// URLs even if this member has none.
  tls::TlsClientOptions to_peers;
};
TlsOptions MakeTls(const Options& options);

// Generates the certificates to which MakeTls refers for --auto-tls and --peer-auto-tls, in
// fixtures/ of the data directory. Keeps existing ones that have not expired.
Status EnsureSelfSignedCertificates(const Options& options);

// Checks what can be checked without reading the files, and adds warnings. Complete() calls this.
// Errors: InvalidArgument with etcd's texts.
Status CheckTls(Options& options);

// Whether the URL is https:// or unixs://.
bool IsTlsUrl(std::string_view url);

}  // namespace quorate::server::config
