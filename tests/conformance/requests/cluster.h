// Cluster: running members (etcd, Quorate or both), and how to connect to them.
//
//   Cluster cluster({Part("etcd"), Program("quorate-server")}, shape);
//   PlainClient client(cluster.Access(1, "u1"));
//
// Every cluster of a shape has the same names, users' certificates and key for tokens.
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
  // How a client of this member connects. holder: who its certificate names; one of kHolders.
  etcdclient::Options Access(int member, const std::string& holder = "") const;
  // Whether the member's port takes connections. Calls wait from then on until it serves.
  bool AwaitPort(int member) const;
  std::string Logs() const;

 private:
  std::vector<std::string> FlagsOf(std::size_t member, const std::string& initial) const;
  std::string Url(int port) const;

  const Shape shape_;
  std::vector<EtcdServer::Ports> ports_;
  std::vector<std::unique_ptr<EtcdServer>> members_;
};

// Names in clients' certificates: none, two users, and nobody.
inline const std::vector<std::string> kHolders = {"", "root", "u1", "nobody"};

}  // namespace quorate::test
