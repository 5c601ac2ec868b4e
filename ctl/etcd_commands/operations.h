// Operations: the flags of get, put and del, and the requests made from them; also used by txn.
//
// Errors: mistakes of the user: kInvalidArgument (exit code 128) or kUnimplemented (exit code 4).
#pragma once

#include <cstdint>
#include <istream>
#include <string>
#include <vector>

#include "ctl/cli/exit.h"
#include "foundation/base/result.h"
#include "foundation/etcdclient/key_range.h"
#include "proto/rpc.pb.h"

namespace quorate::ctl::etcd_commands {

using etcdclient::PrefixEnd;

struct GetFlags {
  std::vector<std::string> words{};
  std::string consistency = "l";
  std::string order{};
  std::string sort_by{};
  std::int64_t limit = 0;
  std::int64_t rev = 0;
  bool prefix = false;
  bool from_key = false;
  bool keys_only = false;
  bool count_only = false;
  bool print_value_only = false;
  std::int64_t min_create_rev = 0;
  std::int64_t max_create_rev = 0;
  std::int64_t min_mod_rev = 0;
  std::int64_t max_mod_rev = 0;
  bool stream = false;  // not in a transaction
};

struct PutFlags {
  std::vector<std::string> words{};
  std::string lease = "0";
  bool prev_kv = false;
  bool ignore_value = false;
  bool ignore_lease = false;
};

struct DeleteFlags {
  std::vector<std::string> words{};
  bool prefix = false;
  bool from_key = false;
  bool range = false;
  bool prev_kv = false;
};

Result<etcdserverpb::RangeRequest> BuildRange(const GetFlags& flags);
// in: where the value is read from if it is not among the words; null: it must be among the words.
Result<etcdserverpb::PutRequest> BuildPut(const PutFlags& flags, std::istream* in);
Result<etcdserverpb::DeleteRangeRequest> BuildDelete(const DeleteFlags& flags);

// The error for a mistake in the arguments, which ExitOfBuild turns into exit code 128.
Error BadArguments(std::string text);
cli::Exit ExitOfBuild(const Error& error);

// Makes the request cover all keys that begin with the prefix; all keys when the prefix is empty.
template <typename Request>
void CoverPrefix(Request& request, const std::string& prefix) {
  request.set_key(prefix.empty() ? etcdclient::kZeroKey : prefix);
  request.set_range_end(PrefixEnd(prefix));
}

}  // namespace quorate::ctl::etcd_commands
