// Exit: the outcome of a command: etcdctl's exit codes, and the text for stderr.
#pragma once

#include <string>
#include <utility>

#include "foundation/base/result.h"

namespace quorate::ctl::cli {

inline constexpr int kExitError = 1;
inline constexpr int kExitBadConnection = 2;
inline constexpr int kExitInvalidInput = 3;
inline constexpr int kExitBadFeature = 4;
inline constexpr int kExitInterrupted = 5;
inline constexpr int kExitIo = 6;
inline constexpr int kExitBadArguments = 128;

// Exit: a non-empty text is printed to stderr as "Error: <text>".
struct Exit {
  int code = 0;
  std::string text{};

  static Exit Ok() { return {}; }
  static Exit Fail(int code, std::string text) { return {code, std::move(text)}; }
  // For a request that was refused or not answered. Like etcd's client, this shows gRPC's code with
  // an error that is not one of etcd's own.
  static Exit Failed(const Error& error) {
    const bool unknown = error.code == Code::kUnknown;
    if ((!unknown && error.code != Code::kUnimplemented) ||
        error.message.starts_with("etcdserver: ")) {
      return {kExitError, error.message};
    }
    const std::string code = unknown ? "Unknown" : "Unimplemented";
    return {kExitError, "rpc error: code = " + code + " desc = " + error.message};
  }
  // For wrong arguments, found before anything was sent.
  static Exit BadArguments(std::string text) { return {kExitBadArguments, std::move(text)}; }
  // For flags and variables that Session::Client or Settle rejects, and for a failed login. A
  // failed login counts as a bad connection, because etcdctl logs in while it connects.
  static Exit SetupFailed(const Error& error) {
    if (error.code == Code::kUnauthenticated) return {kExitBadConnection, error.message};
    if (error.code == Code::kUnimplemented) return {kExitBadFeature, error.message};
    if (error.code == Code::kFailedPrecondition) return {kExitError, error.message};
    return {kExitBadArguments, error.message};
  }
};

}  // namespace quorate::ctl::cli
