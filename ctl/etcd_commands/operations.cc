#include "ctl/etcd_commands/operations.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "ctl/cli/numbers.h"

namespace quorate::ctl::etcd_commands {
namespace {

using etcdclient::kZeroKey;
using etcdserverpb::RangeRequest;

Error BadFeature(std::string text) {
  return {Code::kUnimplemented, std::move(text)};
}

std::string Capitals(std::string text) {
  for (char& c : text) {
    if (c >= 'a' && c <= 'z') c = static_cast<char>(c - 32);
  }
  return text;
}

Result<RangeRequest::SortOrder> OrderOf(const std::string& name) {
  const std::string capitals = Capitals(name);
  if (capitals.empty()) return RangeRequest::NONE;
  if (capitals == "ASCEND") return RangeRequest::ASCEND;
  if (capitals == "DESCEND") return RangeRequest::DESCEND;
  return BadFeature("bad sort order " + name);
}

Result<RangeRequest::SortTarget> SortTargetOf(const std::string& name) {
  const std::string capitals = Capitals(name);
  if (capitals.empty() || capitals == "KEY") return RangeRequest::KEY;
  if (capitals == "CREATE") return RangeRequest::CREATE;
  if (capitals == "MODIFY") return RangeRequest::MOD;
  if (capitals == "VALUE") return RangeRequest::VALUE;
  if (capitals == "VERSION") return RangeRequest::VERSION;
  return BadFeature("bad sort target " + name);
}

Status CheckRange(const std::vector<std::string>& words, bool prefix, bool from_key,
                  const std::string& command) {
  if (words.empty() || (command == "del" && words.size() > 2)) {
    return BadArguments(command +
                        " command needs one argument as key and an optional argument as range_end");
  }
  if (prefix && from_key) {
    return BadArguments("`--prefix` and `--from-key` cannot be set at the same time, choose one");
  }
  return {};
}

// Sets key and range_end from the words and from the two flags that get and del share.
template <typename Request>
Status SetRange(const std::vector<std::string>& words, bool prefix, bool from_key,
                Request& request) {
  if (words.size() > 1 && (prefix || from_key)) {
    return BadArguments(
        "too many arguments, only accept one argument when `--prefix` or `--from-key` is set");
  }
  request.set_key(words[0]);
  if (words.size() > 1) request.set_range_end(words[1]);
  if (prefix) request.set_range_end(PrefixEnd(words[0]));
  if (from_key) request.set_range_end(kZeroKey);
  if ((prefix || from_key) && words[0].empty()) request.set_key(kZeroKey);
  return {};
}

// Checks a minimum and a maximum revision; 0 or less means no bound.
Status CheckBounds(const std::string& what, std::int64_t least, std::int64_t greatest) {
  if (greatest <= 0 || least <= greatest) return {};
  return BadFeature("getMin" + what + "(=" + std::to_string(least) + ") > getMax" + what +
                    "(=" + std::to_string(greatest) + ")");
}

}  // namespace

Result<RangeRequest> BuildRange(const GetFlags& flags) {
  TRY(CheckRange(flags.words, flags.prefix, flags.from_key, "get"));
  if (flags.keys_only && flags.count_only) {
    return BadArguments(
        "`--keys-only` and `--count-only` cannot be set at the same time, choose one");
  }
  if (flags.consistency != "l" && flags.consistency != "s") {
    return BadFeature("unknown consistency flag \"" + flags.consistency + "\"");
  }
  RangeRequest request;
  TRY(SetRange(flags.words, flags.prefix, flags.from_key, request));
  const auto order = TRY(OrderOf(flags.order));
  const auto target = TRY(SortTargetOf(flags.sort_by));
  // The server returns keys in ascending order anyway. If no order is asked for, it can stop at the
  // limit.
  const bool natural = target == RangeRequest::KEY && order == RangeRequest::ASCEND;
  request.set_sort_order(natural ? RangeRequest::NONE : order);
  request.set_sort_target(target);
  request.set_serializable(flags.consistency == "s");
  request.set_limit(flags.limit);
  request.set_revision(std::max<std::int64_t>(flags.rev, 0));
  request.set_keys_only(flags.keys_only);
  request.set_count_only(flags.count_only);
  TRY(CheckBounds("CreateRev", flags.min_create_rev, flags.max_create_rev));
  TRY(CheckBounds("ModRev", flags.min_mod_rev, flags.max_mod_rev));
  request.set_min_create_revision(std::max<std::int64_t>(flags.min_create_rev, 0));
  request.set_max_create_revision(std::max<std::int64_t>(flags.max_create_rev, 0));
  request.set_min_mod_revision(std::max<std::int64_t>(flags.min_mod_rev, 0));
  request.set_max_mod_revision(std::max<std::int64_t>(flags.max_mod_rev, 0));
  return request;
}

Result<etcdserverpb::PutRequest> BuildPut(const PutFlags& flags, std::istream* in) {
  const Error usage =
      BadArguments("put command needs 1 argument and input from stdin or 2 arguments");
  if (flags.words.empty()) return usage;
  if (flags.ignore_value && flags.words.size() > 1) {
    return BadArguments("put command needs only 1 argument when 'ignore-value' is set");
  }
  etcdserverpb::PutRequest request;
  request.set_key(flags.words[0]);
  if (flags.words.size() > 1) {
    request.set_value(flags.words[1]);
  } else if (!flags.ignore_value) {
    if (in == nullptr) return usage;
    request.set_value({std::istreambuf_iterator<char>(*in), std::istreambuf_iterator<char>()});
    if (request.value().empty()) return usage;
  }
  const auto lease = cli::ParseInt(flags.lease, 16);
  if (!lease.ok()) {
    return BadArguments("bad lease ID (" + lease.error().message + "), expecting ID in Hex");
  }
  request.set_lease(*lease);
  request.set_prev_kv(flags.prev_kv);
  request.set_ignore_value(flags.ignore_value);
  request.set_ignore_lease(flags.ignore_lease);
  return request;
}

Result<etcdserverpb::DeleteRangeRequest> BuildDelete(const DeleteFlags& flags) {
  etcdserverpb::DeleteRangeRequest request;
  TRY(CheckRange(flags.words, flags.prefix, flags.from_key, "del"));
  TRY(SetRange(flags.words, flags.prefix, flags.from_key, request));
  request.set_prev_kv(flags.prev_kv);
  return request;
}

Error BadArguments(std::string text) {
  return {Code::kInvalidArgument, std::move(text)};
}

cli::Exit ExitOfBuild(const Error& error) {
  if (error.code == Code::kCancelled) return cli::Exit::Fail(cli::kExitInterrupted, error.message);
  return cli::Exit::Fail(
      error.code == Code::kUnimplemented ? cli::kExitBadFeature : cli::kExitBadArguments,
      error.message);
}

}  // namespace quorate::ctl::etcd_commands
