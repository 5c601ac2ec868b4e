// MutualTls: the flags of a member that requires certificates from clients and peers.
#pragma once

#include <string>
#include <vector>

#include "tests/foundation/net/fixture.h"

namespace quorate::test {

// For peer connections only.
inline std::vector<std::string> PeerTls(const net::Certificates& certificates) {
  const net::TempFolder& folder = certificates.folder();
  return {"--peer-cert-file=" + folder.File("server.pem"),
          "--peer-key-file=" + folder.File("server.key"),
          "--peer-trusted-ca-file=" + folder.File("ca.pem"), "--peer-client-cert-auth"};
}

inline std::vector<std::string> MutualTls(const net::Certificates& certificates) {
  const net::TempFolder& folder = certificates.folder();
  std::vector<std::string> flags = PeerTls(certificates);
  flags.insert(flags.end(), {"--cert-file=" + folder.File("server.pem"),
                             "--key-file=" + folder.File("server.key"),
                             "--trusted-ca-file=" + folder.File("ca.pem"), "--client-cert-auth"});
  return flags;
}

}  // namespace quorate::test
