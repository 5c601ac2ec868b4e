// Failure: errors that carry the reason of a failure report (contract.h).
//
//   return failure::Damaged("its SHA-256 differs");
//   auto file = TRY(failure::Attribute(disk.Open(path, mode), failure::DiskReason));
//
// An error of another library gets its reason at the call that returns it. Only the errors of an
// ObjectStore need none, because each of its codes stands for one reason.
//
// Thread: pure functions.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "foundation/base/result.h"

namespace quorate::backup::failure {

Error BadArguments(std::string message);  // kInvalidArgument
Error NotFound(std::string message);      // kNotFound
Error Damaged(std::string message);       // kDataLoss; only for a failed checksum or parse
Error KeyMissing(std::string message);    // kFailedPrecondition
Error Unsupported(std::string message);   // kUnimplemented
Error Ambiguous(std::string message);     // kAlreadyExists
Error Mismatch(std::string message);      // kAborted

// What the codes of other libraries mean.
using ReasonOfCode = std::string_view (*)(Code);
std::string_view ArgumentReason(Code code);
std::string_view ClusterReason(Code code);
std::string_view DiskReason(Code code);
std::string_view StoreReason(Code code);
std::string_view DatabaseReason(Code code);  // backup/offline, on a downloaded snapshot

// An error that has a reason keeps it.
Error Attribute(Error error, ReasonOfCode reason);
template <typename T>
Result<T> Attribute(Result<T> result, ReasonOfCode reason) {
  if (result.ok()) return result;
  return Attribute(std::move(result).error(), reason);
}

std::string ReasonOf(const Error& error);
bool IsDamage(const Error& error);
// Whether the same request may succeed soon.
bool IsTransient(const Error& error);

enum class JobKind {
  kBackup,
  kCheck,    // a verification or a copy, whose final failure condemns the backup
  kRenewal,  // a periodic test restore, whose final failure has the backup verified again
  kRestore,  // of a member or of keys, or the test restore before it
};
enum class Retry {
  kAlways,  // until the job's own limit
  kOnce,    // a broken connection or disk can look like damage once
  kNever,
};
// Whether to repeat a job that has failed with this reason.
Retry RetryOf(JobKind job, std::string_view reason);
// `is_repeat`: the previous attempt has failed too.
bool IsFinal(JobKind job, std::string_view reason, bool is_repeat);

}  // namespace quorate::backup::failure
