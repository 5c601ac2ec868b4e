#include <memory>

#include "ctl/cli/numbers.h"
#include "ctl/cli/session.h"
#include "ctl/etcd_commands/commands.h"
#include "ctl/output/print.h"
#include "ctl/output/text.h"
#include "foundation/base/strings.h"
#include "foundation/etcdclient/client.h"
#include "server/membership/initial_cluster.h"

namespace quorate::ctl::etcd_commands {
namespace {

struct MemberFlags {
  std::vector<std::string> words{};
  std::string peer_urls{};
  bool learner = false;
  std::string consistency = "l";
};

Result<MemberId> ParseMember(const std::vector<std::string>& words) {
  if (words.size() != 1) return Error{Code::kInvalidArgument, "member ID is not provided"};
  const auto id = cli::ParseUint(words[0], 16);
  if (!id.ok()) {
    return Error{Code::kInvalidArgument,
                 "bad member ID arg (" + id.error().message + "), expecting ID in Hex"};
  }
  return MemberId{*id};
}

// As the user gave them; the server puts them in order.
Result<std::vector<std::string>> ParseUrls(const std::string& list) {
  const auto checked = server::membership::ParseUrls(list);
  if (!checked.ok()) return checked.error();
  return strings::Split(list, ',');
}

// If one of the words is a URL, the user probably forgot --peer-urls.
std::string TooMany(const std::vector<std::string>& words) {
  std::string text = "too many arguments";
  for (const auto& word : words) {
    const bool url = word.size() >= 4 && (word[0] | 0x20) == 'h' && (word[1] | 0x20) == 't' &&
                     (word[2] | 0x20) == 't' && (word[3] | 0x20) == 'p';
    if (url) text += ", did you mean --peer-urls=" + word;
  }
  return text;
}

cli::Exit AddMember(cli::Session& session, const MemberFlags& flags) {
  if (flags.words.empty()) return cli::Exit::BadArguments("member name not provided");
  if (flags.words.size() > 1) return cli::Exit::BadArguments(TooMany(flags.words));
  if (flags.peer_urls.empty()) return cli::Exit::BadArguments("member peer urls not provided");
  const auto urls = ParseUrls(flags.peer_urls);
  if (!urls.ok()) return cli::Exit::Failed(urls.error());
  const auto client = session.Client();
  if (!client.ok()) return cli::Exit::SetupFailed(client.error());
  const auto response = (*client)->MemberAdd(*urls, flags.learner);
  if (!response.ok()) return cli::Exit::Failed(response.error());
  return session.Show(output::PrintMemberAdd(session.style(), flags.words[0], *response));
}

cli::Exit RemoveMember(cli::Session& session, const MemberFlags& flags) {
  const auto id = ParseMember(flags.words);
  if (!id.ok()) return cli::Exit::BadArguments(id.error().message);
  const auto client = session.Client();
  if (!client.ok()) return cli::Exit::SetupFailed(client.error());
  const auto response = (*client)->MemberRemove(*id);
  if (!response.ok()) return cli::Exit::Failed(response.error());
  return session.Show(output::PrintMemberRemove(session.style(), id->value, *response));
}

cli::Exit UpdateMember(cli::Session& session, const MemberFlags& flags) {
  const auto id = ParseMember(flags.words);
  if (!id.ok()) return cli::Exit::BadArguments(id.error().message);
  if (flags.peer_urls.empty()) return cli::Exit::BadArguments("member peer urls not provided");
  const auto client = session.Client();
  if (!client.ok()) return cli::Exit::SetupFailed(client.error());
  const auto response = (*client)->MemberUpdate(*id, strings::Split(flags.peer_urls, ','));
  if (!response.ok()) return cli::Exit::Failed(response.error());
  return session.Show(output::PrintMemberUpdate(session.style(), id->value, *response));
}

cli::Exit PromoteMember(cli::Session& session, const MemberFlags& flags) {
  const auto id = ParseMember(flags.words);
  if (!id.ok()) return cli::Exit::BadArguments(id.error().message);
  const auto client = session.Client();
  if (!client.ok()) return cli::Exit::SetupFailed(client.error());
  const auto response = (*client)->MemberPromote(*id);
  if (!response.ok()) return cli::Exit::Failed(response.error());
  return session.Show(output::PrintMemberPromote(session.style(), id->value, *response));
}

cli::Exit ListMembers(cli::Session& session, const MemberFlags& flags) {
  if (flags.consistency != "l" && flags.consistency != "s") {
    return cli::Exit::Fail(cli::kExitBadFeature,
                           "unknown consistency flag \"" + flags.consistency + "\"");
  }
  const auto client = session.Client();
  if (!client.ok()) return cli::Exit::SetupFailed(client.error());
  const auto response = (*client)->MemberList(flags.consistency == "l");
  if (!response.ok()) return cli::Exit::Failed(response.error());
  return session.Show(output::PrintMembers(session.style(), *response));
}

}  // namespace

cli::Command MemberCommands() {
  auto flags = std::make_shared<MemberFlags>();
  const auto about = [&flags](const char* name, const char* arguments, const char* summary) {
    return cli::Command{
        .name = name, .arguments = arguments, .summary = summary, .words = &flags->words};
  };
  cli::Command add = about("add", "<memberName>", "Adds a member into the cluster");
  add.details =
      "memberName is the --name that the member will be started with. Prints the environment to\n"
      "start it with.";
  add.flags = {
      {"peer-urls", &flags->peer_urls, "comma separated peer URLs of the new member"},
      {"learner", &flags->learner,
       "add the member as a learner (non-voting), to be promoted later"},
  };
  add.run = [flags](cli::Session& s) { return AddMember(s, *flags); };

  cli::Command remove = about("remove", "<memberID>", "Removes a member from the cluster");
  remove.details =
      "A member ID is never reused. To rejoin, add the member again with an empty data directory.";
  remove.run = [flags](cli::Session& s) { return RemoveMember(s, *flags); };

  cli::Command update = about("update", "<memberID>", "Updates a member in the cluster");
  update.flags = {
      {"peer-urls", &flags->peer_urls, "complete comma-separated list of the member's peer URLs"}};
  update.run = [flags](cli::Session& s) { return UpdateMember(s, *flags); };

  cli::Command list = about("list", "", "Lists all members in the cluster");
  list.details = "Simple output: ID, Status, Name, Peer Addrs, Client Addrs, Is Learner.";
  list.flags = {
      {"consistency", &flags->consistency, "l: linearizable; s: serializable, from one member"}};
  list.run = [flags](cli::Session& s) { return ListMembers(s, *flags); };

  cli::Command promote =
      about("promote", "<memberID>", "Promotes a non-voting member in the cluster");
  promote.run = [flags](cli::Session& s) { return PromoteMember(s, *flags); };

  return {.name = "member",
          .summary = "Membership related commands",
          .details = "Member IDs are hexadecimal.",
          .commands = {add, remove, update, list, promote}};
}

}  // namespace quorate::ctl::etcd_commands
