// EtcdUsers: users, roles and authentication of a simulated etcd cluster.
//
// The server's own AuthStore decides everything, so permissions and error texts are the real ones.
// There are no tokens: a caller is known by its certificate.
//
// Thread: one at a time.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "foundation/etcdclient/client.h"

namespace quorate::sim {

class EtcdUsers {
 public:
  EtcdUsers();
  ~EtcdUsers();
  EtcdUsers(const EtcdUsers&) = delete;
  EtcdUsers& operator=(const EtcdUsers&) = delete;

  // caller: the common name of its certificate; "": it has none. nullopt: the call is not about
  // users.
  std::optional<Status> Serve(const std::string& caller, const etcdclient::Method& method,
                              const google::protobuf::MessageLite& request,
                              google::protobuf::MessageLite& response);
  // Whether the caller may do everything.
  Status CheckRoot(const std::string& caller) const;
  // Increases with every change to users or roles.
  std::uint64_t revision() const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace quorate::sim
