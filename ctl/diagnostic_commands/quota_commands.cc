#include <cmath>
#include <memory>
#include <optional>

#include "ctl/cli/session.h"
#include "ctl/diagnostic_commands/commands.h"
#include "ctl/output/print_top.h"
#include "foundation/base/prefix_quotas.h"
#include "foundation/base/quantity.h"
#include "foundation/base/strings.h"
#include "foundation/etcdclient/client.h"

namespace quorate::ctl::diagnostic_commands {
namespace {

using QuotaWords = std::vector<std::string>;

struct QuotaChange {
  std::optional<std::string> prefix;   // nullopt: the default
  std::optional<std::uint64_t> bytes;  // nullopt: remove it
};

Result<QuotaChange> ParseQuotaChange(const QuotaWords& words) {
  QuotaChange change;
  if (strings::ToLower(words[0]) != "default") {
    TRY(CheckQuotaPrefix(words[0]));
    change.prefix = words[0];
  }
  if (words.size() == 1) return change;
  const std::optional<long double> size = ParseQuantity(words[1]);
  // "400m" is a valid quantity of 0.4 bytes.
  if (!size || words[1].ends_with('m')) {
    return Error{Code::kInvalidArgument, "invalid size \"" + strings::Printable(words[1]) +
                                             "\"; write it as 400Mi, 2G or a number of bytes"};
  }
  change.bytes = static_cast<std::uint64_t>(std::ceil(*size));
  return change;
}

Result<quoratepb::QuotasResponse> AskForQuotas(etcdclient::Client& client) {
  quoratepb::QuotasRequest request;
  request.set_limit(UINT32_MAX);
  auto quotas = client.Call<quoratepb::QuotasResponse>(etcdclient::kQuotas, request, {});
  if (!quotas.ok() && quotas.error().code == Code::kUnimplemented) {
    return Error{Code::kFailedPrecondition,
                 "this member runs etcd or an older Quorate, which have no quotas by prefix"};
  }
  if (quotas.ok() && !quotas->problem().empty()) {
    return Error{Code::kFailedPrecondition,
                 quotas->problem() + "; delete that key, and set the quotas again"};
  }
  return quotas;
}

// Returns false if somebody else has changed the quotas meanwhile.
Result<bool> TryQuotaChange(etcdclient::Client& client, const QuotaChange& change) {
  etcdserverpb::RangeRequest get;
  get.set_key(kQuotasKey);
  const etcdserverpb::RangeResponse found = TRY(client.Range(get));
  const mvccpb::KeyValue stored = found.kvs().empty() ? mvccpb::KeyValue() : found.kvs(0);
  PrefixQuotas quotas = TRY(ParseQuotas(stored.value()));
  if (!change.prefix) {
    quotas.default_bytes = change.bytes.value_or(0);
  } else if (change.bytes) {
    quotas.prefixes[*change.prefix] = *change.bytes;
  } else if (quotas.prefixes.erase(*change.prefix) == 0) {
    return Error{Code::kNotFound,
                 "prefix " + strings::Printable(*change.prefix) + " has no quota of its own"};
  }
  etcdserverpb::TxnRequest txn;
  etcdserverpb::Compare& unchanged = *txn.add_compare();
  unchanged.set_key(kQuotasKey);
  unchanged.set_target(etcdserverpb::Compare::MOD);
  unchanged.set_mod_revision(stored.mod_revision());
  if (quotas.empty()) {
    txn.add_success()->mutable_request_delete_range()->set_key(kQuotasKey);
  } else {
    etcdserverpb::PutRequest& put = *txn.add_success()->mutable_request_put();
    put.set_key(kQuotasKey);
    put.set_value(FormatQuotas(quotas));
  }
  return TRY(client.Txn(txn)).succeeded();
}

Result<quoratepb::QuotasResponse> ChangeQuotas(etcdclient::Client& client,
                                               const QuotaChange& change) {
  TRY(AskForQuotas(client));  // a server without quotas would accept the key
  while (!TRY(TryQuotaChange(client, change))) {
  }
  return AskForQuotas(client);
}

cli::Exit RunQuotaCommand(cli::Session& session, const QuotaWords& words) {
  const Result<QuotaChange> change = words.empty() ? QuotaChange() : ParseQuotaChange(words);
  if (!change.ok()) return cli::Exit::BadArguments(change.error().message);
  const auto client = session.Client();
  if (!client.ok()) return cli::Exit::SetupFailed(client.error());
  const auto quotas = words.empty() ? AskForQuotas(**client) : ChangeQuotas(**client, *change);
  if (!quotas.ok()) return cli::Exit::Failed(quotas.error());
  return session.Show(output::PrintQuotas(session.style(), *quotas));
}

cli::Command MakeQuotaCommand(const std::string& name, const QuotaWords& arguments,
                              const char* summary) {
  auto words = std::make_shared<QuotaWords>();
  const std::string usage = "quota " + name + " takes " +
                            (arguments.empty() ? "no argument" : strings::Join(arguments, " "));
  return {.name = name,
          .arguments = strings::Join(arguments, " "),
          .summary = summary,
          .words = words.get(),
          .run = [words, usage, count = arguments.size()](cli::Session& session) {
            return words->size() == count ? RunQuotaCommand(session, *words)
                                          : cli::Exit::BadArguments(usage);
          }};
}

}  // namespace

cli::Command QuotaCommands() {
  return {.name = "quota",
          .arguments = "<subcommand>",
          .summary = "Limits the size of each key prefix",
          .details =
              "A prefix is the first path segment of a key. These commands need the root role.\n\n"
              "  quoratectl quota set default 400Mi\n"
              "  quoratectl quota set /tenant-a/ 2Gi",
          .commands = {MakeQuotaCommand("list", {}, "Shows the quotas and their usage"),
                       MakeQuotaCommand("set", {"<prefix|default>", "<size>"},
                                        "Sets a quota; the size 0 means no limit"),
                       MakeQuotaCommand("remove", {"<prefix|default>"},
                                        "Removes a prefix's own quota, or the default")},
          .no_abbreviation = true};
}

}  // namespace quorate::ctl::diagnostic_commands
