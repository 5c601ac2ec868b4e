#include <memory>
#include <ostream>
#include <utility>

#include "ctl/cli/session.h"
#include "ctl/etcd_commands/commands.h"
#include "ctl/etcd_commands/operations.h"
#include "ctl/etcd_commands/txn_text.h"
#include "ctl/output/print.h"
#include "ctl/output/text.h"
#include "foundation/etcdclient/client.h"

namespace quorate::ctl::etcd_commands {
namespace {

cli::Command GetCommand(GetFlags& flags) {
  cli::Command get{.name = "get",
                   .arguments = "<key> [range_end]",
                   .summary = "Gets the key or a range of keys",
                   .words = &flags.words};
  get.flags = {
      {"prefix", &flags.prefix, "all keys with the prefix <key>"},
      {"from-key", &flags.from_key, "all keys greater than or equal to <key> in byte order"},
      {"limit", &flags.limit, "maximum number of results; 0: no limit"},
      {"rev", &flags.rev, "read at this revision; 0: the current one"},
      {"order", &flags.order, "ASCEND or DESCEND (ASCEND by default)", 0, {"ASCEND", "DESCEND"}},
      {"sort-by",
       &flags.sort_by,
       "CREATE, KEY, MODIFY, VALUE or VERSION",
       0,
       {"CREATE", "KEY", "MODIFY", "VALUE", "VERSION"}},
      {"consistency",
       &flags.consistency,
       "l: linearizable; s: serializable, from one member, maybe stale",
       0,
       {"l", "s"}},
      {"keys-only", &flags.keys_only, "print only the keys"},
      {"count-only", &flags.count_only, "print only the count (with --write-out=fields or json)"},
      {"print-value-only", &flags.print_value_only,
       "print only the values (with --write-out=simple)"},
      {"min-create-rev", &flags.min_create_rev, "created at this revision or later"},
      {"max-create-rev", &flags.max_create_rev, "created at this revision or earlier"},
      {"min-mod-rev", &flags.min_mod_rev, "changed at this revision or later"},
      {"max-mod-rev", &flags.max_mod_rev, "changed at this revision or earlier"},
  };
  return get;
}

cli::Command PutCommand(PutFlags& flags) {
  cli::Command put{.name = "put",
                   .arguments = "<key> [value]",
                   .summary = "Puts the given key into the store",
                   .words = &flags.words};
  put.details =
      "Without a value it is read from standard input. A value that begins with '-' needs '--'\n"
      "before it:  put <key> -- <value>";
  put.flags = {
      {"lease", &flags.lease, "ID of the lease to attach the key to, in hexadecimal"},
      {"prev-kv", &flags.prev_kv, "print the previous key-value pair"},
      {"ignore-value", &flags.ignore_value, "keep the key's value"},
      {"ignore-lease", &flags.ignore_lease, "keep the key's lease"},
  };
  return put;
}

cli::Command DeleteCommand(DeleteFlags& flags) {
  cli::Command del{.name = "del",
                   .arguments = "<key> [range_end]",
                   .summary = "Removes the specified key or range of keys [key, range_end)",
                   .words = &flags.words};
  del.flags = {
      {"prefix", &flags.prefix, "all keys with the prefix <key>"},
      {"from-key", &flags.from_key, "all keys greater than or equal to <key> in byte order"},
      {"range", &flags.range, "delete a range without the 2-second safety delay"},
      {"prev-kv", &flags.prev_kv, "print the deleted key-value pairs"},
  };
  return del;
}

cli::Exit Get(cli::Session& session, const GetFlags& flags) {
  const auto request = BuildRange(flags);
  if (!request.ok()) return ExitOfBuild(request.error());
  const auto client = session.Client();
  if (!client.ok()) return cli::Exit::SetupFailed(client.error());
  // With --sort-by alone, etcd 3.7 and Quorate 0.3 would stream the keys in a wrong order.
  const bool sorts = request->sort_order() == etcdserverpb::RangeRequest::NONE &&
                     request->sort_target() != etcdserverpb::RangeRequest::KEY;
  const auto response =
      flags.stream && !sorts
          ? (*client)->RangeStream(*request, {.timeout = session.CommandTimeout()})
          : (*client)->Range(*request);
  if (!response.ok()) return cli::Exit::Failed(response.error());
  const auto format = session.style().format;
  const bool counts = format == output::Format::kFields ||
                      (format == output::Format::kJson &&
                       !flags.print_value_only);  // a second mistake keeps etcd's words
  if (flags.count_only && !counts) {
    return cli::Exit::BadArguments("--count-only is only for `--write-out=fields`");
  }
  if (flags.print_value_only && format != output::Format::kSimple) {
    return cli::Exit::BadArguments("print-value-only is only for `--write-out=simple`");
  }
  return session.Show(output::PrintRange(session.style(), *response, flags.print_value_only));
}

cli::Exit Put(cli::Session& session, const PutFlags& flags) {
  const auto request = BuildPut(flags, &session.doors().in);
  if (!request.ok()) return ExitOfBuild(request.error());
  const auto client = session.Client();
  if (!client.ok()) return cli::Exit::SetupFailed(client.error());
  const auto response = (*client)->Put(*request);
  if (!response.ok()) return cli::Exit::Failed(response.error());
  return session.Show(output::PrintPut(session.style(), *response));
}

// Without --range, the second word may be a mistake. So give the user two seconds to interrupt.
Status WarnOfRange(cli::Session& session, const DeleteFlags& flags) {
  if (flags.words.size() < 2 || flags.range) return {};
  session.err() << "Warning: Keys between " << output::Quote(flags.words[0]) << " and "
                << output::Quote(flags.words[1])
                << " will be deleted. Please interrupt the command within next 2 seconds to "
                   "cancel. You can provide `--range` flag to avoid the delay.\n";
  if (!session.doors().interrupted(std::chrono::seconds(2))) return {};
  return Error{Code::kCancelled, "interrupted; nothing was deleted"};
}

cli::Exit DeleteKeys(cli::Session& session, const DeleteFlags& flags) {
  const auto request = BuildDelete(flags);
  if (!request.ok()) return ExitOfBuild(request.error());
  const Status meant = WarnOfRange(session, flags);
  if (!meant.ok()) return ExitOfBuild(meant.error());
  const auto client = session.Client();
  if (!client.ok()) return cli::Exit::SetupFailed(client.error());
  const auto response = (*client)->DeleteRange(*request);
  if (!response.ok()) return cli::Exit::Failed(response.error());
  return session.Show(output::PrintDelete(session.style(), *response));
}

// Parses one line of a transaction's branch, such as "put k v --lease=...".
Result<etcdserverpb::RequestOp> ParseOperation(cli::Session& session, const std::string& line) {
  GetFlags get;
  PutFlags put;
  DeleteFlags del;
  cli::Command branch{.name = "txn",
                      .commands = {PutCommand(put), GetCommand(get), DeleteCommand(del)}};
  for (cli::Command& command : branch.commands)
    command.run = [](cli::Session&) { return cli::Exit::Ok(); };
  const auto words = SplitWords(line);
  if (!words.ok()) return Error{Code::kOutOfRange, words.error().message};
  if (words->size() < 2) {
    return Error{Code::kOutOfRange, "invalid txn compare request: " + line};  // etcdctl's words
  }
  const auto asked = cli::ParseCommandLine(branch, *words);
  const Error invalid{Code::kOutOfRange, "invalid txn request: " + line};
  if (!asked.ok()) {
    const std::string why = asked.error().message;
    return Error{invalid.code, invalid.message + " (" + why.substr(0, why.find('\n')) + ")"};
  }
  if (asked->help) return invalid;
  const std::string& name = asked->path.back()->name;
  etcdserverpb::RequestOp op;
  if (name == "get") *op.mutable_request_range() = TRY(BuildRange(get));
  if (name == "put") *op.mutable_request_put() = TRY(BuildPut(put, nullptr));
  if (name == "del") {
    *op.mutable_request_delete_range() = TRY(BuildDelete(del));
    TRY(WarnOfRange(session, del));
  }
  return op;
}

cli::Exit ExitOfInput(const Error& error) {
  if (error.code == Code::kOutOfRange)
    return cli::Exit::Fail(cli::kExitInvalidInput, error.message);
  return ExitOfBuild(error);
}

Result<etcdserverpb::TxnRequest> ReadTxn(cli::Session& session, bool interactive) {
  etcdserverpb::TxnRequest request;
  TextLines lines(session.doors().in);
  const auto prompt = [&](const char* text) {
    if (interactive) session.out() << text << std::endl;
  };
  prompt("compares:");
  for (const auto& line : TRY(ReadBlock(lines, TxnBlock::kCompares))) {
    auto compare = ParseCompare(line);
    if (!compare.ok()) return Error{Code::kOutOfRange, compare.error().message};
    *request.add_compare() = std::move(compare).value();
  }
  prompt("success requests (get, put, del):");
  for (const auto& line : TRY(ReadBlock(lines, TxnBlock::kSuccess))) {
    *request.add_success() = TRY(ParseOperation(session, line));
  }
  prompt("failure requests (get, put, del):");
  for (const auto& line : TRY(ReadBlock(lines, TxnBlock::kFailure))) {
    *request.add_failure() = TRY(ParseOperation(session, line));
  }
  return request;
}

cli::Exit Txn(cli::Session& session, const std::vector<std::string>& words, bool interactive) {
  if (!words.empty()) return cli::Exit::BadArguments("txn command does not accept argument");
  const auto client = session.Client();  // first, as etcdctl does: a wrong flag is told at once
  if (!client.ok()) return cli::Exit::SetupFailed(client.error());
  const auto request = ReadTxn(session, interactive);
  if (!request.ok()) return ExitOfInput(request.error());
  const auto response = (*client)->Txn(*request);
  if (!response.ok()) return cli::Exit::Failed(response.error());
  return session.Show(output::PrintTxn(session.style(), *response));
}

}  // namespace

std::vector<cli::Command> KeyCommands() {
  auto get = std::make_shared<GetFlags>();
  cli::Command get_command = GetCommand(*get);
  get_command.flags.push_back(
      {"stream", &get->stream,
       "stream the result in chunks, sorted by key (needs etcd 3.7 or Quorate)"});
  get_command.run = [get](cli::Session& s) { return Get(s, *get); };

  auto put = std::make_shared<PutFlags>();
  cli::Command put_command = PutCommand(*put);
  put_command.run = [put](cli::Session& s) { return Put(s, *put); };

  auto del = std::make_shared<DeleteFlags>();
  cli::Command del_command = DeleteCommand(*del);
  del_command.run = [del](cli::Session& s) { return DeleteKeys(s, *del); };

  struct TxnFlags {
    std::vector<std::string> words;
    bool interactive = false;
  };
  auto txn = std::make_shared<TxnFlags>();
  cli::Command txn_command{
      .name = "txn",
      .summary = "Processes all the requests in one transaction",
      .flags = {{"interactive", &txn->interactive, "prompt for each block", 'i'}},
      .words = &txn->words};
  txn_command.details =
      "Reads three blocks from standard input, each ended by an empty line: the comparisons, the\n"
      "requests to run if all succeed, and the requests to run otherwise.\n\n"
      "  mod(\"key1\") > \"0\"\n\n"
      "  put key1 \"overwrote-key1\"\n\n"
      "  put key1 \"created-key1\"\n"
      "  put key2 \"some extra key\"\n\n"
      "Conditions: version, create, mod, value or lease of a key, with = != < >.";
  txn_command.run = [txn](cli::Session& s) { return Txn(s, txn->words, txn->interactive); };
  return {get_command, put_command, del_command, txn_command};
}

}  // namespace quorate::ctl::etcd_commands
