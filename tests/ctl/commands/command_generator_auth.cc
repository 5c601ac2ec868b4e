// Generates the command lines for users, roles and authentication.
#include <utility>

#include "tests/ctl/commands/command_generator.h"

namespace quorate::test {
namespace {

using Words = std::vector<std::string>;

const Words kUsers = {"ann", "ann", "bob", "eve", "x y", ""};
const Words kUsersAndRoot = {"ann", "ann", "bob", "eve", "root"};
const Words kRoles = {"reader", "reader", "writer", "root", "r 1", ""};
const Words kPasswords = {"pw", "pw", "pw", "p:w", "other"};

}  // namespace

// Never gives root another password, so that authentication can always be disabled again.
Words CommandGenerator::User(std::string& input) {
  const std::string verb = Pick({"add", "add", "delete", "get", "get", "list", "passwd",
                                 "grant-role", "grant-role", "revoke-role"});
  Words words = {Named("user"), Named(verb)};
  if (verb == "list") return words;
  const bool sets_password = verb == "add" || verb == "passwd";
  words.push_back(Pick(sets_password ? kUsers : kUsersAndRoot));
  if (verb.ends_with("-role")) words.push_back(Pick(kRoles));
  if (verb == "get" && Chance(40)) AddSwitch(words, "detail");
  if (!sets_password) return words;
  const std::string password = Pick(kPasswords);
  const auto way = verb == "add" ? Draw(5) : Draw(2);
  if (way == 0) {
    words.emplace_back("--interactive=false");
    input = (Chance(10) ? "\n" : " ") + password + " more\n";
  } else if (way == 1) {
    input = password + "\n" + (Chance(85) ? password : Pick(kPasswords)) + "\n";
  } else if (way == 2) {
    words.back() += ":" + password;
  } else if (way == 3) {
    words.push_back("--new-user-password=" + password);
  } else {
    words.emplace_back("--no-password");
  }
  return words;
}

Words CommandGenerator::Role() {
  const std::string verb = Pick({"add", "add", "delete", "get", "get", "list", "grant-permission",
                                 "grant-permission", "grant-permission", "revoke-permission"});
  Words command = {Named("role"), Named(verb)};
  if (verb == "list") return command;
  Words operands = {Pick(kRoles)};
  Words words;
  if (verb.ends_with("-permission")) {
    const bool grants = verb.starts_with("grant");
    if (grants) operands.push_back(Pick({"read", "write", "readwrite", "READ", "see"}));
    operands.push_back(Key());
    if (Chance(20)) operands.push_back(Key());
    if (Chance(30)) AddSwitch(words, "prefix");
    if (Chance(15)) AddSwitch(words, "from-key");
  }
  AddOperands(words, operands);
  words.insert(words.begin(), command.begin(), command.end());
  return words;
}

// Adds valid or invalid credentials, in one of the possible forms.
void CommandGenerator::AddCredentials(GeneratedCommand& line) {
  const std::string user = Chance(45) ? "root" : Chance(80) ? "ann" : Pick(kUsersAndRoot);
  const std::string password = Chance(5) ? "wrong" : user == "root" ? kRootPassword : "pw";
  const auto way = Draw(10);
  Words flags;
  if (way == 0) return;
  if (way == 1) {
    line.environment["ETCDCTL_USER"] = user + ":" + password;
  } else if (way == 2) {
    flags = {"--user", user, "--password=" + password};
  } else if (way == 3 && line.input.empty()) {
    flags = {"--user=" + user};
    line.input = password + "\n";
  } else {
    flags = {"--user=" + user + ":" + password};
  }
  line.words.insert(line.words.begin(), flags.begin(), flags.end());
}

// Authentication is only enabled within such a scenario, which disables it at the end.
void CommandGenerator::QueueAuthScenario() {
  const std::string root = std::string("root:") + kRootPassword;
  const auto enqueue = [this](Words words) {
    GeneratedCommand line{.program = "etcdctl", .words = std::move(words)};
    AddGlobalFlags(line);
    queued_.push_back(std::move(line));
  };
  enqueue({"user", "add", root});
  enqueue({"user", "add", "ann:pw"});
  enqueue({"role", "add", "reader"});
  enqueue({"role", "grant-permission", "reader", Pick({"read", "readwrite"}), "k", "--prefix"});
  enqueue({"user", "grant-role", "ann", "reader"});
  enqueue({"auth", "enable"});
  for (auto left = 3 + Draw(6); left > 0; --left) {
    GeneratedCommand line{.program = "etcdctl"};
    const auto dice = Draw(10);
    if (dice < 3) {
      line.words = Get();
    } else if (dice < 5) {
      line.words = Put(line.input);
    } else if (dice == 5) {
      line.words = Delete();
    } else if (dice == 6) {
      line.words = {"txn"};
      line.input = Transaction();
    } else if (dice == 7) {
      line.words = {"auth", Pick({"status", "enable"})};
    } else {
      line.words = Chance(60) ? User(line.input) : Role();
    }
    AddCredentials(line);
    AddGlobalFlags(line);
    queued_.push_back(std::move(line));
  }
  // This line gets no random flags, because one of them could make it fail.
  queued_.push_back(
      {.program = "etcdctl",
       .words = {std::string("--endpoints=") + kEndpoint, "auth", "disable", "--user=" + root}});
}

}  // namespace quorate::test
