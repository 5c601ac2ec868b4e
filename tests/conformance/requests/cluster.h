// Cluster: running members (etcd, Quorate or both), and how to connect to them.
//
//   Cluster cluster({Part("etcd"), Program("quorate-server")}, shape);
//   PlainClient client(cluster.Access(1, "u1"));
//
// All clusters of one shape have the same member names, user certificates and token key.
//
// Thread: one for each cluster.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "foundation/etcdclient/client.h"
#include "tests/conformance/requests/shape.h"
#include "tests/peers/etcd.h"

namespace quorate::test {

class Cluster {
 public:
  // One member for each program.
  Cluster(const std::vector<std::string>& programs, const Shape& shape);
  ~Cluster();
  Cluster(const Cluster&) = delete;
  Cluster& operator=(const Cluster&) = delete;

  std::size_t size() const { return members_.size(); }
  // Client options for this member. holder: the certificate's common name, one of kHolders.
  etcdclient::Options Access(int member, const std::string& holder = "") const;
  // Whether the member's port accepts connections. Calls then block until it serves.
  bool AwaitPort(int member) const;
  std::string Logs() const;

 private:
  std::vector<std::string> FlagsOf(std::size_t member, const std::string& initial) const;
  std::string Url(int port) const;

  const Shape shape_;
  std::vector<EtcdServer::Ports> ports_;
  std::vector<std::unique_ptr<EtcdServer>> members_;
};

// Common names in client certificates: none, two users, and an unknown user.
inline const std::vector<std::string> kHolders = {"", "root", "u1", "nobody"};

}  // namespace quorate::test
