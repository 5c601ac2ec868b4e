// Commands for authentication, users, roles and downgrades; most send one request.
#include <algorithm>
#include <istream>
#include <memory>
#include <utility>

#include "ctl/cli/session.h"
#include "ctl/etcd_commands/commands.h"
#include "ctl/etcd_commands/operations.h"
#include "ctl/output/print.h"
#include "ctl/output/text.h"
#include "foundation/base/etcd_errors.h"
#include "foundation/etcdclient/client.h"

namespace quorate::ctl::etcd_commands {
namespace {

using namespace etcdserverpb;  // NOLINT(google-build-using-namespace): thirty of its messages
using Words = std::vector<std::string>;

struct AuthFlags {
  Words words{};
  bool interactive = true;
  std::string new_user_password{};
  bool no_password = false;
  bool detail = false;
  bool prefix = false;
  bool from_key = false;
};

// Sends one request and shows the text that `print` makes from the response.
template <typename Response, typename Request, typename Print>
cli::Exit CallAndPrint(cli::Session& session, const etcdclient::Method& method,
                       const Request& request, Print print) {
  const auto client = session.Client();
  if (!client.ok()) return cli::Exit::SetupFailed(client.error());
  const auto response = (*client)->Call<Response>(method, request);
  if (!response.ok()) return cli::Exit::Failed(response.error());
  return session.Show(print(*response));
}

// The same, for commands that only report success.
template <typename Response, typename Request>
cli::Exit Do(cli::Session& session, const etcdclient::Method& method, const Request& request,
             const std::string& done) {
  return CallAndPrint<Response>(session, method, request, [&](const Response& response) {
    return output::PrintDone(session.style(), done, response.header(), response);
  });
}

cli::Exit Enable(cli::Session& session, const AuthFlags& flags) {
  if (!flags.words.empty()) {
    return cli::Exit::BadArguments("auth enable command does not accept any arguments");
  }
  const auto client = session.Client();
  if (!client.ok()) return cli::Exit::SetupFailed(client.error());
  auto enabled = (*client)->Call<AuthEnableResponse>(etcdclient::kAuthEnable, AuthEnableRequest());
  // The user root exists without the role root. Both are needed, so create the role and grant it.
  if (!enabled.ok() && enabled.error().message == errors::kRootRoleMissing) {
    AuthRoleAddRequest role;
    role.set_name("root");
    const auto added = (*client)->Call<AuthRoleAddResponse>(etcdclient::kRoleAdd, role);
    if (!added.ok()) return cli::Exit::Failed(added.error());
    AuthUserGrantRoleRequest grant;
    grant.set_user("root");
    grant.set_role("root");
    const auto granted =
        (*client)->Call<AuthUserGrantRoleResponse>(etcdclient::kUserGrantRole, grant);
    if (!granted.ok()) return cli::Exit::Failed(granted.error());
    enabled = (*client)->Call<AuthEnableResponse>(etcdclient::kAuthEnable, AuthEnableRequest());
  }
  if (!enabled.ok()) return cli::Exit::Failed(enabled.error());
  return session.Show(std::string("Authentication Enabled\n"));
}

cli::Exit Disable(cli::Session& session, const AuthFlags& flags) {
  if (!flags.words.empty()) {
    return cli::Exit::BadArguments("auth disable command does not accept any arguments");
  }
  return CallAndPrint<AuthDisableResponse>(
      session, etcdclient::kAuthDisable, AuthDisableRequest(),
      [](const auto&) { return Result<std::string>("Authentication Disabled\n"); });
}

cli::Exit AuthStatus(cli::Session& session, const AuthFlags& flags) {
  if (!flags.words.empty()) {
    return cli::Exit::BadArguments("auth status command does not accept any arguments");
  }
  return CallAndPrint<AuthStatusResponse>(
      session, etcdclient::kAuthStatus, AuthStatusRequest(), [&](const auto& response) {
        const std::string simple =
            std::string("Authentication Status: ") + (response.enabled() ? "true" : "false") +
            "\nAuthRevision: " + std::to_string(response.authrevision()) + "\n";
        return output::PrintAnswer(session.style(), simple, response);
      });
}

// The first word of the first line, as Go's Scanf reads it.
std::string ReadWord(std::istream& in) {
  constexpr const char* kBlanks = " \t\r\v\f";
  std::string line;
  std::getline(in, line);
  line.erase(0, std::min(line.find_first_not_of(kBlanks), line.size()));
  return line.substr(0, line.find_first_of(kBlanks));
}

// Asks for the password twice on a terminal, or reads one word from standard input.
Result<std::string> NewPassword(cli::Session& session, const AuthFlags& flags,
                                const std::string& user) {
  if (!flags.interactive) return ReadWord(session.doors().in);
  std::string password = session.doors().read_password("Password of " + user + ": ");
  if (password.empty()) return Error{Code::kInvalidArgument, "empty password"};
  const std::string again =
      session.doors().read_password("Type password of " + user + " again for confirmation: ");
  if (password != again) return Error{Code::kInvalidArgument, "given passwords are different"};
  return password;
}

cli::Exit UserAdd(cli::Session& session, const AuthFlags& flags) {
  if (flags.words.size() != 1) {
    return cli::Exit::BadArguments("user add command requires user name as its argument");
  }
  AuthUserAddRequest request;
  request.set_name(flags.words[0]);
  request.mutable_options()->set_no_password(flags.no_password);
  const std::size_t colon = flags.words[0].find(':');
  if (flags.no_password) {
    // The user will log in with a certificate.
  } else if (!flags.new_user_password.empty()) {
    request.set_password(flags.new_user_password);
  } else if (colon != std::string::npos) {
    if (colon == 0) return cli::Exit::BadArguments("empty user name is not allowed");
    request.set_name(flags.words[0].substr(0, colon));
    request.set_password(flags.words[0].substr(colon + 1));
  } else {
    auto password = NewPassword(session, flags, request.name());
    if (!password.ok()) return cli::Exit::BadArguments(password.error().message);
    request.set_password(std::move(*password));
  }
  return Do<AuthUserAddResponse>(session, etcdclient::kUserAdd, request,
                                 "User " + request.name() + " created");
}

cli::Exit UserDelete(cli::Session& session, const AuthFlags& flags) {
  if (flags.words.size() != 1) {
    return cli::Exit::BadArguments("user delete command requires user name as its argument");
  }
  AuthUserDeleteRequest request;
  request.set_name(flags.words[0]);
  return Do<AuthUserDeleteResponse>(session, etcdclient::kUserDelete, request,
                                    "User " + flags.words[0] + " deleted");
}

cli::Exit ShowRole(cli::Session& session, const std::string& name) {
  AuthRoleGetRequest request;
  request.set_role(name);
  return CallAndPrint<AuthRoleGetResponse>(
      session, etcdclient::kRoleGet, request,
      [&](const auto& role) { return output::PrintRole(session.style(), name, role); });
}

cli::Exit UserGet(cli::Session& session, const AuthFlags& flags) {
  if (flags.words.size() != 1) {
    return cli::Exit::BadArguments("user get command requires user name as its argument");
  }
  AuthUserGetRequest request;
  request.set_name(flags.words[0]);
  Words roles;
  cli::Exit shown = CallAndPrint<AuthUserGetResponse>(
      session, etcdclient::kUserGet, request, [&](const auto& user) -> Result<std::string> {
        roles.assign(user.roles().begin(), user.roles().end());
        const std::string name = "User: " + flags.words[0] + "\n";
        if (flags.detail) return name;
        std::string names;
        for (const auto& role : roles) names += " " + role;
        return output::PrintAnswer(session.style(), name + "Roles:" + names + "\n", user);
      });
  for (const auto& role : roles) {
    if (!flags.detail || shown.code != 0) break;
    shown = session.Show(std::string("\n"));
    if (shown.code == 0) shown = ShowRole(session, role);
  }
  return shown;
}

cli::Exit UserList(cli::Session& session, const AuthFlags& flags) {
  if (!flags.words.empty())
    return cli::Exit::BadArguments("user list command requires no arguments");
  return CallAndPrint<AuthUserListResponse>(
      session, etcdclient::kUserList, AuthUserListRequest(), [&](const auto& response) {
        std::string lines;
        for (const auto& user : response.users()) lines += user + "\n";
        return output::PrintAnswer(session.style(), lines, response);
      });
}

cli::Exit UserPassword(cli::Session& session, const AuthFlags& flags) {
  if (flags.words.size() != 1) {
    return cli::Exit::BadArguments("user passwd command requires user name as its argument");
  }
  auto password = NewPassword(session, flags, flags.words[0]);
  if (!password.ok()) return cli::Exit::BadArguments(password.error().message);
  AuthUserChangePasswordRequest request;
  request.set_name(flags.words[0]);
  request.set_password(std::move(*password));
  return Do<AuthUserChangePasswordResponse>(session, etcdclient::kUserChangePassword, request,
                                            "Password updated");
}

cli::Exit UserGrantRole(cli::Session& session, const AuthFlags& flags) {
  if (flags.words.size() != 2) {
    return cli::Exit::BadArguments(
        "user grant command requires user name and role name as its argument");
  }
  AuthUserGrantRoleRequest request;
  request.set_user(flags.words[0]);
  request.set_role(flags.words[1]);
  return Do<AuthUserGrantRoleResponse>(
      session, etcdclient::kUserGrantRole, request,
      "Role " + flags.words[1] + " is granted to user " + flags.words[0]);
}

cli::Exit UserRevokeRole(cli::Session& session, const AuthFlags& flags) {
  if (flags.words.size() != 2) {
    return cli::Exit::BadArguments(
        "user revoke-role requires user name and role name as its argument");
  }
  AuthUserRevokeRoleRequest request;
  request.set_name(flags.words[0]);
  request.set_role(flags.words[1]);
  return Do<AuthUserRevokeRoleResponse>(
      session, etcdclient::kUserRevokeRole, request,
      "Role " + flags.words[1] + " is revoked from user " + flags.words[0]);
}

cli::Exit RoleAdd(cli::Session& session, const AuthFlags& flags) {
  if (flags.words.size() != 1) {
    return cli::Exit::BadArguments("role add command requires role name as its argument");
  }
  AuthRoleAddRequest request;
  request.set_name(flags.words[0]);
  return Do<AuthRoleAddResponse>(session, etcdclient::kRoleAdd, request,
                                 "Role " + flags.words[0] + " created");
}

cli::Exit RoleDelete(cli::Session& session, const AuthFlags& flags) {
  if (flags.words.size() != 1) {
    return cli::Exit::BadArguments("role delete command requires role name as its argument");
  }
  AuthRoleDeleteRequest request;
  request.set_role(flags.words[0]);
  return Do<AuthRoleDeleteResponse>(session, etcdclient::kRoleDelete, request,
                                    "Role " + flags.words[0] + " deleted");
}

cli::Exit RoleGet(cli::Session& session, const AuthFlags& flags) {
  if (flags.words.size() != 1) {
    return cli::Exit::BadArguments("role get command requires role name as its argument");
  }
  return ShowRole(session, flags.words[0]);
}

cli::Exit RoleList(cli::Session& session, const AuthFlags& flags) {
  if (!flags.words.empty())
    return cli::Exit::BadArguments("role list command requires no arguments");
  return CallAndPrint<AuthRoleListResponse>(
      session, etcdclient::kRoleList, AuthRoleListRequest(),
      [&](const auto& response) { return output::PrintRoles(session.style(), response); });
}

struct Range {
  std::string key;
  std::string end;
};

// The keys of a permission: one key, a range, a prefix, or all keys from one on.
Result<Range> RangeOf(const AuthFlags& flags, std::size_t first) {
  const std::string& zero = etcdclient::kZeroKey;
  const std::string& key = flags.words[first];
  const bool end_given = flags.words.size() > first + 1;
  const auto wrong = [](const char* text) { return Error{Code::kInvalidArgument, text}; };
  if (flags.prefix && flags.from_key && (key.empty() || !end_given)) {
    return wrong("--from-key and --prefix flags are mutually exclusive");
  }
  if (key.empty()) return Range{zero, flags.prefix || flags.from_key ? zero : ""};
  if (end_given && flags.prefix) return wrong("unexpected endkey argument with --prefix flag");
  if (end_given && flags.from_key) return wrong("unexpected endkey argument with --from-key flag");
  if (end_given) return Range{key, flags.words[first + 1]};
  return Range{key, flags.prefix ? PrefixEnd(key) : flags.from_key ? zero : ""};
}

cli::Exit RoleGrant(cli::Session& session, const AuthFlags& flags) {
  if (flags.words.size() < 3) {
    return cli::Exit::BadArguments(
        "role grant command requires role name, permission type, and key [endkey] as its argument");
  }
  std::string name = flags.words[1];
  for (char& c : name) {
    if (c >= 'a' && c <= 'z') c = static_cast<char>(c - 32);
  }
  AuthRoleGrantPermissionRequest request;
  request.set_name(flags.words[0]);
  authpb::Permission::Type type{};
  if (!authpb::Permission::Type_Parse(name, &type)) {
    return cli::Exit::BadArguments("invalid permission type: " + flags.words[1]);
  }
  auto range = RangeOf(flags, 2);
  if (!range.ok()) return cli::Exit::BadArguments(range.error().message);
  request.mutable_perm()->set_permtype(type);
  request.mutable_perm()->set_key(std::move(range->key));
  request.mutable_perm()->set_range_end(std::move(range->end));
  return Do<AuthRoleGrantPermissionResponse>(session, etcdclient::kRoleGrantPermission, request,
                                             "Role " + flags.words[0] + " updated");
}

cli::Exit RoleRevoke(cli::Session& session, const AuthFlags& flags) {
  if (flags.words.size() < 2) {
    return cli::Exit::BadArguments(
        "role revoke-permission command requires role name and key [endkey] as its argument");
  }
  const auto range = RangeOf(flags, 1);
  if (!range.ok()) return cli::Exit::BadArguments(range.error().message);
  AuthRoleRevokePermissionRequest request;
  request.set_role(flags.words[0]);
  request.set_key(range->key);
  request.set_range_end(range->end);
  const std::string& key = flags.words[1];
  const bool open = range->end == std::string(1, '\0');
  const std::string what = range->end.empty() ? "key " + key
                           : open             ? "range [" + key + ", <open ended>"
                                              : "range [" + key + ", " + range->end + ")";
  return Do<AuthRoleRevokePermissionResponse>(
      session, etcdclient::kRoleRevokePermission, request,
      "Permission of " + what + " is revoked from role " + flags.words[0]);
}

cli::Exit Downgrade(cli::Session& session, const AuthFlags& flags, const std::string& verb,
                    DowngradeRequest::DowngradeAction action) {
  const bool cancel = action == DowngradeRequest::CANCEL;
  if (!cancel && flags.words.empty()) return cli::Exit::BadArguments("TARGET_VERSION not provided");
  if (!cancel && flags.words.size() > 1) return cli::Exit::BadArguments("too many arguments");
  if (!cancel && flags.words[0].empty())
    return cli::Exit::BadArguments("target version not provided");
  DowngradeRequest request;
  request.set_action(action);
  if (!cancel) request.set_version(flags.words[0]);
  return CallAndPrint<DowngradeResponse>(
      session, etcdclient::kDowngrade, request, [&](const auto& response) {
        const std::string done =
            "Downgrade " + verb + " success, cluster version " + response.version() + "\n";
        return output::PrintAnswer(session.style(), done, response);
      });
}

using State = std::shared_ptr<AuthFlags>;

cli::Command Make(const State& flags, const char* name, const char* arguments, const char* summary,
                  cli::Exit (*run)(cli::Session&, const AuthFlags&)) {
  cli::Command command{
      .name = name, .arguments = arguments, .summary = summary, .words = &flags->words};
  command.run = [flags, run](cli::Session& session) { return run(session, *flags); };
  return command;
}

std::vector<cli::Flag> RangeFlags(AuthFlags& flags) {
  return {{"prefix", &flags.prefix, "all keys with the prefix <key>"},
          {"from-key", &flags.from_key, "all keys greater than or equal to <key> in byte order"}};
}

}  // namespace

cli::Command AuthCommands() {
  auto flags = std::make_shared<AuthFlags>();
  cli::Command enable = Make(flags, "enable", "", "Enables authentication", Enable);
  enable.details =
      "The user root must exist. The role root is created and granted to it if that is missing.";
  cli::Command disable = Make(flags, "disable", "", "Disables authentication", Disable);
  disable.details =
      "Afterwards every client may read and write everything. Users and roles are kept.";
  return {
      .name = "auth",
      .summary = "Enable or disable authentication",
      .details =
          "While authentication is enabled, each command needs a user. root may do everything;\n"
          "others may do what the permissions of their roles allow.\n\n"
          "  user add root\n"
          "  auth enable\n"
          "  get greeting --user root",
      .commands = {enable, disable,
                   Make(flags, "status", "", "Returns authentication status", AuthStatus)}};
}

cli::Command UserCommands() {
  auto flags = std::make_shared<AuthFlags>();
  const cli::Flag interactive{
      "interactive", &flags->interactive,
      "ask for the password twice; false: read one word from standard input"};
  cli::Command add = Make(flags, "add", "<user name or user:password>", "Adds a new user", UserAdd);
  add.flags = {interactive,
               {"new-user-password", &flags->new_user_password, "password of the new user"},
               {"no-password", &flags->no_password,
                "create a user without a password, who authenticates with a client certificate"}};
  add.details =
      "A new user has no permissions until a role is granted to it:\n\n"
      "  user add ann\n"
      "  user add robot --interactive=false < password.txt\n"
      "  user grant-role ann reader";
  cli::Command get =
      Make(flags, "get", "<user name>", "Gets detailed information of a user", UserGet);
  get.flags = {{"detail", &flags->detail, "also show the permissions of the user's roles"}};
  get.details = "Users may also query their own account: user get ann --user ann";
  cli::Command passwd =
      Make(flags, "passwd", "<user name>", "Changes password of user", UserPassword);
  passwd.flags = {interactive};
  passwd.details = "Clients that are logged in as this user must log in again.";
  const char* const both = "<user name> <role name>";
  return {
      .name = "user",
      .summary = "User related commands",
      .commands = {add, Make(flags, "delete", "<user name>", "Deletes a user", UserDelete), get,
                   Make(flags, "list", "", "Lists all users", UserList), passwd,
                   Make(flags, "grant-role", both, "Grants a role to a user", UserGrantRole),
                   Make(flags, "revoke-role", both, "Revokes a role from a user", UserRevokeRole)}};
}

cli::Command RoleCommands() {
  auto flags = std::make_shared<AuthFlags>();
  const char* const name = "<role name>";
  cli::Command remove = Make(flags, "delete", name, "Deletes a role", RoleDelete);
  remove.details = "Users who had the role lose it.";
  cli::Command grant =
      Make(flags, "grant-permission", "<role name> <permission type> <key> [endkey]",
           "Grants a key to a role", RoleGrant);
  grant.flags = RangeFlags(*flags);
  grant.details =
      "The permission type is read, write or readwrite.\n\n"
      "  role grant-permission reader read greeting             one key\n"
      "  role grant-permission reader read config/ --prefix     all keys below config/\n"
      "  role grant-permission reader readwrite a f             keys from a up to, but not "
      "including, f\n"
      "  role grant-permission reader read \"\" --prefix          all keys";
  cli::Command revoke = Make(flags, "revoke-permission", "<role name> <key> [endkey]",
                             "Revokes a key from a role", RoleRevoke);
  revoke.flags = RangeFlags(*flags);
  revoke.details = "Give the same range as to grant-permission: a part of it cannot be revoked.";
  return {.name = "role",
          .summary = "Role related commands",
          .commands = {Make(flags, "add", name, "Adds a new role", RoleAdd), remove,
                       Make(flags, "get", name, "Gets detailed information of a role", RoleGet),
                       Make(flags, "list", "", "Lists all roles", RoleList), grant, revoke}};
}

cli::Command DowngradeCommands() {
  auto flags = std::make_shared<AuthFlags>();
  const char* const target = "<TARGET_VERSION>";
  cli::Command validate =
      Make(flags, "validate", target, "Validate downgrade capability before starting downgrade",
           [](cli::Session& s, const AuthFlags& f) {
             return Downgrade(s, f, "validate", DowngradeRequest::VALIDATE);
           });
  cli::Command enable = Make(flags, "enable", target, "Start a downgrade action to cluster",
                             [](cli::Session& s, const AuthFlags& f) {
                               return Downgrade(s, f, "enable", DowngradeRequest::ENABLE);
                             });
  cli::Command cancel = Make(flags, "cancel", "", "Cancel the ongoing downgrade action to cluster",
                             [](cli::Session& s, const AuthFlags& f) {
                               return Downgrade(s, f, "cancel", DowngradeRequest::CANCEL);
                             });
  return {.name = "downgrade",
          .summary = "Downgrade related commands",
          .details =
              "Prepares an etcd cluster for the previous minor version:\n\n"
              "  downgrade validate 3.5     checks that the downgrade is possible\n"
              "  downgrade enable 3.5       then restart the members, one by one, with etcd 3.5\n"
              "  downgrade cancel           before the last member was restarted\n\n"
              "Quorate members are not affected. In a cluster without any etcd member, the\n"
              "downgrade stays in progress until it is cancelled.",
          .commands = {validate, enable, cancel}};
}

}  // namespace quorate::ctl::etcd_commands
