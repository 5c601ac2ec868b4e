#include "server/api/admin/auth_service.h"

#include <memory>
#include <string>
#include <utility>

#include "foundation/base/etcd_errors.h"
#include "foundation/base/log.h"
#include "proto/raft_internal.pb.h"
#include "proto/rpc.pb.h"
#include "server/api/admission/gate.h"
#include "server/apply/request.h"
#include "server/auth/password.h"
#include "server/rpc/host_list.h"

namespace quorate::server::api {
namespace {

using apply::RequestField;
using LoginRequest = std::shared_ptr<const etcdserverpb::AuthenticateRequest>;

template <RequestField kField, typename Request>
void Propose(const Context& context, const CallPtr& call, Request request) {
  ProposeFor(context, call, kField, request);
}

// Runs work with a password on a background thread. It takes long, so it is left out if the client
// has given up before its turn comes: whoever waits behind it may still be in time.
template <typename Work>
void WorkOnPassword(const Context& context, const CallPtr& call, Work work) {
  const auto task = [call, work = std::move(work)]() mutable {
    if (!call->cancelled()) work();
  };
  const std::string client(rpc::WithoutPort(call->remote_address()));
  if (!context.environment->WorkOnPassword(client, task)) call->Fail(errors::TooManyRequests());
}

// Proposes a request with a password, of which the log gets only the hash.
template <RequestField kField, typename Request>
void ProposeHashed(const Context& context, const CallPtr& call, Request request) {
  WorkOnPassword(context, call, [&context, call, request = std::move(request)]() mutable {
    const Status hashed =
        auth::HashPasswordOf(request, context.limits.bcrypt_cost, *context.random);
    if (!hashed.ok()) return call->Fail(hashed.error());
    ProposeFor(context, call, kField, request);
  });
}

// Applying the entry cannot refuse the name: members of earlier releases would accept it, and those
// of etcd would panic.
Status CheckNameLength(std::string_view kind, std::string_view name) {
  if (name.size() <= auth::kNameBytesMax) return {};
  return Error{Code::kInvalidArgument,
               std::string(kind) + " name is too long: " + std::to_string(name.size()) +
                   " bytes, and the limit is " + std::to_string(auth::kNameBytesMax)};
}

void AddUser(const Context& context, const CallPtr& call,
             etcdserverpb::AuthUserAddRequest request) {
  if (Status status = CheckNameLength("user", request.name()); !status.ok()) {
    return call->Fail(std::move(status).error());
  }
  ProposeHashed<RequestField::kAuthUserAdd>(context, call, std::move(request));
}

void AddRole(const Context& context, const CallPtr& call,
             etcdserverpb::AuthRoleAddRequest request) {
  if (Status status = CheckNameLength("role", request.name()); !status.ok()) {
    return call->Fail(std::move(status).error());
  }
  ProposeFor(context, call, RequestField::kAuthRoleAdd, request);
}

void Refuse(const Context& context, const CallPtr& call, const LoginRequest& request,
            const Error& error) {
  if (error != errors::AuthNotEnabled()) {
    context.usage->failed_logins.Write(net::EventLoop::Now(), log::Level::kWarn,
                                       "invalid authentication was requested",
                                       {{"user", request->name()}, {"error", error.message}});
  }
  call->Fail(error);
}

void CheckPassword(const State& state, const CallPtr& call, const LoginRequest& request);

// The password was right while the book had this revision. If the book has another one once the
// token is made, the password may be another one too, so the login begins again.
void ProposeLogin(const Context& context, const CallPtr& call, const LoginRequest& request,
                  std::uint64_t revision) {
  etcdserverpb::InternalAuthenticateRequest login;
  login.set_name(request->name());
  login.set_simple_token(context.tokens->GenerateTokenPrefix());
  const std::uint64_t id = context.node->NextRequestId();
  context.node->Propose(
      id, apply::MakeRequest(RequestField::kAuthenticate, login.SerializeAsString(), id),
      [&context, call, request, revision](Result<std::string> answer) {
        if (!answer.ok() || context.tokens->revision() == revision) {
          return call->Answer(std::move(answer));
        }
        context.OnLoop(
            [call, request](const State& state) { CheckPassword(state, call, request); });
      });
}

void CheckPassword(const State& state, const CallPtr& call, const LoginRequest& request) {
  auto login = state.auth_store().BeginLogin(request->name());
  if (!login.ok()) return Refuse(state, call, request, login.error());
  WorkOnPassword(
      state, call,
      [&context = static_cast<const Context&>(state), call, request, login = std::move(*login)] {
        if (!auth::PasswordMatches(request->password(), login.hash)) {
          return Refuse(context, call, request, errors::AuthFailed());
        }
        ProposeLogin(context, call, request, login.revision);
      });
}

void Authenticate(const Context& context, const CallPtr& call,
                  etcdserverpb::AuthenticateRequest request) {
  context.Read(node::Consistency::kLinearizable,
               [call, login = std::make_shared<const etcdserverpb::AuthenticateRequest>(
                          std::move(request))](Status status, const State* state) {
                 if (!status.ok()) return call->Fail(std::move(status).error());
                 CheckPassword(*state, call, login);
               });
}

// etcd 3.7 answers everybody, and 3.6 only root. Clients rely on both rules: some take a refusal to
// mean that they are not root. So the cluster version decides.
void AuthStatus(const Context& context, const CallPtr& call,
                etcdserverpb::AuthStatusRequest request) {
  if (context.cluster->roster()->version < membership::Version{3, 7, 0}) {
    return ProposeFor(context, call, RequestField::kAuthStatus, request);
  }
  context.Read(node::Consistency::kLinearizable, [call](Status status, const State* state) {
    if (!status.ok()) return call->Fail(std::move(status).error());
    etcdserverpb::AuthStatusResponse response = state->auth_store().AuthStatus();
    state->FillHeader(response, state->store->revision());
    call->Answer(response.SerializeAsString());
  });
}

}  // namespace

void RegisterAuth(rpc::Router& router, const Context& context) {
  using namespace etcdserverpb;  // NOLINT(google-build-using-namespace): the table names them all
  constexpr Served kServed = Served::kByVoters;
  const Gate gate(router, context, "etcdserverpb.Auth");
  gate.Unary<Authenticate>("Authenticate", kServed);
  gate.Unary<Propose<RequestField::kAuthEnable, AuthEnableRequest>>("AuthEnable", kServed);
  gate.Unary<Propose<RequestField::kAuthDisable, AuthDisableRequest>>("AuthDisable", kServed);
  gate.Unary<AuthStatus>("AuthStatus", kServed);

  gate.Unary<AddUser>("UserAdd", kServed);
  gate.Unary<Propose<RequestField::kAuthUserGet, AuthUserGetRequest>>("UserGet", kServed);
  gate.Unary<Propose<RequestField::kAuthUserList, AuthUserListRequest>>("UserList", kServed);
  gate.Unary<Propose<RequestField::kAuthUserDelete, AuthUserDeleteRequest>>("UserDelete", kServed);
  gate.Unary<ProposeHashed<RequestField::kAuthUserChangePassword, AuthUserChangePasswordRequest>>(
      "UserChangePassword", kServed);
  gate.Unary<Propose<RequestField::kAuthUserGrantRole, AuthUserGrantRoleRequest>>("UserGrantRole",
                                                                                  kServed);
  gate.Unary<Propose<RequestField::kAuthUserRevokeRole, AuthUserRevokeRoleRequest>>(
      "UserRevokeRole", kServed);

  gate.Unary<AddRole>("RoleAdd", kServed);
  gate.Unary<Propose<RequestField::kAuthRoleGet, AuthRoleGetRequest>>("RoleGet", kServed);
  gate.Unary<Propose<RequestField::kAuthRoleList, AuthRoleListRequest>>("RoleList", kServed);
  gate.Unary<Propose<RequestField::kAuthRoleDelete, AuthRoleDeleteRequest>>("RoleDelete", kServed);
  gate.Unary<Propose<RequestField::kAuthRoleGrantPermission, AuthRoleGrantPermissionRequest>>(
      "RoleGrantPermission", kServed);
  gate.Unary<Propose<RequestField::kAuthRoleRevokePermission, AuthRoleRevokePermissionRequest>>(
      "RoleRevokePermission", kServed);
}

}  // namespace quorate::server::api
