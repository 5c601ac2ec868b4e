// Accounts: the users and roles of one database. Unlike sim::EtcdUsers, they can be copied.
//
// Thread: one at a time.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "tests/sim/etcd_users.h"

namespace quorate::op::disasters {

class Accounts {
 public:
  Accounts Copy() const;

  // REQUIRES: the method belongs to the Auth service.
  Status Serve(const std::string& caller, const etcdclient::Method& method,
               const google::protobuf::MessageLite& request,
               google::protobuf::MessageLite& response);
  Status CheckRoot(const std::string& caller) const { return users_->CheckRoot(caller); }
  bool CanLogIn(const std::string& user, const std::string& password);
  // Whether one of the user's roles has a permission.
  bool HasPermissions(const std::string& user);

 private:
  struct Change {
    etcdclient::Method method;
    std::shared_ptr<google::protobuf::MessageLite> request;
    std::shared_ptr<google::protobuf::MessageLite> response;
  };

  std::unique_ptr<sim::EtcdUsers> users_ = std::make_unique<sim::EtcdUsers>();
  std::vector<Change> changes_;  // a copy replays them
};

}  // namespace quorate::op::disasters
