// Connection: the Secret that an application mounts to be one user of a cluster.
//
//   endpoints          of the cluster's Service
//   ca.crt             the CAs that sign the members' certificates
//   tls.crt, tls.key   members let nobody in without a certificate. One with the user's name makes
//                      the application that user; one without any name only opens the door.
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
  tls::PemPair pair;    // empty: there is nobody to sign it
  std::string username;
  std::string password;                // "": none, or it is in a Secret of the user's own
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

// Why the certificate has to be made anew, as a sentence; "": it is good. `access` is the
// operator's own connection: what the CA signs now is signed as its certificate is.
std::string ReissueReason(const tls::PemPair& pair, const std::string& common_name,
                          const etcdclient::TlsOptions& access, api::Time now);

}  // namespace quorate::op::access
