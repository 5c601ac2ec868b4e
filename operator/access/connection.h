// Connection: the Secret that an application mounts to connect to a cluster as one user.
//
//   endpoints          of the cluster's Service
//   ca.crt             the CAs that sign the members' certificates
//   tls.crt, tls.key   members require a client certificate. With the user's common name it
//                      authenticates as that user; without a name it only allows the connection.
//   username           and password, where the user has one
//
// Thread: pure functions, except that keys and passwords are random.
#pragma once

#include <optional>
#include <string>

#include "foundation/etcdclient/client.h"
#include "foundation/io/random.h"
#include "foundation/tls/certificate.h"
#include "operator/api/etcd_auth.h"
#include "operator/kube/object.h"

namespace quorate::op::access {

// On the Secret: when its password was generated.
inline constexpr const char* kAnnotationGenerated = "quorate.dev/password-generated";

struct Connection {
  std::string endpoints;
  std::string trusted;  // ca.crt
  tls::PemPair pair;    // empty: there is no CA to sign it
  std::string username;
  std::string password;                // "": none, or it is in a user-supplied Secret
  std::optional<api::Time> generated;  // when the password was generated

  bool operator==(const Connection& other) const;
};

std::string ConnectionSecretName(const api::EtcdUser& user);  // "<etcduser>-connection"

// A damaged value reads as a missing one.
Connection ReadConnection(const kube::Json& secret);
kube::Json WriteConnection(const api::EtcdUser& user, const Connection& connection);

// 32 letters and digits.
std::string NewPassword(io::Random& random);

// The common name of the first certificate; "": none, or the text is damaged.
std::string CommonNameOf(const std::string& pem);

// Returns why the certificate must be reissued, or "" if it is fine. `access` is the operator's own
// TLS identity: the CA that signed its certificate is the current signer.
std::string ReissueReason(const tls::PemPair& pair, const std::string& common_name,
                          const etcdclient::TlsOptions& access, api::Time now);

}  // namespace quorate::op::access
