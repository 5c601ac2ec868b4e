// WholeMember: all services of one member in memory, for authorization tests. Proposals are applied
// immediately.
//
//   WholeMember member;
//   member.EnableAuth();  // root and "nobody", who has no role; their passwords are their names
//   member.Call("/etcdserverpb.KV/Put", put, member.Login("nobody"));  // "ok", or the error's text
#pragma once

#include <gtest/gtest.h>

#include <memory>
#include <string>

#include "proto/rpc.pb.h"
#include "server/api/admin/auth_service.h"
#include "server/api/admin/cluster_service.h"
#include "server/api/admin/maintenance_service.h"
#include "server/api/admission/leader_watch.h"
#include "server/api/coordination/lease_service.h"
#include "server/api/coordination/lock_service.h"
#include "server/api/kv/kv_service.h"
#include "server/api/kv/watch_service.h"
#include "tests/server/api/client_stream.h"
#include "tests/server/api/later_environment.h"
#include "tests/server/api/local_node.h"
#include "tests/server/api/test_call.h"

namespace quorate::server::api {

class WholeMember {
 public:
  WholeMember() {
    node.Fill(context);
    context.limits.bcrypt_cost = 4;
    context.limits.strict_reconfig_check = false;
    context.environment = &environment;
    context.router = &router;
    context.lessor->Promote({});
    node.AddMember(1);
    node.AddMember(2);
    RegisterKv(router, context);
    RegisterLease(router, context, leader_watch_);
    RegisterCluster(router, context);
    RegisterMaintenance(router, context);
    RegisterWatch(router, context, leader_watch_);
    RegisterAuth(router, context);
    RegisterLock(router, context);
  }

  ~WholeMember() {
    node.Stop();
    context.quotas->DropWaiting();
  }

  // "ok", the text of the error, or "no answer".
  std::string Call(const std::string& path, const google::protobuf::Message& request,
                   const std::string& token = "") {
    TestCall::Metadata metadata;
    if (!token.empty()) metadata["token"] = token;
    const auto call = CallMethod(router, path, request.SerializeAsString(), std::move(metadata));
    node.Run();
    reply = call->reply.value_or("");
    if (call->refusal) return call->refusal->message;
    return call->reply ? "ok" : "no answer";
  }
  std::string Auth(const std::string& method, const google::protobuf::Message& request,
                   const std::string& token = "") {
    return Call("/etcdserverpb.Auth/" + method, request, token);
  }

  // A token; "" when the login fails.
  std::string Login(const std::string& user) {
    etcdserverpb::AuthenticateRequest request;
    request.set_name(user);
    request.set_password(user);
    if (Auth("Authenticate", request) != "ok") return "";
    etcdserverpb::AuthenticateResponse response;
    EXPECT_TRUE(response.ParseFromString(reply));
    return response.token();
  }
  void AddUser(const std::string& name, const std::string& role, const std::string& token = "") {
    etcdserverpb::AuthUserAddRequest user;
    user.set_name(name);
    user.set_password(name);
    EXPECT_EQ(Auth("UserAdd", user, token), "ok");
    if (role.empty()) return;
    etcdserverpb::AuthUserGrantRoleRequest grant;
    grant.set_user(name);
    grant.set_role(role);
    EXPECT_EQ(Auth("UserGrantRole", grant, token), "ok");
  }
  // A role whose users may read and write one key.
  void AddRole(const std::string& name, const std::string& key) {
    etcdserverpb::AuthRoleAddRequest role;
    role.set_name(name);
    EXPECT_EQ(Auth("RoleAdd", role), "ok");
    etcdserverpb::AuthRoleGrantPermissionRequest grant;
    grant.set_name(name);
    grant.mutable_perm()->set_key(key);
    grant.mutable_perm()->set_permtype(authpb::Permission::READWRITE);
    EXPECT_EQ(Auth("RoleGrantPermission", grant), "ok");
  }
  void EnableAuth() {
    AddUser("root", "root");
    AddUser("nobody", "");
    EXPECT_EQ(Auth("AuthEnable", etcdserverpb::AuthEnableRequest()), "ok");
  }

  LocalNode node;
  LaterEnvironment environment;
  State context;
  rpc::Router router;
  std::string reply;  // of the last call

 private:
  LeaderWatch leader_watch_{context};
};

}  // namespace quorate::server::api
