#include "tests/sim/etcd_users.h"

#include <string_view>
#include <utility>

#include "proto/rpc.pb.h"
#include "server/auth/auth_store.h"
#include "server/auth/password.h"
#include "tests/sim/clock.h"
#include "tests/sim/prng.h"

namespace quorate::sim {
namespace {

using google::protobuf::MessageLite;

template <typename Response>
Status Answer(Result<Response> answer, MessageLite& response) {
  if (!answer.ok()) return std::move(answer).error();
  static_cast<Response&>(response) = *std::move(answer);
  return {};
}

}  // namespace

struct EtcdUsers::State {
  template <typename Request>
  Status Change(Status (server::auth::AuthStore::*change)(const Request&, server::storage::Batch&),
                const MessageLite& request) {
    batch.Clear();
    return (auth_store.*change)(static_cast<const Request&>(request), batch);
  }
  template <typename Request>
  Status ChangeHashed(Status (server::auth::AuthStore::*change)(const Request&,
                                                                server::storage::Batch&),
                      const MessageLite& request) {
    Request hashed = static_cast<const Request&>(request);
    TRY(server::auth::HashPasswordOf(hashed, server::auth::kBcryptCostMin, random));
    return Change(change, hashed);
  }
  Status LogIn(const etcdserverpb::AuthenticateRequest& request) {
    const server::auth::Login login = TRY(auth_store.BeginLogin(request.name()));
    if (server::auth::PasswordMatches(request.password(), login.hash)) return {};
    return Error{Code::kInvalidArgument,
                 "etcdserver: authentication failed, invalid user ID or password"};
  }

  Clock clock;
  Prng random{1};
  server::auth::Tokens tokens{clock, random};
  server::auth::AuthStore auth_store{tokens};
  server::storage::Batch batch;
};

EtcdUsers::EtcdUsers() : state_(std::make_unique<State>()) {}
EtcdUsers::~EtcdUsers() = default;

Status EtcdUsers::CheckRoot(const std::string& caller) const {
  const std::uint64_t revision = caller.empty() ? 0 : state_->auth_store.revision();
  return state_->auth_store.CheckRoot({.user = caller, .revision = revision});
}

std::uint64_t EtcdUsers::revision() const {
  return state_->auth_store.revision();
}

std::optional<Status> EtcdUsers::Serve(const std::string& caller, const etcdclient::Method& method,
                                       const MessageLite& request, MessageLite& response) {
  using server::auth::AuthStore;
  const std::string_view path = method.path;
  static constexpr std::string_view kService = "/etcdserverpb.Auth/";
  if (!path.starts_with(kService)) return std::nullopt;
  const std::string_view name = path.substr(kService.size());
  State& state = *state_;
  if (name == "Authenticate") {
    return state.LogIn(static_cast<const etcdserverpb::AuthenticateRequest&>(request));
  }
  if (Status allowed = CheckRoot(caller); !allowed.ok()) return allowed;
  if (name == "AuthEnable") return state.auth_store.Enable(state.batch);
  if (name == "AuthDisable") return state.auth_store.Disable(state.batch), Status();
  if (name == "AuthStatus") {
    return Answer(Result<etcdserverpb::AuthStatusResponse>(state.auth_store.AuthStatus()),
                  response);
  }
  if (name == "UserList")
    return Answer<etcdserverpb::AuthUserListResponse>(state.auth_store.UserList(), response);
  if (name == "RoleList")
    return Answer<etcdserverpb::AuthRoleListResponse>(state.auth_store.RoleList(), response);
  if (name == "UserGet") {
    const auto& in = static_cast<const etcdserverpb::AuthUserGetRequest&>(request);
    return Answer(state.auth_store.UserGet(in.name()), response);
  }
  if (name == "RoleGet") {
    const auto& in = static_cast<const etcdserverpb::AuthRoleGetRequest&>(request);
    return Answer(state.auth_store.RoleGet(in.role()), response);
  }
  if (name == "UserAdd") return state.ChangeHashed(&AuthStore::UserAdd, request);
  if (name == "UserChangePassword")
    return state.ChangeHashed(&AuthStore::UserChangePassword, request);
  if (name == "UserDelete") return state.Change(&AuthStore::UserDelete, request);
  if (name == "UserGrantRole") return state.Change(&AuthStore::UserGrantRole, request);
  if (name == "UserRevokeRole") return state.Change(&AuthStore::UserRevokeRole, request);
  if (name == "RoleAdd") return state.Change(&AuthStore::RoleAdd, request);
  if (name == "RoleDelete") return state.Change(&AuthStore::RoleDelete, request);
  if (name == "RoleGrantPermission") return state.Change(&AuthStore::RoleGrantPermission, request);
  if (name == "RoleRevokePermission")
    return state.Change(&AuthStore::RoleRevokePermission, request);
  return Error{Code::kUnimplemented, "the simulated etcd lacks " + std::string(name)};
}

}  // namespace quorate::sim
